//! The invariants of Raft (Raft, Figure 3, and others).
//!
//! If a crash interrupts a step, only the messages that left the node count (rule 13): a vote that
//! was granted in memory but never sent was never granted. No check trusts a node's knowledge of
//! other nodes. None compares logs entry by entry, because each digest covers all entries up to its
//! own.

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
pub use self::node::{Claim, Node};
pub use self::progress::CountsItsOwnTerm;
pub use self::snapshot::SnapshotIsThePrefix;

use sim_protocol_parts::replica::Seen;

#[cfg(test)]
mod testing {
    //! Steps made by hand.

    use sim_core::check::{Invariant, Step};
    use sim_core::context::Effect;

    use crate::Raft;
    use crate::testing::node;
    use sim_protocol_parts::kv::Kv;
    use sim_protocol_parts::testing::step;

    /// A complete step of a node.
    pub(super) fn see<I: Invariant<Raft<Kv>>>(
        invariant: &mut I,
        seat: u32,
        incarnation: u32,
        state: &Raft<Kv>,
        effects: &[Effect<Raft<Kv>>],
    ) -> Result<(), String> {
        invariant.observe(&Step { incarnation, ..step(seat, state, effects) })
    }

    /// A step that a crash interrupted after these effects.
    pub(super) fn see_interrupted<I: Invariant<Raft<Kv>>>(
        invariant: &mut I,
        seat: u32,
        effects: &[Effect<Raft<Kv>>],
    ) -> Result<(), String> {
        invariant.observe(&Step { state: None, ..step(seat, &node(&[]), effects) })
    }
}
