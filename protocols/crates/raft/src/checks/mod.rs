//! The safety properties in Figure 3 of the Raft paper, and further invariants.
//!
//! If a crash interrupts a step, the checks consider only the messages that were actually sent. For example, a vote
//! that was granted in memory but never sent has no effect. The checks never rely on one node's information about other
//! nodes. They compare logs by the hashes of their prefixes, rather than entry by entry.

mod commit;
mod election;
mod lease;
mod liveness;
mod log;
mod membership;
mod node;
mod progress;
mod snapshot;

pub use self::commit::{
    CommitMonotonicity, LeaderCompleteness, NoReplyBeforeCommit, StateMachineSafety,
};
pub use self::election::{OneLeaderPerTerm, OneVotePerTerm};
pub use self::lease::LeaseExclusivity;
pub(super) use self::liveness::NoPendingReconfiguration;
pub use self::log::{LeaderAppendOnly, LogMatching};
pub use self::membership::SerialMembershipChanges;
pub use self::node::{ClaimedRole, RaftNode};
pub use self::progress::NoStaleAcksCounted;
pub use self::snapshot::SnapshotConsistency;

use sim_protocol_parts::replica::LastObservedValues;

/// The name of the aspect that holds a node's vote.
pub(super) const VOTE: &str = "raft.vote";

#[cfg(test)]
mod testing {
    //! Test helpers that build a `Step` by hand and pass it to an invariant.

    use sim_core::check::{Invariant, Step};
    use sim_core::protocol::Effect;

    use crate::Raft;
    use crate::testing::node;
    use sim_protocol_parts::kv::Kv;
    use sim_protocol_parts::testing::step;

    /// Checks the invariant on a completed step.
    pub(super) fn observe<I: Invariant<Raft<Kv>>>(
        invariant: &mut I,
        node_index: u32,
        incarnation: u32,
        state: &Raft<Kv>,
        effects: &[Effect<Raft<Kv>>],
    ) -> Result<(), String> {
        invariant.observe(&Step { incarnation, ..step(node_index, state, effects) })
    }

    /// Checks the invariant on a step in which the node produced `effects` and then crashed.
    pub(super) fn observe_interrupted<I: Invariant<Raft<Kv>>>(
        invariant: &mut I,
        node_index: u32,
        effects: &[Effect<Raft<Kv>>],
    ) -> Result<(), String> {
        invariant.observe(&Step { state: None, ..step(node_index, &node(&[]), effects) })
    }
}
