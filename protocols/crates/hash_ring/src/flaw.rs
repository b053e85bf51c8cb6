//! Known bugs (*flaws*) that a scenario can deliberately enable in this protocol.

use sim_protocol_parts::prelude::*;

/// A known bug that a scenario can enable, as in `config: { flaw: serves_before_handoff }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "hash_ring/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// The new owner of a key serves it immediately, while the old owner is still serving it.
    #[breaks(one_owner_per_key, linearizable)]
    #[flaw(trigger = "Parcel", scenario = "hash_ring/churn")]
    ServesBeforeHandoff,
    /// The ring changes again during a transfer, so keys are lost or end up on two nodes.
    #[breaks(one_owner_per_key, linearizable, rebalancing_completes, reply)]
    #[flaw(trigger = "change_during_transfer", scenario = "hash_ring/churn")]
    OverlappingRingChanges,
    /// The new ring is not written to disk, so after a crash a node serves keys that it no longer
    /// owns.
    #[breaks(one_owner_per_key, linearizable)]
    #[flaw(trigger = "Ring", scenario = "hash_ring/crashes")]
    RingNotDurable,
    /// Transferred keys are acknowledged before they are durable, so a crash can lose them.
    #[breaks(rebalancing_completes, linearizable)]
    #[flaw(trigger = "Parcel", scenario = "hash_ring/crashes")]
    TransferNotDurable,
    /// Client sessions are not transferred with their keys, so the new owner executes a retried
    /// request a second time.
    #[breaks(linearizable)]
    #[flaw(trigger = "duplicate_request", scenario = "hash_ring/churn")]
    SessionsNotTransferred,
    /// Keys are placed by hash modulo the number of nodes, so any change moves nearly all keys.
    #[breaks(minimal_key_movement)]
    #[flaw(trigger = "Ring", scenario = "hash_ring/grows_and_shrinks")]
    ModuloNHashing,
    /// The ring does not wrap around, so a key after the last position has no owner.
    #[breaks(reply)]
    #[flaw(trigger = "Ring", scenario = "hash_ring/grows_and_shrinks")]
    NoRingWraparound,
    /// A write is acknowledged before it is durable, so a crash can lose it.
    #[breaks(linearizable)]
    #[flaw(trigger = "rebalanced", scenario = "hash_ring/crashes")]
    AnswersBeforeSync,
}
