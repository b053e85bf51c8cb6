//! The flaws that a ring can be configured with.

use sim_protocol_parts::prelude::*;

/// A flaw: `config: { flaw: answers_at_once }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Flaws)]
#[flaw(swarm = "hash_ring/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// The new owner of a key serves it at once, while the old one still does.
    #[breaks(one_at_a_time, linearizable)]
    #[flaw(trigger = "Parcel", scenario = "hash_ring/busy")]
    AnswersAtOnce,
    /// The ring changes again during a transfer: keys are lost, or on two nodes.
    ///
    /// The ring changes again before all keys are transferred.
    #[breaks(one_at_a_time, linearizable, settled, reply)]
    #[flaw(trigger = "busy", scenario = "hash_ring/busy")]
    NextTooSoon,
    /// A node loses the new ring in a crash, and serves keys of other nodes.
    #[breaks(one_at_a_time, linearizable)]
    #[flaw(trigger = "Ring", scenario = "hash_ring/crashes")]
    RingUnwritten,
    /// Transferred keys are acknowledged before they are durable: a crash loses them.
    #[breaks(settled, linearizable)]
    #[flaw(trigger = "Parcel", scenario = "hash_ring/crashes")]
    ParcelUnwritten,
    /// Client sessions are not transferred: a retry at the new owner is applied again.
    #[breaks(linearizable)]
    #[flaw(trigger = "asked_again", scenario = "hash_ring/busy")]
    LeavesSessionsBehind,
    /// The owner is the hash modulo the number of nodes: a change moves nearly all keys.
    #[breaks(moves_little)]
    #[flaw(trigger = "Ring", scenario = "hash_ring/grows_and_shrinks")]
    SpreadsByRemainder,
    /// The ring does not wrap around: a key after the last position has no owner.
    #[breaks(reply)]
    #[flaw(trigger = "Ring", scenario = "hash_ring/grows_and_shrinks")]
    EndsAtTheTop,
    /// A client is told that its write is done, and a crash takes it.
    ///
    /// A server replies before the change is on its disk.
    #[breaks(linearizable)]
    #[flaw(trigger = "moved", scenario = "hash_ring/crashes")]
    AnswersBeforeSync,
}
