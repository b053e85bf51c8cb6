//! The known bugs that a scenario can switch on.

use sim_protocol_parts::prelude::*;

/// A known bug that a scenario can enable, as in `config: { flaw: no_write_back }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "quorum_store/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A read returns a version without writing it back to a quorum, so the next read may return an
    /// older one.
    #[breaks(no_stale_versions_returned, linearizable)]
    #[flaw(trigger = "wrote_back", scenario = "quorum_store/partial_write")]
    NoWriteBack,
    /// A coordinator uses the first version that a replica reports instead of the newest one.
    #[breaks(no_stale_versions_returned, linearizable)]
    #[flaw(trigger = "Value", scenario = "quorum_store/lossy")]
    FirstAnswerWins,
    /// A delayed reply to an earlier request counts towards the current one.
    #[breaks(no_stale_versions_returned, linearizable)]
    #[flaw(trigger = "stale_reply", scenario = "quorum_store/partial_write")]
    LateAnswersCounted,
    /// Versions are wall-clock timestamps, so a write from a node with a fast clock overrides later
    /// writes.
    #[breaks(
        versions_never_regress,
        no_stale_versions_returned,
        one_value_per_version,
        linearizable
    )]
    #[flaw(trigger = "Write", scenario = "quorum_store/clock_skew")]
    VersionByClock,
    /// Two of four nodes count as a quorum, so two quorums may not overlap.
    #[breaks(acknowledged_writes_on_quorum, linearizable)]
    #[flaw(trigger = "Value", scenario = "quorum_store/even_cluster")]
    HalfCountsAsMajority,
    /// When a write is retried, nodes that never acknowledged it are counted towards the quorum.
    #[breaks(acknowledged_writes_on_quorum, linearizable)]
    #[flaw(trigger = "retry_before_quorum", scenario = "quorum_store/lossy")]
    SilenceCountsAsAck,
    /// A duplicated acknowledgement is counted as coming from another node.
    #[breaks(acknowledged_writes_on_quorum, linearizable)]
    #[flaw(trigger = "duplicate_ack", scenario = "quorum_store/lossy")]
    DuplicateAcksCounted,
    /// A replica acknowledges a write that is not on its disk yet.
    #[breaks(acknowledged_writes_on_quorum, linearizable)]
    #[flaw(trigger = "Written", scenario = "quorum_store/lossy")]
    AcknowledgesBeforeSync,
    /// A replica overwrites a newer version with an older one that arrives later.
    #[breaks(versions_never_regress, linearizable)]
    #[flaw(trigger = "late_write", scenario = "quorum_store/lossy")]
    LateWriteOverwrites,
    /// A replica forgets a deleted key, and a delayed message brings its value back.
    #[breaks(
        versions_never_regress,
        acknowledged_writes_on_quorum,
        no_stale_versions_returned,
        one_value_per_version,
        linearizable
    )]
    #[flaw(trigger = "late_write", scenario = "quorum_store/lossy")]
    NoTombstone,
    /// A retried write is assigned a new version and overwrites later writes by other clients.
    #[breaks(linearizable)]
    #[flaw(trigger = "retry_before_quorum", scenario = "quorum_store/lossy")]
    RetryWritesAgain,
    /// A coordinator sends a version before storing it, loses it in a crash, and reuses it for
    /// another value.
    #[breaks(one_value_per_version, linearizable)]
    #[flaw(trigger = "Write", scenario = "quorum_store/coordinator_restarts")]
    SendsBeforeSync,
    /// A read counts replicas that hold an older version towards the quorum for the newest version.
    #[breaks(no_stale_versions_returned, linearizable)]
    #[flaw(trigger = "wrote_back", scenario = "quorum_store/partial_write_five_nodes", no_swarm)]
    StaleReplicasCounted,
    /// A write that does not reach a quorum is reported as failed, although later reads may return
    /// it.
    #[breaks(linearizable)]
    #[flaw(trigger = "retry_before_quorum", scenario = "quorum_store/lossy")]
    TimeoutReportedAsFailure,
    /// A write that does not reach a quorum is rolled back by deleting the key, which also loses
    /// the previous value.
    #[breaks(
        versions_never_regress,
        acknowledged_writes_on_quorum,
        no_stale_versions_returned,
        linearizable
    )]
    #[flaw(trigger = "retry_before_quorum", scenario = "quorum_store/lossy")]
    RollbackDeletesKey,
    /// A request waits for all nodes, so a single node that is down or unreachable blocks the
    /// store.
    #[breaks(reply)]
    #[flaw(trigger = "Read", scenario = "quorum_store/node_cannot_receive", no_swarm)]
    WaitsForAll,
}
