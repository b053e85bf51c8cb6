//! The known bugs that a scenario can switch on.

use sim_protocol_parts::prelude::*;

/// A known bug, switched on by a setting such as `config: { flaw: acknowledges_early }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "regions/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A write is acknowledged before it has been replicated outside the leaseholder's region.
    #[breaks(survives, linearizable)]
    #[flaw(trigger = "Update", scenario = "regions/region_lost")]
    AcknowledgesEarly,
    /// A write waits for all regions, so an outage in one region blocks writes everywhere.
    #[breaks(reply)]
    #[flaw(trigger = "Update", scenario = "regions/dies", no_swarm)]
    NeedsEveryRegion,
    /// A client that reads from a nearby replica may not see its own earlier write.
    #[breaks(reads_its_writes)]
    #[flaw(trigger = "read_nearby", scenario = "regions/swarm")]
    ForgetsSessions,
    /// A replica's staleness is computed by comparing the wall clocks of two regions.
    #[breaks(within_bound, reads_its_writes, reply)]
    #[flaw(trigger = "read_nearby", scenario = "regions/swarm")]
    TrustsWallClocks,
    /// A partitioned leaseholder keeps serving reads while its successor accepts writes.
    #[breaks(lease_is_exclusive, linearizable, within_bound, reads_its_writes)]
    #[flaw(trigger = "moved", scenario = "regions/cut_off")]
    ReadsWithoutLease,
    /// A new leaseholder serves reads before it has applied all of its predecessor's writes.
    #[breaks(linearizable, atomic, within_bound, reads_its_writes, one_shard)]
    #[flaw(trigger = "moved", scenario = "regions/swarm")]
    ReadsAtOnce,
    /// The epoch stays the same when the lease moves, so replicas obey both the old and the new
    /// leaseholder.
    #[breaks(one_home, committed_is_final)]
    #[flaw(trigger = "moved", scenario = "regions/swarm")]
    KeepsTheEpoch,
    /// A replica accepts writes from an older epoch.
    #[breaks(committed_is_final, lease_is_exclusive, replicated, linearizable)]
    #[flaw(trigger = "moved", scenario = "regions/swarm")]
    ObeysOldHomes,
    /// When the logs of regions differ, the longest log wins instead of the most recent.
    #[breaks(committed_is_final, linearizable)]
    #[flaw(trigger = "Promise", scenario = "regions/both_write")]
    LongestLogWins,
    /// One region commits a transaction on its own when the coordinator's region is lost.
    #[breaks(atomic)]
    #[flaw(trigger = "AskOutcome", scenario = "regions/swarm")]
    CommitsAlone,
    /// One region aborts a transaction on its own when the coordinator's region is lost.
    #[breaks(atomic)]
    #[flaw(trigger = "AskOutcome", scenario = "regions/swarm")]
    AbortsAlone,
    /// Reads ignore locks, so a client may see only one of the two writes of a transaction.
    #[breaks(linearizable)]
    #[flaw(trigger = "Prepared", scenario = "regions/swarm")]
    ReadsLockedRows,
    /// A duplicated write is applied a second time and overwrites later values.
    #[breaks(linearizable)]
    #[flaw(trigger = "Prepare", scenario = "regions/duplicates")]
    RepeatsTransactions,
    /// A row that is pinned to one region is replicated to all regions.
    #[breaks(stays_in_region)]
    #[flaw(trigger = "Update", scenario = "regions/pinned")]
    CopiesEverywhere,
    /// During a shard split, the leaseholder keeps writing to the rows being moved, and the new
    /// shard misses those writes.
    #[breaks(one_shard, linearizable, reads_its_writes, within_bound)]
    #[flaw(trigger = "divided", scenario = "regions/split")]
    WritesWhatLeaves,
    /// A leaseholder keeps serving rows that have been split off into another shard.
    #[breaks(one_shard, linearizable, atomic, one_home, reads_its_writes, within_bound)]
    #[flaw(trigger = "divided", scenario = "regions/split")]
    ServesBothHalves,
    /// After a split, the new shard has no record of completed writes, so a retried write is
    /// executed twice.
    #[breaks(linearizable, reads_its_writes)]
    #[flaw(trigger = "divided", scenario = "regions/split_retried", no_swarm)]
    ForgetsRetries,
    /// A shard split drops the lock on a row, and the transaction that held the lock never writes
    /// that row.
    #[breaks(linearizable)]
    #[flaw(trigger = "divided", scenario = "regions/split_locked")]
    ForgetsLocks,
    /// After a split, the new shard restarts its version numbers at 1, although clients have seen
    /// higher versions.
    #[breaks(reads_its_writes, within_bound, atomic, linearizable)]
    #[flaw(trigger = "divided", scenario = "regions/split")]
    RestartsEpochs,
    /// Nodes are assigned to regions round-robin instead of by their actual location, which
    /// misplaces replicas and pinned rows.
    #[breaks(stays_in_region, survives)]
    #[flaw(trigger = "Update", scenario = "regions/place_by_place", no_swarm)]
    IgnoresRegions,
    /// A leaseholder measures its lease from the time it was granted instead of the time it was
    /// requested.
    #[breaks(lease_is_exclusive, linearizable)]
    #[flaw(trigger = "moved", scenario = "regions/swarm")]
    LeaseFromAnswer,
}
