//! Round-robin selection of peers.

use crate::prelude::*;

/// Picks a peer in round-robin order, using `turn` as the counter. Only peers with an ID greater than `after` are
/// considered. Returns `None` if there is no such peer.
pub fn in_turn<P: Protocol>(cx: &Context<P>, after: NodeId, turn: usize) -> Option<NodeId> {
    let peers = || cx.peers().into_iter().filter(|node| *node > after);
    peers().nth(turn.checked_rem(peers().count())?)
}
