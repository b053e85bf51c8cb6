//! Generic invariants ("early warnings") that detect a bug in the step where it occurs, before it causes visible harm.
//!
//! For example, failing to persist a vote only breaks a guarantee if the node crashes at the right moment and a second
//! candidate requests its vote soon afterwards. These invariants report the missing write itself, so the bug is found
//! within a few runs, and the trace ends at the faulty step.
//!
//! | invariant | the protocol implements | it finds |
//! |---|---|---|
//! | [`StateDurability`] | [`DurableProtocol`] | a missing write or sync, and a recovery that forgets something |
//! | [`NoStaleQuorumReplies`] | [`QuorumProtocol`] | a reply that is counted for a later request |
//! | [`NoMissingTimers`] | [`RequiredTimers`] | a wait that no timer will end |
//!
//! To use one, add it to the protocol's `Subject::PROPERTIES`, as in `Property::invariant::<StateDurability<MyNode>>()`.
//! These invariants run in scenarios that list them by name or set `swarm: all`. They are not included in
//! `always: all`.

mod durability;
mod quorums;
#[cfg(test)]
mod tests;
mod timers;

pub use self::durability::{DurableProtocol, DurableState, StateDurability};
pub use self::quorums::{NoStaleQuorumReplies, QuorumProtocol, ReplyTally, RoundMessageKind};
pub use self::timers::{NoMissingTimers, RequiredTimers};
