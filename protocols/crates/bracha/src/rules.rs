//! The rules on which the broadcast rests. Each begins with its reason and the correct line; the flaws that break it follow.

use sim_protocol_parts::flaws::count_silent;
use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::{Bracha, Id, tolerated};

impl Bracha {
    /// Only the origin can begin a broadcast in its name.
    pub(super) fn may_begin(&self, from: NodeId, id: Id) -> bool {
        from == id.origin || self.flaw == Some(Flaw::SenderNotChecked)
    }

    /// More than (n + f) / 2 echoes of one value, so that no other can have as many: two such sets share more than f nodes,
    /// and so an honest one, which echoes once.
    pub(super) fn echo_quorum(&self) -> usize {
        let byzantine = tolerated(self.nodes);
        let quorum = (self.nodes + byzantine) / 2 + 1;
        match self.flaw {
            // Two such sets may share only Byzantine nodes, or none.
            Some(Flaw::EchoByMajority) => self.nodes / 2,
            Some(Flaw::Echo2fPlus1) => 2 * byzantine + 1,
            _ => quorum,
        }
    }

    /// f + 1 nodes that are ready: one of them is honest, so this node joins them without enough echoes.
    pub(super) fn enough_to_join(&self) -> usize {
        let one_honest = tolerated(self.nodes) + 1;
        if self.flaw == Some(Flaw::NoAmplification) { usize::MAX } else { one_honest }
    }
}

/// Counts the echo of a node once, however often it arrives. Returns whether it is new.
pub(super) fn count(echoes: &mut NodeSet, from: NodeId, nodes: usize, flaw: Option<Flaw>) -> bool {
    let is_new = echoes.insert(from);
    if !is_new && flaw == Some(Flaw::DuplicateEchoesCounted) {
        count_silent(echoes, (0..).map(NodeId).take(nodes));
    }
    is_new
}
