//! The known bugs that a scenario can switch on.

use sim_protocol_parts::prelude::*;

/// A known bug, switched on by a setting such as `config: { flaw: no_compare_and_swap }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "table_commits/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// The catalogue accepts every commit without checking for conflicts, so concurrent commits are
    /// lost.
    #[breaks(linear_history, serializable)]
    #[flaw(trigger = "conflict", scenario = "table_commits/two_writers")]
    NoCompareAndSwap,
    /// After a conflict, a writer commits the files from its old snapshot again under the new
    /// snapshot number.
    #[breaks(serializable)]
    #[flaw(trigger = "conflict", scenario = "table_commits/two_writers")]
    RetriesOnOldSnapshot,
    /// After a conflict, a writer rereads only the partitions that it changes (write skew).
    #[breaks(serializable)]
    #[flaw(trigger = "conflict", scenario = "table_commits/contention")]
    RetryUsesStaleReads,
    /// A commit whose reply was lost is made a second time, which duplicates its rows.
    #[breaks(serializable)]
    #[flaw(trigger = "Commit", scenario = "table_commits/lost_reply")]
    RetryNotDeduplicated,
    /// A writer deletes its files when the reply to its commit is lost, although the commit may
    /// have succeeded.
    #[breaks(snapshot_files_exist)]
    #[flaw(trigger = "Commit", scenario = "table_commits/lost_reply")]
    DeletesFilesOnCommitTimeout,
    /// The cleanup removes a new file while the commit that adds it is still in progress.
    #[breaks(snapshot_files_exist)]
    #[flaw(trigger = "orphan_removed", scenario = "table_commits/orphan_files")]
    NoOrphanGracePeriod,
    /// The cleanup marks an uncommitted file as unused, and removes it even though it has since
    /// been committed.
    #[breaks(snapshot_files_exist)]
    #[flaw(trigger = "orphan_removed", scenario = "table_commits/swarm")]
    CleanupUsesStaleMarks,
    /// The cleanup treats a delayed list of the files in use as current, and removes a file that
    /// has since been committed.
    #[breaks(snapshot_files_exist)]
    #[flaw(trigger = "Used", scenario = "table_commits/stale_file_lists", no_swarm)]
    CleanupUsesStaleFileList,
}
