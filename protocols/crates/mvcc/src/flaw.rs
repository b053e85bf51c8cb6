//! The known bugs that a scenario can switch on.

use sim_protocol_parts::prelude::*;

/// A known bug, switched on by a setting such as `config: { flaw: gc_drops_visible_versions }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "mvcc/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// Garbage collection drops the version that the oldest open snapshot reads.
    #[breaks(snapshot_reads)]
    #[flaw(trigger = "old_version_read", scenario = "mvcc/contention_without_faults")]
    GcDropsVisibleVersions,
    /// A deletion removes all versions of a key, so older snapshots lose its value.
    #[breaks(snapshot_reads)]
    #[flaw(trigger = "old_version_read", scenario = "mvcc/contention_without_faults")]
    DeleteDropsAllVersions,
    /// A lagging replica answers from an older snapshot than the one requested.
    #[breaks(snapshot_reads)]
    #[flaw(trigger = "read_waited", scenario = "mvcc/contention_without_faults")]
    ReplicaServesStaleSnapshot,
    /// A replica installs the writes of a transaction one at a time, so readers can see only some
    /// of them.
    #[breaks(snapshot_reads, old_versions_collected)]
    #[flaw(trigger = "Push", scenario = "mvcc/contention_without_faults")]
    CommitAppliedNonAtomically,
    /// If the reply to a successful commit is lost, the retry is refused as a conflict.
    ///
    /// The retried commit appears to conflict with the writes that its first attempt made.
    #[breaks(no_false_conflict, reply_matches_state)]
    #[flaw(trigger = "duplicate_commit", scenario = "mvcc/lossy")]
    RetriedCommitConflicts,
    /// An aborted transaction is treated as open forever, so old versions are never garbage
    /// collected.
    #[breaks(old_versions_collected)]
    #[flaw(trigger = "aborted", scenario = "mvcc/contention_without_faults")]
    AbortsBlockGc,
    /// Tombstones are never garbage collected, so a deleted key takes up space forever.
    #[breaks(old_versions_collected)]
    #[flaw(trigger = "Push", scenario = "mvcc/contention_without_faults")]
    KeepsTombstones,
    /// Garbage collection considers only the first client's snapshot, and drops versions that older
    /// snapshots still need.
    #[breaks(open_snapshots_are_kept)]
    #[flaw(trigger = "old_version_read", scenario = "mvcc/contention_without_faults")]
    GcChecksOnlyOneSnapshot,
}
