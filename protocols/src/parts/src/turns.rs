//! Round-robin selection of peers.

use crate::prelude::*;

/// Picks a peer round-robin among those with an ID above `after`, or returns `None` if there are none.
pub fn in_turn<P: Protocol>(cx: &Context<P>, after: NodeId, turn: usize) -> Option<NodeId> {
    let peers = || cx.peers().into_iter().filter(|node| *node > after);
    peers().nth(turn.checked_rem(peers().count())?)
}
