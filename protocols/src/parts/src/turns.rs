//! Work that is dealt to nodes in turn.

use crate::prelude::*;

/// The peer whose turn it is, among those after a node. `None` if there is no such peer.
pub fn in_turn<P: Protocol>(cx: &Context<P>, after: NodeId, turn: usize) -> Option<NodeId> {
    let peers = || cx.peers().into_iter().filter(|node| *node > after);
    peers().nth(turn.checked_rem(peers().count())?)
}
