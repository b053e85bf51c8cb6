//! Known bugs (*flaws*) that a scenario can deliberately enable in this protocol.

use sim_protocol_parts::prelude::*;

/// A known bug that a scenario can enable, as in `config: { flaw: fifo_order_only }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "causal_memory/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// Writes are ordered only per key, so a reader can see a write without the writes to other
    /// keys that it depends on.
    #[breaks(replicas_converge, causal)]
    #[flaw(trigger = "dependency_missing", scenario = "causal_memory/clients_switch_nodes")]
    NoCrossKeyDependencies,
    /// Writes are ordered only per origin node, so a write can become visible before its
    /// dependencies from other nodes.
    #[breaks(causal_visibility)]
    #[flaw(trigger = "dependency_missing", scenario = "causal_memory/lossy")]
    FifoOrderOnly,
    /// A node applies each write on arrival, and discards earlier writes that arrive late as stale.
    #[breaks(causal_visibility)]
    #[flaw(trigger = "dependency_missing", scenario = "causal_memory/lossy")]
    AppliesBeforeDependencies,
    /// When a client switches nodes, the new node serves it without waiting for the writes that the
    /// client has already seen.
    #[breaks(causal_visibility, read_your_writes, monotonic_reads, causal)]
    #[flaw(trigger = "replica_behind_client", scenario = "causal_memory/clients_switch_nodes")]
    NoSessionGuarantees,
    /// A write replaces every value in its client's causal past, including values of this key that
    /// the client never read.
    #[breaks(no_lost_updates, no_obsolete_siblings)]
    #[flaw(trigger = "siblings_created", scenario = "causal_memory/lossy")]
    OverwritesUnreadValues,
    /// A write does not replace the concurrent values that its client has read, so conflicts
    /// accumulate.
    #[breaks(no_obsolete_siblings)]
    #[flaw(trigger = "siblings_created", scenario = "causal_memory/lossy")]
    KeepsResolvedSiblings,
    /// An overwritten value is not removed if it was originally written at another node.
    #[breaks(no_obsolete_siblings)]
    #[flaw(trigger = "Writes", scenario = "causal_memory/lossy")]
    KeepsOverwrittenRemoteValues,
    /// Each node keeps whichever of two concurrent writes arrived last, so replicas diverge.
    #[breaks(no_lost_updates, replicas_converge)]
    #[flaw(trigger = "siblings_created", scenario = "causal_memory/lossy")]
    LastArrivalWins,
    /// A node that resolves a conflict for a reply also stores the result, under the ID of one of
    /// the conflicting writes.
    #[breaks(no_lost_updates, replicas_converge)]
    #[flaw(trigger = "siblings_created", scenario = "causal_memory/lossy")]
    ResolutionReusesWriteId,
    /// A retried write is executed again, and restores a value that had been overwritten.
    #[breaks(at_most_once_writes)]
    #[flaw(trigger = "duplicate_request", scenario = "causal_memory/lossy")]
    RetryNotDeduplicated,
    /// A node sends a write before it is durable, loses it in a crash, and reuses its ID for the
    /// next write.
    #[breaks(acknowledged_writes_durable, unique_write_ids, causal_visibility, replicas_converge)]
    #[flaw(trigger = "Writes", scenario = "causal_memory/clients_switch_nodes")]
    SendsBeforeSync,
    /// A node retires immediately, even if it holds the only copy of some writes.
    #[breaks(handoff_before_retiring)]
    #[flaw(trigger = "Known", scenario = "causal_memory/joins_and_leaves")]
    RetiresWithoutHandoff,
    /// Two nodes retire at the same time, each relying on the other to keep its writes.
    #[breaks(handoff_before_retiring)]
    #[flaw(trigger = "Known", scenario = "causal_memory/two_nodes_retire")]
    HandsOffToRetiringNode,
    /// A node resolves concurrent writes to the smallest value instead of the last writer's value.
    #[breaks(reply_matches_state)]
    #[flaw(trigger = "siblings_created", scenario = "causal_memory/last_writer_wins_loss_rate")]
    SmallestValueWins,
}
