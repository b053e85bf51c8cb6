//! Known bugs (*flaws*) that a scenario can deliberately enable in this protocol.

use sim_protocol_parts::prelude::*;

/// A known bug that a scenario can enable, as in `config: { flaw: overwrites_concurrent_values }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "causal_store/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A write replaces all stored values of its key, including those that its client had not seen.
    #[breaks(no_lost_updates)]
    #[flaw(trigger = "siblings_created", scenario = "causal_store/offline_replicas")]
    OverwritesConcurrentValues,
    /// When two replicas of a key differ, the replica that has seen fewer writes is discarded
    /// instead of merged.
    #[breaks(no_lost_updates, no_resurrected_values, replicas_converge)]
    #[flaw(trigger = "concurrent_value_received", scenario = "causal_store/offline_replicas")]
    MergeDiscardsSmallerHistory,
    /// An overwritten value is restored if another node still has it.
    #[breaks(no_resurrected_values, replicas_converge)]
    #[flaw(trigger = "obsolete_value_received", scenario = "causal_store/offline_replicas")]
    ResurrectsOverwrittenValues,
    /// A node keeps no record of deleted keys, so a stale replica brings their values back.
    #[breaks(
        no_resurrected_values,
        unique_write_ids,
        no_lost_updates,
        replicas_converge,
        acknowledged_writes_durable
    )]
    #[flaw(trigger = "obsolete_value_received", scenario = "causal_store/offline_replicas")]
    NoTombstone,
    /// A client that switches to another node may not see its own writes there.
    #[breaks(session_guarantees)]
    #[flaw(trigger = "replica_behind_client", scenario = "causal_store/offline_replicas")]
    NoReadYourWrites,
    /// A retried write is executed again, and restores a value that had been overwritten.
    #[breaks(at_most_once_writes)]
    #[flaw(trigger = "duplicate_request", scenario = "causal_store/lossy")]
    RetryNotDeduplicated,
    /// A node sends a write before it is durable, loses it in a crash, and reuses its ID for the
    /// next write.
    #[breaks(acknowledged_writes_durable, unique_write_ids, no_lost_updates, replicas_converge)]
    #[flaw(trigger = "Copies", scenario = "causal_store/offline_replicas")]
    SendsBeforeSync,
    /// The Merkle tree hashes only the keys, so anti-entropy misses keys whose values differ.
    #[breaks(replicas_converge, reply)]
    #[flaw(trigger = "Leaf", scenario = "causal_store/offline_replicas")]
    MerkleTreeIgnoresValues,
    /// Client writes are not added to the Merkle tree, so anti-entropy does not find them.
    #[breaks(replicas_converge, reply)]
    #[flaw(trigger = "Leaf", scenario = "causal_store/swarm")]
    MerkleTreeNotUpdated,
}
