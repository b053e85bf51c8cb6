//! Ensures that a client that follows redirects eventually tries every node.

use std::ops::Range;

use super::{Client, ClientContext};
use crate::contract::protocol::Protocol;
use crate::values::id::{NodeId, NodeSet};

/// Tracks which nodes a client has tried while it gets no reply.
///
/// A client retries at the node after the last one that it tried, and a redirect can send it back. If A redirects to C,
/// and C is silent or knows no leader, then the client alternates between A and C and never reaches B.
///
/// Without redirects, `n` retries reach all `n` nodes. A round therefore leaves its first `n` retries to the client, and
/// then sends one to each node that was left out. It reaches every node in fewer than `2n` retries. A round continues
/// across operations, because one operation may time out before that.
#[derive(Clone, Default, Hash, Debug)]
pub struct RetryRound {
    /// The number of retries in this round whose target the client chose. Zero means that no round is in progress.
    retries: u32,
    tried: NodeSet,
}

impl RetryRound {
    /// Records that a request was sent to `node`.
    ///
    /// Nothing is recorded before the first retry. Clients never retry in an exhaustive search, so this type adds no
    /// states to it.
    #[inline]
    pub fn record_attempt(&mut self, node: NodeId) {
        if self.retries > 0 {
            self.tried.insert(node);
        }
    }

    /// Ends the round. The client calls this when it gets a reply.
    #[inline]
    pub fn reset(&mut self) {
        self.retries = 0;
        self.tried.clear();
    }

    /// Returns the target of the next retry, which is `preferred` unless one of `nodes` has been left out for too long.
    pub fn next_target<P: Protocol, C: Client<P>>(
        &mut self,
        cx: &ClientContext<P, C>,
        preferred: NodeId,
        nodes: Range<u32>,
    ) -> NodeId {
        if !cx.tries_every_node {
            return preferred;
        }
        if self.retries as usize >= nodes.len() {
            let mut in_turn = (preferred.0..nodes.end).chain(nodes.start..preferred.0).map(NodeId);
            if let Some(left_out) = in_turn.find(|node| !self.tried.contains(*node)) {
                return left_out;
            }
            self.reset();
        }
        self.retries += 1;
        preferred
    }
}
