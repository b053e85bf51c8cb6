//! Early warnings: invariants that fire at the first wrong step of a protocol.
//!
//! A vote that is not written to disk breaks a guarantee only if its node crashes at the right moment, and a second
//! candidate asks soon afterwards. These invariants report the missing write itself, so the bug shows in one of the first
//! runs, and the trace ends at the step that has it.
//!
//! | invariant | the protocol implements | it finds |
//! |---|---|---|
//! | [`StateIsDurable`] | [`Durable`] | a missing write or sync, and a recovery that forgets something |
//! | [`RepliesAreFresh`] | [`Quorums`] | a reply that is counted for a later request |
//! | [`TimersAreSet`] | [`Timers`] | a wait that no timer will end |
//!
//! List them in the subject's properties, as in `Property::invariant::<StateIsDurable<MyNode>>()`. They are checked by
//! `swarm: all` and by scenarios that name them, but are not part of `always: all`.

mod durability;
mod quorums;
#[cfg(test)]
mod tests;
mod timers;

pub use self::durability::{Durable, DurableState, StateIsDurable};
pub use self::quorums::{Exchange, Quorums, RepliesAreFresh, Tally};
pub use self::timers::{Timers, TimersAreSet};
