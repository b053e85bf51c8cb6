//! The decisions on which the protocol's correctness depends.
//!
//! Each function makes one decision, and its comment explains why that decision matters. The correct behaviour comes
//! first, followed by deliberately wrong variants (*flaws*) that a scenario can enable.

use sim_protocol_parts::flaws::count_silent;
use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::{BrachaNode, BroadcastId, tolerated};

impl BrachaNode {
    /// Returns whether `from` may start the broadcast `id`. A node must not start a broadcast on behalf of another
    /// node.
    pub(super) fn may_begin(&self, from: NodeId, id: BroadcastId) -> bool {
        from == id.origin || self.config.flaw == Some(Flaw::SenderNotChecked)
    }

    /// Returns how many echoes form a quorum: more than (n + f) / 2, for n nodes of which up to f are Byzantine. Any
    /// two quorums share more than f nodes, so they share an honest node. An honest node echoes only once, so at most
    /// one value can reach a quorum.
    pub(super) fn echo_quorum(&self) -> usize {
        let byzantine = tolerated(self.nodes);
        let quorum = (self.nodes + byzantine) / 2 + 1;
        match self.config.flaw {
            // Two quorums of this size may be disjoint, or share only Byzantine nodes.
            Some(Flaw::EchoByMajority) => self.nodes / 2,
            Some(Flaw::Echo2fPlus1) => 2 * byzantine + 1,
            _ => quorum,
        }
    }

    /// Returns how many `Ready` messages a node must receive before it sends its own `Ready` without having seen an
    /// echo quorum. With up to f Byzantine nodes, the threshold is f + 1, so at least one of the messages comes from an
    /// honest node.
    pub(super) fn amplification_threshold(&self) -> usize {
        let one_honest = tolerated(self.nodes) + 1;
        if self.config.flaw == Some(Flaw::NoAmplification) { usize::MAX } else { one_honest }
    }
}

/// Records an echo from node `from`, and returns whether the echo is new. Each node must be counted only once, even if
/// its message is duplicated.
pub(super) fn count(echoes: &mut NodeSet, from: NodeId, nodes: usize, flaw: Option<Flaw>) -> bool {
    let is_new = echoes.insert(from);
    if !is_new && flaw == Some(Flaw::DuplicateEchoesCounted) {
        count_silent(echoes, (0..).map(NodeId).take(nodes));
    }
    is_new
}
