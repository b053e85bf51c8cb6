//! The nodes of a replicated log, as libraries number them and as the goals of the catalogue see them.

use sim_core::NodeId;

/// The libraries number nodes from 1.
pub(crate) fn number(node: NodeId) -> u64 {
    u64::from(node.0) + 1
}

/// The node with this number; zero is none.
pub(crate) fn node(number: u64) -> Option<NodeId> {
    number.checked_sub(1).map(|node| NodeId(u32::try_from(node).expect("a node ID fits in a u32")))
}

/// Lets the goals judge a type that the invariants judge as a [`Node`](sim_raft::Node). Rust allows no implementation for
/// all nodes here, because other crates define both traits.
macro_rules! judged_by_goals {
    ($node:ty) => {
        impl sim_protocol_parts::replica::Replica for $node {
            type Reign = sim_raft::Term;

            fn reign(&self) -> Self::Reign {
                sim_raft::Node::term(self)
            }

            fn is_leader(&self) -> bool {
                sim_raft::Node::is_leader(self)
            }

            fn held(&self) -> sim_protocol_parts::replica::Held {
                let (log, commit) = (sim_raft::Node::log(self), sim_raft::Node::commit(self));
                let (digest, last) = (log.digest(), log.last().index.0);
                sim_protocol_parts::replica::Held { digest, committed: commit.0, last }
            }
        }
    };
}

pub(crate) use judged_by_goals;
