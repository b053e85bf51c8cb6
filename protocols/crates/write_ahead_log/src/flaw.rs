//! The known bugs that a scenario can switch on.

use sim_protocol_parts::prelude::*;

/// A known bug, switched on by a setting such as `config: { flaw: answers_before_sync }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "write_ahead_log/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// The store acknowledges a write while its log entry is still only in the page cache.
    #[breaks(acknowledged_writes_durable)]
    #[flaw(trigger = "entry_replayed", scenario = "write_ahead_log/power_cuts")]
    AnswersBeforeSync,
    /// A failed sync is retried without first rewriting the affected entries.
    #[breaks(acknowledged_writes_durable)]
    #[flaw(trigger = "sync_failed", scenario = "write_ahead_log/disk_errors")]
    RetriesFailedFsync,
    /// A new log segment is synced, but its directory is not.
    #[breaks(acknowledged_writes_durable)]
    #[flaw(trigger = "segment_begun", scenario = "write_ahead_log/power_cuts")]
    NoDirectorySync,
    /// Recovery does not verify checksums, so it misreads a torn entry.
    #[breaks(recovers_log_prefix)]
    #[flaw(trigger = "entry_torn", scenario = "write_ahead_log/power_cuts")]
    NoChecksum,
    /// Recovery skips a missing entry, and applies the ones after it.
    #[breaks(recovers_log_prefix)]
    #[flaw(trigger = "entry_behind_a_gap", scenario = "write_ahead_log/power_cuts")]
    ReplaysPastGap,
    /// Recovery leaves a gap in the log, and the next recovery stops there and loses newer entries.
    ///
    /// The gap remains because recovery does not truncate the log after the last complete entry.
    #[breaks(acknowledged_writes_durable, recovers_log_prefix)]
    #[flaw(trigger = "tail_found", scenario = "write_ahead_log/power_cuts")]
    TornTailNotTruncated,
    /// A checkpoint removes log entries that are not in the snapshot yet.
    #[breaks(acknowledged_writes_durable)]
    #[flaw(trigger = "checkpoint_amid_changes", scenario = "write_ahead_log/power_cuts")]
    CheckpointDropsPendingEntries,
    /// A snapshot replaces the previous one before it is synced.
    #[breaks(acknowledged_writes_durable)]
    #[flaw(trigger = "checkpoint", scenario = "write_ahead_log/power_cuts")]
    InstallsUnsyncedSnapshot,
    /// The log is truncated while a crash can still bring back the old snapshot.
    ///
    /// This happens because the truncation does not wait for the rename of the new snapshot file to be synced.
    #[breaks(acknowledged_writes_durable)]
    #[flaw(trigger = "checkpoint", scenario = "write_ahead_log/power_cuts")]
    TruncatesBeforeSnapshotDurable,
    /// Checkpoints remove no log segments, and the log grows without bound.
    #[breaks(bounded_log_size)]
    #[flaw(trigger = "checkpoint", scenario = "write_ahead_log/power_cuts")]
    NeverTruncates,
    /// Recovery relies on changes that a killed process never synced.
    ///
    /// It removes log segments although a crash can still undo the rename of the snapshot that covers them, and it serves
    /// entries that are only in the page cache.
    #[breaks(acknowledged_writes_durable)]
    #[flaw(trigger = "covered_segment_found", scenario = "write_ahead_log/kill_then_power_cut")]
    RecoveryTrustsPageCache,
}
