//! The safety properties in Figure 3 of the Raft paper, and further invariants.
//!
//! If a crash interrupts a step, only the messages that left the node count (rule 13 of the engine's contract): a vote
//! that was granted in memory but never sent has no effect. The checks never trust what a node believes about other
//! nodes. They compare logs by prefix digests rather than entry by entry.

mod commit;
mod election;
mod goals;
mod lease;
mod log;
mod membership;
mod node;
mod progress;
mod snapshot;

pub use self::commit::{
    AcknowledgedIsCommitted, CommitMonotone, LeaderCompleteness, StateMachineSafety,
};
pub use self::election::{OneLeaderPerTerm, OneVotePerTerm};
pub(super) use self::goals::NoChangePending;
pub use self::lease::LeaseIsExclusive;
pub use self::log::{LeaderAppendOnly, LogMatching};
pub use self::membership::OneChangeAtATime;
pub use self::node::{ClaimedRole, Node};
pub use self::progress::{CountsItsOwnTerm, NoStaleTermReplies};
pub use self::snapshot::SnapshotIsThePrefix;

use sim_protocol_parts::replica::LastSeen;

#[cfg(test)]
mod testing {
    //! Helpers that feed constructed steps to an invariant.

    use sim_core::check::{Invariant, Step};
    use sim_core::context::Effect;

    use crate::Raft;
    use crate::testing::node;
    use sim_protocol_parts::kv::Kv;
    use sim_protocol_parts::testing::step;

    /// Checks the invariant on a completed step.
    pub(super) fn observe<I: Invariant<Raft<Kv>>>(
        invariant: &mut I,
        seat: u32,
        incarnation: u32,
        state: &Raft<Kv>,
        effects: &[Effect<Raft<Kv>>],
    ) -> Result<(), String> {
        invariant.observe(&Step { incarnation, ..step(seat, state, effects) })
    }

    /// Checks the invariant on a step that a crash interrupted after `effects`.
    pub(super) fn observe_interrupted<I: Invariant<Raft<Kv>>>(
        invariant: &mut I,
        seat: u32,
        effects: &[Effect<Raft<Kv>>],
    ) -> Result<(), String> {
        invariant.observe(&Step { state: None, ..step(seat, &node(&[]), effects) })
    }
}
