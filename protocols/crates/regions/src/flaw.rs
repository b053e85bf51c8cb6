//! The flaws that a node can be configured with.

use sim_protocol_parts::prelude::*;

/// A flaw: `config: { flaw: acknowledges_early }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Flaws)]
#[flaw(swarm = "regions/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A write is acknowledged when its home region has it, and no other one.
    #[breaks(survives, linearizable)]
    #[flaw(trigger = "Update", scenario = "regions/region_lost")]
    AcknowledgesEarly,
    /// A write waits for all regions, so the loss of one blocks the others.
    #[breaks(reply)]
    #[flaw(trigger = "Update", scenario = "regions/dies", no_swarm)]
    NeedsEveryRegion,
    /// A client writes at the home, and does not find its write in the nearby copy.
    #[breaks(reads_its_writes)]
    #[flaw(trigger = "read_nearby", scenario = "regions/swarm")]
    ForgetsSessions,
    /// The age of a copy is the difference between the wall clocks of two regions.
    #[breaks(within_bound, reads_its_writes, reply)]
    #[flaw(trigger = "read_nearby", scenario = "regions/swarm")]
    TrustsWallClocks,
    /// A home that is cut off serves reads, while another one accepts writes.
    #[breaks(lease_is_exclusive, linearizable, within_bound, reads_its_writes)]
    #[flaw(trigger = "moved", scenario = "regions/cut_off")]
    ReadsWithoutLease,
    /// A new home serves reads before it has taken in all writes of the old one.
    #[breaks(linearizable, atomic, within_bound, reads_its_writes)]
    #[flaw(trigger = "moved", scenario = "regions/swarm")]
    ReadsAtOnce,
    /// The home moves and the epoch stays, so replicas obey the old home and the new one.
    #[breaks(one_home, committed_is_final)]
    #[flaw(trigger = "moved", scenario = "regions/swarm")]
    KeepsTheEpoch,
    /// A replica accepts the writes of an older epoch.
    #[breaks(committed_is_final, lease_is_exclusive, replicated, linearizable)]
    #[flaw(trigger = "moved", scenario = "regions/swarm")]
    ObeysOldHomes,
    /// Where the regions differ, the longest log wins and not the latest.
    #[breaks(committed_is_final, linearizable)]
    #[flaw(trigger = "Promise", scenario = "regions/both_write")]
    LongestLogWins,
    /// A transaction is committed in one region when the region of its coordinator is lost.
    #[breaks(atomic)]
    #[flaw(trigger = "AskOutcome", scenario = "regions/swarm")]
    CommitsAlone,
    /// A transaction is aborted in one region when the region of its coordinator is lost.
    #[breaks(atomic)]
    #[flaw(trigger = "AskOutcome", scenario = "regions/swarm")]
    AbortsAlone,
    /// A client reads one row of a transaction before it was written, and the other one after.
    #[breaks(linearizable)]
    #[flaw(trigger = "Prepared", scenario = "regions/swarm")]
    ReadsLockedRows,
    /// A duplicate of a message writes a row again, over later values.
    #[breaks(linearizable)]
    #[flaw(trigger = "Prepare", scenario = "regions/duplicates")]
    RepeatsTransactions,
    /// A pinned row is replicated to all regions.
    #[breaks(stays_in_region)]
    #[flaw(trigger = "Update", scenario = "regions/pinned")]
    CopiesEverywhere,
    /// A home goes on writing rows that leave its shard, and the new shard lacks those writes.
    #[breaks(one_shard, linearizable, reads_its_writes, within_bound)]
    #[flaw(trigger = "divided", scenario = "regions/split")]
    WritesWhatLeaves,
    /// A home goes on serving rows that have left its shard.
    #[breaks(one_shard, linearizable, atomic, one_home, reads_its_writes, within_bound)]
    #[flaw(trigger = "divided", scenario = "regions/split")]
    ServesBothHalves,
    /// A new shard does not know which writes were executed, and executes a retry again.
    #[breaks(linearizable, reads_its_writes)]
    #[flaw(trigger = "divided", scenario = "regions/split_retried", no_swarm)]
    ForgetsRetries,
    /// A row that a transaction has locked leaves its shard, and the transaction does not write it.
    #[breaks(linearizable)]
    #[flaw(trigger = "divided", scenario = "regions/split_locked")]
    ForgetsLocks,
    /// A new shard counts its versions from one, although clients have seen later ones.
    #[breaks(reads_its_writes, within_bound, atomic, linearizable)]
    #[flaw(trigger = "divided", scenario = "regions/split")]
    RestartsEpochs,
    /// Nodes are dealt to regions in turn: pinned rows leave theirs, and two nodes of one count as two.
    #[breaks(stays_in_region, survives)]
    #[flaw(trigger = "Update", scenario = "regions/place_by_place", no_swarm)]
    IgnoresRegions,
    /// The lease of a home begins when it hears an answer, and not when it asked for it.
    #[breaks(lease_is_exclusive, linearizable)]
    #[flaw(trigger = "moved", scenario = "regions/swarm")]
    LeaseFromAnswer,
}
