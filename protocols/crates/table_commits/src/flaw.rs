//! The flaws that a node can be configured with.

use sim_protocol_parts::prelude::*;

/// A flaw: `config: { flaw: no_compare_and_swap }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Flaws)]
#[flaw(swarm = "table_commits/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// The catalogue takes each commit, and so loses those that its writer had not seen.
    #[breaks(linear_history, serializable)]
    #[flaw(trigger = "conflict", scenario = "table_commits/two_writers")]
    NoCompareAndSwap,
    /// After a conflict a writer commits the files of its old snapshot again, with the new number.
    #[breaks(serializable)]
    #[flaw(trigger = "conflict", scenario = "table_commits/two_writers")]
    RetriesOnOldSnapshot,
    /// After a conflict a writer reads only the partitions again that it changes (write skew).
    #[breaks(serializable)]
    #[flaw(trigger = "conflict", scenario = "table_commits/busy")]
    KeepsItsReads,
    /// A commit whose reply was lost is made a second time, and its rows are there twice.
    #[breaks(serializable)]
    #[flaw(trigger = "Commit", scenario = "table_commits/lost_reply")]
    RepeatsInDoubt,
    /// A writer deletes its files when the reply to its commit is lost, though it may have succeeded.
    #[breaks(files_exist)]
    #[flaw(trigger = "Commit", scenario = "table_commits/lost_reply")]
    DeletesInDoubt,
    /// A file that no snapshot has yet is removed, while its commit is in progress.
    #[breaks(files_exist)]
    #[flaw(trigger = "orphan_removed", scenario = "table_commits/orphans")]
    RemovesOrphansAtOnce,
    /// A file that was found before its commit counts as unused since then, and is removed from the table.
    #[breaks(files_exist)]
    #[flaw(trigger = "orphan_removed", scenario = "table_commits/swarm")]
    RemembersTheNew,
}
