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
    #[flaw(trigger = "conflict", scenario = "table_commits/busy")]
    KeepsItsReads,
    /// A commit whose reply was lost is made a second time, which duplicates its rows.
    #[breaks(serializable)]
    #[flaw(trigger = "Commit", scenario = "table_commits/lost_reply")]
    RepeatsInDoubt,
    /// A writer deletes its files when the reply to its commit is lost, although the commit may
    /// have succeeded.
    #[breaks(files_exist)]
    #[flaw(trigger = "Commit", scenario = "table_commits/lost_reply")]
    DeletesInDoubt,
    /// The cleanup removes a new file while the commit that adds it is still in progress.
    #[breaks(files_exist)]
    #[flaw(trigger = "orphan_removed", scenario = "table_commits/orphans")]
    RemovesOrphansAtOnce,
    /// The cleanup marks an uncommitted file as unused, and removes it even though it has since
    /// been committed.
    #[breaks(files_exist)]
    #[flaw(trigger = "orphan_removed", scenario = "table_commits/swarm")]
    RemembersTheNew,
    /// The cleanup treats a delayed list of the files in use as current, and removes a file that
    /// has since been committed.
    #[breaks(files_exist)]
    #[flaw(trigger = "Used", scenario = "table_commits/late_lists", no_swarm)]
    TrustsLateLists,
}
