//! Known bugs (*flaws*) that a scenario can deliberately enable in this protocol.

use sim_protocol_parts::prelude::*;

/// A known bug that a scenario can enable, as in `config: { flaw: replicas_share_server }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "dynamo/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// The virtual node count of a low-weight node is rounded down to zero, so the node owns no
    /// keys.
    #[breaks(virtual_nodes_match_weight)]
    #[flaw(trigger = "Ring", scenario = "dynamo/weights", no_swarm)]
    VirtualNodesRoundedToZero,
    /// Ring positions have only 16 bits, and a node that hashes to an occupied position displaces
    /// its owner.
    #[breaks(virtual_nodes_match_weight)]
    #[flaw(trigger = "Ring", scenario = "dynamo/weights")]
    RingPositionCollisions,
    /// Each process uses a different hash seed, so nodes disagree about the replicas of a key.
    #[breaks(ring_agreement, no_stale_quorum_reads)]
    #[flaw(trigger = "Ring", scenario = "dynamo/lossy")]
    PerProcessHashSeed,
    /// A key's replicas may be virtual nodes of the same physical node, which can put a whole
    /// quorum on one disk.
    #[breaks(acknowledged_writes_durable, no_stale_quorum_reads, versions_never_regress)]
    #[flaw(trigger = "Written", scenario = "dynamo/lossy")]
    ReplicasShareServer,
    /// A coordinator acknowledges a quorum write that only it has stored, and serves reads from its
    /// own copy.
    #[breaks(acknowledged_writes_durable, no_stale_quorum_reads)]
    #[flaw(trigger = "Write", scenario = "dynamo/lossy")]
    RepliesWithoutReplicating,
    /// A node that is not a replica of a key replies that the key has no value.
    #[breaks(no_stale_quorum_reads)]
    #[flaw(trigger = "Read", scenario = "dynamo/lossy")]
    NonReplicaServesReads,
    /// Versions do not include a node ID, so two nodes can give the same version to different
    /// writes.
    #[breaks(one_version_per_write, no_stale_quorum_reads, no_lost_updates, fully_replicated)]
    #[flaw(trigger = "Write", scenario = "dynamo/lossy")]
    VersionsWithoutNodeId,
    /// A dead node is never removed from the ring, so its keys are permanently one replica short.
    #[breaks(members_are_up)]
    #[flaw(trigger = "failed_over", scenario = "dynamo/failover", no_swarm)]
    NeverFailsOver,
    /// A write that fails to reach a quorum is reported as failed, but some replicas keep it and
    /// clients
    /// can read it.
    #[breaks(refused_has_no_effect)]
    #[flaw(trigger = "Write", scenario = "dynamo/lossy")]
    RefusesAfterWriting,
    /// A write that fails to reach a quorum is undone by deleting the key, which also destroys the
    /// previous value.
    #[breaks(acknowledged_writes_durable, refused_has_no_effect, no_stale_quorum_reads)]
    #[flaw(trigger = "Write", scenario = "dynamo/lossy")]
    RollbackDeletesKey,
    /// Writes carry no causal context, so an overwritten value is kept alongside the new one.
    #[breaks(no_stale_quorum_reads)]
    #[flaw(trigger = "Write", scenario = "dynamo/lossy")]
    NoCausalContext,
    /// When two writes are concurrent, the one with the lower version is silently discarded.
    #[breaks(no_lost_updates, no_stale_quorum_reads, fully_replicated)]
    #[flaw(trigger = "siblings_created", scenario = "dynamo/lossy")]
    LastWriteWins,
    /// Read repair is disabled, so a value that one read returns can be missing from the next read.
    #[breaks(no_stale_quorum_reads)]
    #[flaw(trigger = "read_repair", scenario = "dynamo/partial_write")]
    NoReadRepair,
    /// Fallback nodes count towards the write quorum, although later reads do not query them.
    #[breaks(acknowledged_writes_durable, no_stale_quorum_reads)]
    #[flaw(trigger = "hinted_handoff", scenario = "dynamo/partial_write")]
    HintsCountTowardsQuorum,
    /// A hinted write is deleted as soon as it is handed off, without waiting for an
    /// acknowledgement.
    #[breaks(acknowledged_writes_durable, no_stale_quorum_reads, fully_replicated)]
    #[flaw(trigger = "Copies", scenario = "dynamo/joins_and_leaves")]
    DropsHintBeforeAck,
    /// A new ring takes effect immediately, so new replicas reply before they have received their
    /// keys.
    #[breaks(no_stale_quorum_reads, acknowledged_writes_durable)]
    #[flaw(trigger = "moved", scenario = "dynamo/bootstrap_from_majority")]
    ServesBeforeHandoff,
    /// Replicas serve coordinators that use an old ring, whose quorums may not overlap those of the
    /// new ring.
    #[breaks(no_stale_quorum_reads, acknowledged_writes_durable)]
    #[flaw(trigger = "stale_ring_rejected", scenario = "dynamo/old_ring")]
    ServesOldRings,
    /// A new replica fetches its keys from a single old replica, which may have missed some writes.
    #[breaks(no_stale_quorum_reads, acknowledged_writes_durable)]
    #[flaw(trigger = "Keys", scenario = "dynamo/bootstrap_from_majority")]
    BootstrapsFromOneReplica,
    /// A replica acknowledges a write that is not on its disk yet.
    #[breaks(
        acknowledged_writes_durable,
        one_version_per_write,
        no_stale_quorum_reads,
        no_lost_updates
    )]
    #[flaw(trigger = "Written", scenario = "dynamo/lossy")]
    AcknowledgesBeforeSync,
    /// A replica keeps no record of deleted keys, so a stale replica brings their values back.
    #[breaks(
        versions_never_regress,
        no_stale_quorum_reads,
        fully_replicated,
        acknowledged_writes_durable,
        no_lost_updates
    )]
    #[flaw(trigger = "Write", scenario = "dynamo/lossy")]
    NoTombstone,
    /// A retried write is executed again, and restores a value that had been overwritten.
    #[breaks(one_version_per_write)]
    #[flaw(trigger = "duplicate_request", scenario = "dynamo/lossy")]
    RetryNotDeduplicated,
    /// After handing over a key, a node restarts its version counter for that key and reuses
    /// versions.
    #[breaks(
        one_version_per_write,
        no_stale_quorum_reads,
        no_lost_updates,
        fully_replicated,
        acknowledged_writes_durable
    )]
    #[flaw(trigger = "handed_over", scenario = "dynamo/joins_and_leaves")]
    VersionCounterResets,
    /// Only the first fallback nodes are tried, so a request gets no reply if they are down too.
    #[breaks(reply)]
    #[flaw(trigger = "hinted_handoff", scenario = "dynamo/most_nodes_down", no_swarm)]
    TriesOnlyFirstFallback,
}
