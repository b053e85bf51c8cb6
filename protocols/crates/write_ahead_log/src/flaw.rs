//! The known bugs that a scenario can switch on.

use sim_protocol_parts::prelude::*;

/// A known bug, switched on by a setting such as `config: { flaw: answers_before_sync }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "write_ahead_log/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// The store acknowledges a write while its log entry is still only in the page cache.
    #[breaks(answered_is_kept)]
    #[flaw(trigger = "entry_replayed", scenario = "write_ahead_log/power_cuts")]
    AnswersBeforeSync,
    /// A failed sync is retried without first rewriting the affected entries.
    #[breaks(answered_is_kept)]
    #[flaw(trigger = "sync_failed", scenario = "write_ahead_log/refusing_disk")]
    SyncsAgain,
    /// A new log segment is synced, but its directory is not.
    #[breaks(answered_is_kept)]
    #[flaw(trigger = "segment_begun", scenario = "write_ahead_log/power_cuts")]
    NoDirectorySync,
    /// Recovery does not verify checksums, so it misreads a torn entry.
    #[breaks(recovers_the_past)]
    #[flaw(trigger = "entry_torn", scenario = "write_ahead_log/power_cuts")]
    NoChecksum,
    /// Recovery skips a missing entry, and applies the ones after it.
    #[breaks(recovers_the_past)]
    #[flaw(trigger = "entry_behind_a_gap", scenario = "write_ahead_log/power_cuts")]
    GoesOnAfterGap,
    /// Recovery leaves a gap in the log, and the next recovery stops there and loses newer entries.
    ///
    /// The gap remains because recovery does not truncate the log after the last complete entry.
    #[breaks(answered_is_kept, recovers_the_past)]
    #[flaw(trigger = "tail_found", scenario = "write_ahead_log/power_cuts")]
    KeepsTheTail,
    /// A checkpoint removes log entries that are not in the snapshot yet.
    #[breaks(answered_is_kept)]
    #[flaw(trigger = "checkpoint_amid_changes", scenario = "write_ahead_log/power_cuts")]
    CoversWaiting,
    /// A snapshot replaces the previous one before it is synced.
    #[breaks(answered_is_kept)]
    #[flaw(trigger = "checkpoint", scenario = "write_ahead_log/power_cuts")]
    MarkerBeforeSnapshot,
    /// The log is truncated while a crash can still bring back the old snapshot.
    ///
    /// This happens because the truncation does not wait for the rename of the new snapshot file to be synced.
    #[breaks(answered_is_kept)]
    #[flaw(trigger = "checkpoint", scenario = "write_ahead_log/power_cuts")]
    TruncatesBeforeMarker,
    /// Checkpoints remove no log segments, and the log grows without bound.
    #[breaks(log_stays_short)]
    #[flaw(trigger = "checkpoint", scenario = "write_ahead_log/power_cuts")]
    NeverTruncates,
    /// Recovery relies on changes that a killed process never synced.
    ///
    /// It removes log segments although a crash can still undo the rename of the snapshot that covers them, and it serves
    /// entries that are only in the page cache.
    #[breaks(answered_is_kept)]
    #[flaw(trigger = "covered_segment_found", scenario = "write_ahead_log/kill_then_power_cut")]
    RecoveryTrustsPageCache,
}
