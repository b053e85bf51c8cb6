//! The known bugs that a scenario can switch on.

use sim_protocol_parts::prelude::*;

/// A known bug, switched on by a setting such as `config: { flaw: acknowledges_early }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "regions/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A write is acknowledged before it has been replicated outside the leaseholder's region.
    #[breaks(writes_survive_region_loss, linearizable)]
    #[flaw(trigger = "Update", scenario = "regions/region_lost")]
    AcknowledgesEarly,
    /// A write waits for all regions, so an outage in one region blocks writes everywhere.
    #[breaks(reply)]
    #[flaw(trigger = "Update", scenario = "regions/region_dies", no_swarm)]
    NeedsEveryRegion,
    /// A client that reads from a nearby replica may not see its own earlier write.
    #[breaks(read_your_writes)]
    #[flaw(trigger = "follower_read", scenario = "regions/swarm")]
    NoReadYourWrites,
    /// A replica's staleness is computed by comparing the wall clocks of two regions.
    #[breaks(bounded_staleness, read_your_writes, reply)]
    #[flaw(trigger = "follower_read", scenario = "regions/swarm")]
    TrustsWallClocks,
    /// A partitioned leaseholder keeps serving reads while its successor accepts writes.
    #[breaks(lease_is_exclusive, linearizable, bounded_staleness, read_your_writes)]
    #[flaw(trigger = "leaseholder_changed", scenario = "regions/region_isolated")]
    ReadsWithoutLease,
    /// A new leaseholder serves reads before it has applied all of its predecessor's writes.
    #[breaks(linearizable, atomic_commit, bounded_staleness, read_your_writes, one_shard_per_row)]
    #[flaw(trigger = "leaseholder_changed", scenario = "regions/swarm")]
    ReadsBeforeCatchUp,
    /// The epoch stays the same when the lease moves, so replicas obey both the old and the new
    /// leaseholder.
    #[breaks(one_leaseholder_per_epoch, committed_is_final)]
    #[flaw(trigger = "leaseholder_changed", scenario = "regions/swarm")]
    EpochNotIncremented,
    /// A replica accepts writes from an older epoch.
    #[breaks(committed_is_final, lease_is_exclusive, fully_replicated, linearizable)]
    #[flaw(trigger = "leaseholder_changed", scenario = "regions/swarm")]
    AcceptsStaleEpoch,
    /// When the logs of regions differ, the longest log wins instead of the most recent.
    #[breaks(committed_is_final, linearizable)]
    #[flaw(trigger = "Promise", scenario = "regions/conflicting_async_writes")]
    LongestLogWins,
    /// One region commits a transaction on its own when the coordinator's region is lost.
    #[breaks(atomic_commit)]
    #[flaw(trigger = "AskOutcome", scenario = "regions/swarm")]
    UnilateralCommit,
    /// One region aborts a transaction on its own when the coordinator's region is lost.
    #[breaks(atomic_commit)]
    #[flaw(trigger = "AskOutcome", scenario = "regions/swarm")]
    UnilateralAbort,
    /// Reads ignore locks, so a client may see only one of the two writes of a transaction.
    #[breaks(linearizable)]
    #[flaw(trigger = "Prepared", scenario = "regions/swarm")]
    ReadsLockedRows,
    /// A duplicated write is applied a second time and overwrites later values.
    #[breaks(linearizable)]
    #[flaw(trigger = "Prepare", scenario = "regions/duplicates")]
    RetryNotDeduplicated,
    /// A row that is pinned to one region is replicated to all regions.
    #[breaks(data_residency)]
    #[flaw(trigger = "Update", scenario = "regions/data_residency")]
    IgnoresDataResidency,
    /// During a shard split, the leaseholder keeps writing to the rows being moved, and the new
    /// shard misses those writes.
    #[breaks(one_shard_per_row, linearizable, read_your_writes, bounded_staleness)]
    #[flaw(trigger = "shard_split", scenario = "regions/shard_splits")]
    WritesDuringSplit,
    /// A leaseholder keeps serving rows that have been split off into another shard.
    #[breaks(
        one_shard_per_row,
        linearizable,
        atomic_commit,
        one_leaseholder_per_epoch,
        read_your_writes,
        bounded_staleness
    )]
    #[flaw(trigger = "shard_split", scenario = "regions/shard_splits")]
    ServesRowsAfterSplit,
    /// After a split, the new shard has no record of completed writes, so a retried write is
    /// executed twice.
    #[breaks(linearizable, read_your_writes)]
    #[flaw(trigger = "shard_split", scenario = "regions/retry_after_split", no_swarm)]
    SplitDropsSessions,
    /// A shard split drops the lock on a row, and the transaction that held the lock never writes
    /// that row.
    #[breaks(linearizable)]
    #[flaw(trigger = "shard_split", scenario = "regions/split_with_locked_row")]
    SplitDropsLocks,
    /// After a split, the new shard restarts its version numbers at 1, although clients have seen
    /// higher versions.
    #[breaks(read_your_writes, bounded_staleness, atomic_commit, linearizable)]
    #[flaw(trigger = "shard_split", scenario = "regions/shard_splits")]
    SplitResetsVersions,
    /// Nodes are assigned to regions round-robin instead of by their actual location, which
    /// misplaces replicas and pinned rows.
    #[breaks(data_residency, writes_survive_region_loss)]
    #[flaw(trigger = "Update", scenario = "regions/uneven_regions", no_swarm)]
    PlacementIgnoresRegions,
    /// A leaseholder measures its lease from the time it was granted instead of the time it was
    /// requested.
    #[breaks(lease_is_exclusive, linearizable)]
    #[flaw(trigger = "leaseholder_changed", scenario = "regions/swarm")]
    LeaseTimedFromReply,
}
