//! Known replication bugs that a scenario can enable.

use sim_protocol_parts::prelude::*;

/// A known bug that a scenario can enable, as in `config: { flaw: truncates_to_high_watermark }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "replicated_log/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A new follower truncates its log to its high watermark, loses committed records, and then
    /// becomes leader (KIP-101).
    #[breaks(acknowledged_records_durable, consumed_records_durable, logs_match_to_high_watermark)]
    #[flaw(trigger = "LeaderAndIsr", scenario = "replicated_log/lost_message")]
    TruncatesToHighWatermark,
    /// A follower keeps records from an epoch that is not in the leader's log, so the two logs
    /// diverge (KIP-279).
    ///
    /// The leader compares logs only by offset, ignoring epochs.
    #[breaks(
        logs_match_to_high_watermark,
        acknowledged_records_durable,
        consumed_records_durable,
        no_duplicate_records,
        same_log
    )]
    #[flaw(trigger = "unknown_epoch", scenario = "replicated_log/fast_failover")]
    NoLeaderEpochCheck,
    /// A leader counts a follower's divergent records, which are about to be truncated, as
    /// replicated (KAFKA-13141).
    #[breaks(
        acknowledged_records_durable,
        consumed_records_durable,
        reply_matches_state,
        logs_match_to_high_watermark,
        same_log
    )]
    #[flaw(trigger = "truncated", scenario = "replicated_log/new_leaders_crash")]
    CountsDivergentRecords,
    /// A follower counts as in sync once it reaches a new leader's high watermark, which may be
    /// stale (KAFKA-7128).
    #[breaks(acknowledged_records_durable, consumed_records_durable, logs_match_to_high_watermark)]
    #[flaw(trigger = "follower_joined", scenario = "replicated_log/lagging_high_watermark")]
    JoinsIsrAtStaleWatermark,
    /// A leader commits a record without waiting for a follower that the controller has just added
    /// to the in-sync replicas.
    #[breaks(acknowledged_records_durable, consumed_records_durable, logs_match_to_high_watermark)]
    #[flaw(trigger = "follower_joined", scenario = "replicated_log/new_leaders_crash")]
    IgnoresNewIsrMember,
    /// A leader stops waiting for a slow follower before the controller has removed that follower
    /// from the in-sync replicas.
    ///
    /// As a result, a record can be committed even though it is missing from a follower that the controller still
    /// considers in sync (KIP-497).
    #[breaks(acknowledged_records_durable, consumed_records_durable, logs_match_to_high_watermark)]
    #[flaw(trigger = "AlterIsr", scenario = "replicated_log/isolated_leader")]
    ShrinksIsrWithoutController,
    /// The high watermark advances before all in-sync replicas have the record.
    ///
    /// The leader commits a record as soon as any one follower has it.
    #[breaks(acknowledged_records_durable, consumed_records_durable, logs_match_to_high_watermark)]
    #[flaw(trigger = "Fetch", scenario = "replicated_log/only_lagging_replica_survives")]
    CommitsWithoutFullIsr,
    /// An in-sync replica loses acknowledged records in a crash, and then becomes leader (KIP-966).
    ///
    /// A follower acknowledges records that are not on its disk yet.
    #[breaks(acknowledged_records_durable, consumed_records_durable, logs_match_to_high_watermark)]
    #[flaw(trigger = "Fetched", scenario = "replicated_log/power_cut")]
    FollowerAcksBeforeSync,
    /// After a crash, the controller assigns the same epoch to a second leader.
    ///
    /// The controller announces a new leader before it has written the new epoch to disk.
    #[breaks(
        one_leader_per_epoch,
        acknowledged_records_durable,
        consumed_records_durable,
        logs_match_to_high_watermark,
        same_log
    )]
    #[flaw(trigger = "LeaderAndIsr", scenario = "replicated_log/controller_crashes")]
    EpochNotDurable,
    /// Consumers can read uncommitted records, which may be missing from the next leader's log.
    #[breaks(consumed_records_durable)]
    #[flaw(trigger = "failover", scenario = "replicated_log/only_lagging_replica_survives")]
    ReadsUncommitted,
    /// A retried request appends a second record, as with a non-idempotent producer (KIP-98).
    #[breaks(no_duplicate_records)]
    #[flaw(trigger = "duplicate_request", scenario = "replicated_log/new_leaders_crash")]
    RetryNotDeduplicated,
    /// A follower appends duplicated records a second time, so its offsets no longer match the
    /// leader's.
    ///
    /// The follower does not check that fetched records start at the end of its log.
    #[breaks(no_gaps)]
    #[flaw(trigger = "stale_reply", scenario = "replicated_log/lossy")]
    FollowerAppendsDuplicates,
    /// A follower that stops fetching stays in the in-sync replicas, so no record can be committed.
    #[breaks(reply, all_in_sync)]
    #[flaw(trigger = "Fetch", scenario = "replicated_log/follower_cannot_receive", no_swarm)]
    NeverShrinksIsr,
    /// Offsets are counted from 1 instead of 0, so a consumer receives the record before the one
    /// that it requested.
    #[breaks(reply_matches_state)]
    #[flaw(trigger = "Fetch", scenario = "replicated_log/lossy")]
    ReadOffsetOffByOne,
    /// A leader remembers the offsets of truncated records, and returns them to producers that
    /// retry.
    #[breaks(reply_matches_state, acknowledged_records_durable)]
    #[flaw(trigger = "truncated", scenario = "replicated_log/new_leaders_crash")]
    ReturnsTruncatedOffsets,
}
