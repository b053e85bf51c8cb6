//! The known bugs that a scenario can switch on.

use sim_protocol_parts::prelude::*;

/// A known bug, switched on by a setting such as `config: { flaw: reads_ignore_locks }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "percolator/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// Write conflicts are detected by start timestamp instead of commit timestamp, which causes
    /// lost updates.
    ///
    /// A write conflicts only with transactions that started later, instead of all those that committed after its
    /// start.
    #[breaks(first_committer_wins, snapshot_isolation)]
    #[flaw(trigger = "write_conflict", scenario = "percolator/contention_without_faults")]
    ConflictsByStartTimestamp,
    /// A snapshot includes transactions that started before it was taken, even if they committed
    /// afterwards.
    #[breaks(snapshot_isolation)]
    #[flaw(trigger = "old_version_read", scenario = "percolator/contention_without_faults")]
    VisibilityByStartTimestamp,
    /// A read does not wait for locks, so it sees part of another transaction.
    #[breaks(snapshot_isolation)]
    #[flaw(trigger = "read_waited", scenario = "percolator/contention_without_faults")]
    ReadsIgnoreLocks,
    /// Two transactions may lock the same key, and one overwrites the other.
    #[breaks(first_committer_wins, snapshot_isolation)]
    #[flaw(trigger = "found_locked", scenario = "percolator/contention_without_faults")]
    LocksNotExclusive,
    /// A node confirms locks before they are durable, so a crash loses part of a transaction.
    #[breaks(locks_are_durable, snapshot_isolation)]
    #[flaw(trigger = "restarted_with_locks", scenario = "percolator/crashes")]
    LockNotDurable,
    /// A node aborts the transaction of an unresponsive client, although another node may have
    /// committed it.
    #[breaks(atomic_commit, snapshot_isolation)]
    #[flaw(trigger = "in_doubt", scenario = "percolator/lossy")]
    UnilateralAbort,
    /// A node reports a transaction as aborted, but later allows it to acquire locks and commit.
    #[breaks(atomic_commit, snapshot_isolation)]
    #[flaw(trigger = "unknown_transaction_queried", scenario = "percolator/delayed_messages")]
    NoRollbackRecord,
    /// A late commit request is reported as successful, although the transaction has already been
    /// aborted.
    #[breaks(atomic_commit, snapshot_isolation)]
    #[flaw(trigger = "committed_too_late", scenario = "percolator/delayed_messages")]
    CommitsWithoutLock,
    /// After a crash, the oracle hands out the same timestamps again.
    #[breaks(monotonic_timestamps)]
    #[flaw(trigger = "oracle_restarted", scenario = "percolator/crashes")]
    ReusesTimestamps,
    /// A read at a timestamp before the oldest retained version returns an empty list.
    #[breaks(snapshot_isolation)]
    #[flaw(trigger = "snapshot_too_old", scenario = "percolator/delayed_messages")]
    ExpiredSnapshotReadsEmpty,
}
