//! Generic invariants ("early warnings") that detect a bug in the step where it occurs, before it causes visible harm.
//!
//! For example, failing to persist a vote only breaks a guarantee if the node crashes at the right moment and a second
//! candidate requests its vote soon afterwards. These invariants report the missing write itself, so the bug is found
//! within a few runs, and the trace ends at the faulty step.
//!
//! | invariant | the protocol implements | it finds |
//! |---|---|---|
//! | [`DurabilityChecker`] | [`DurableProtocol`] | a missing write or sync, or state that is not restored after a restart |
//! | [`NoStaleQuorumReplies`] | [`QuorumProtocol`] | a stale reply that is counted towards the quorum for a later request |
//! | [`NoMissingTimers`] | [`TimerRequirements`] | a node that is waiting for something without a timeout |
//!
//! To use one of these invariants, add it to the protocol's `Subject::PROPERTIES`, as in
//! `Property::invariant::<DurabilityChecker<MyNode>>()`. It is then checked in any scenario that lists it by name or
//! sets `swarm: all`. Setting `always: all` does not enable it.

mod quorums;
#[cfg(test)]
mod tests;
mod timers;

pub use sim_core::check::{DurabilityChecker, DurableProtocol, DurableStateCollector};

pub use self::quorums::{NoStaleQuorumReplies, QuorumProtocol, ReplyTally, RoundMessageKind};
pub use self::timers::{NoMissingTimers, TimerRequirements};
