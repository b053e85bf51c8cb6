//! Node ID conversions and liveness support for the replicated log libraries.

use sim_core::NodeId;

/// Converts a `NodeId`, which starts at 0, to a library's node number, which starts at 1.
pub(crate) fn number(node: NodeId) -> u64 {
    u64::from(node.0) + 1
}

/// Converts a library's node number to a `NodeId`. Returns `None` for zero, which stands for no node.
pub(crate) fn node(number: u64) -> Option<NodeId> {
    number.checked_sub(1).map(|node| NodeId(u32::try_from(node).expect("a node ID fits in a u32")))
}

/// Implements `Replica` for a [`RaftNode`](sim_raft::RaftNode) so that the liveness properties can be checked. This is a macro
/// because both traits come from other crates, so the orphan rule forbids a blanket implementation.
macro_rules! impl_replica {
    ($node:ty) => {
        impl sim_protocol_parts::replica::Replica for $node {
            type Reign = sim_raft::Term;

            fn reign(&self) -> Self::Reign {
                sim_raft::RaftNode::term(self)
            }

            fn is_leader(&self) -> bool {
                sim_raft::RaftNode::is_leader(self)
            }

            fn held(&self) -> sim_protocol_parts::replica::LogSummary {
                let (log, commit) =
                    (sim_raft::RaftNode::log(self), sim_raft::RaftNode::commit(self));
                let (digest, last) = (log.digest(), log.last().index.0);
                sim_protocol_parts::replica::LogSummary { digest, committed: commit.0, last }
            }
        }
    };
}

pub(crate) use impl_replica;
