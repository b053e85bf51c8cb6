//! Known bugs (*flaws*) that a scenario can deliberately enable in this protocol.

use sim_protocol_parts::prelude::*;

/// A known bug that a scenario can enable, as in `config: { flaw: answers_at_once }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "hash_ring/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// The new owner of a key serves it immediately, while the old owner is still serving it.
    #[breaks(one_at_a_time, linearizable)]
    #[flaw(trigger = "Parcel", scenario = "hash_ring/busy")]
    AnswersAtOnce,
    /// The ring changes again during a transfer, so keys are lost or end up on two nodes.
    #[breaks(one_at_a_time, linearizable, settled, reply)]
    #[flaw(trigger = "busy", scenario = "hash_ring/busy")]
    NextTooSoon,
    /// The new ring is not written to disk, so after a crash a node serves keys that it no longer
    /// owns.
    #[breaks(one_at_a_time, linearizable)]
    #[flaw(trigger = "Ring", scenario = "hash_ring/crashes")]
    RingUnwritten,
    /// Transferred keys are acknowledged before they are durable, so a crash can lose them.
    #[breaks(settled, linearizable)]
    #[flaw(trigger = "Parcel", scenario = "hash_ring/crashes")]
    ParcelUnwritten,
    /// Client sessions are not transferred with their keys, so the new owner executes a retried
    /// request a second time.
    #[breaks(linearizable)]
    #[flaw(trigger = "asked_again", scenario = "hash_ring/busy")]
    LeavesSessionsBehind,
    /// Keys are placed by hash modulo the number of nodes, so any change moves nearly all keys.
    #[breaks(moves_little)]
    #[flaw(trigger = "Ring", scenario = "hash_ring/grows_and_shrinks")]
    SpreadsByRemainder,
    /// The ring does not wrap around, so a key after the last position has no owner.
    #[breaks(reply)]
    #[flaw(trigger = "Ring", scenario = "hash_ring/grows_and_shrinks")]
    EndsAtTheTop,
    /// A write is acknowledged before it is durable, so a crash can lose it.
    #[breaks(linearizable)]
    #[flaw(trigger = "moved", scenario = "hash_ring/crashes")]
    AnswersBeforeSync,
}
