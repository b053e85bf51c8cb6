//! Known bugs (*flaws*) that a scenario can deliberately enable in this protocol.

use sim_protocol_parts::prelude::*;

/// A known bug that a scenario can enable, as in `config: { flaw: forgets_to_invalidate }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "cache/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A write updates the database but does not invalidate the replicas, which keep the old value.
    #[breaks(linearizable)]
    #[flaw(trigger = "Row", scenario = "cache/forgotten_invalidation")]
    ForgetsToInvalidate,
    /// A write is acknowledged before the replicas are invalidated.
    #[breaks(linearizable)]
    #[flaw(trigger = "Row", scenario = "cache/lossy")]
    AcksBeforeInvalidating,
    /// Cache fills are accepted without a lease, so a delayed fill can restore an overwritten
    /// value.
    ///
    /// See Nishtala et al. 2013.
    #[breaks(invalidation_is_final, staleness_within_ttl, linearizable)]
    #[flaw(trigger = "late_fill", scenario = "cache/lossy")]
    FillsWithoutLease,
    /// A read returns a new value while a majority of the replicas still hold the old one.
    #[breaks(linearizable)]
    #[flaw(trigger = "Row", scenario = "cache/partial_write")]
    RepliesBeforeFilling,
    /// The coordinator updates its own copy before the write reaches the database.
    #[breaks(no_dirty_reads, linearizable)]
    #[flaw(trigger = "Write", scenario = "cache/lossy")]
    CachesUncommitted,
    /// The TTL is counted from when a copy reaches the cache, not from when it was read from the
    /// database.
    #[breaks(staleness_within_ttl)]
    #[flaw(trigger = "Fill", scenario = "cache/short_ttl")]
    TtlStartsOnArrival,
    /// Every read resets the TTL, so a popular entry is served forever.
    #[breaks(staleness_within_ttl)]
    #[flaw(trigger = "Hit", scenario = "cache/short_ttl")]
    ReadRenewsTtl,
    /// A restarted cache node serves its old entries, although it missed invalidations while it was
    /// down.
    #[breaks(invalidation_is_final, linearizable)]
    #[flaw(trigger = "Fill", scenario = "cache/node_restarts")]
    StaleEntriesSurviveRestart,
    /// A read returns the newest cached copy, even if another replica has invalidated it.
    #[breaks(linearizable)]
    #[flaw(trigger = "Miss", scenario = "cache/lossy")]
    ReadIgnoresInvalidatedReplica,
    /// A strongly consistent read consults only one replica.
    #[breaks(linearizable)]
    #[flaw(trigger = "Hit", scenario = "cache/lossy")]
    ReadsOneCopy,
    /// Requests wait for every replica, so one dead replica makes its keys unavailable.
    #[breaks(reply)]
    #[flaw(trigger = "Get", scenario = "cache/node_dies", no_swarm)]
    NeedsEveryReplica,
    /// The coordinator derives the version of a write from its own copy, so two writes can get the
    /// same version.
    #[breaks(invalidation_is_final, linearizable)]
    #[flaw(trigger = "Row", scenario = "cache/lossy")]
    VersionFromCachedCopy,
    /// Each process uses a different hash seed, so nodes disagree about where a key is stored.
    #[breaks(cached_only_on_replicas, linearizable)]
    #[flaw(trigger = "Invalidate", scenario = "cache/lossy")]
    PerProcessHashSeed,
    /// A node that is not a replica of a key replies that the key does not exist.
    #[breaks(linearizable)]
    #[flaw(trigger = "Get", scenario = "cache/lossy")]
    NonReplicaServesReads,
    /// All keys hash to the same position on the ring, so the same few nodes hold everything.
    #[breaks(cached_only_on_replicas)]
    #[flaw(trigger = "Get", scenario = "cache/swarm")]
    ConstantHash,
    /// After a restart, a node reuses lease numbers and mistakes an old cache fill for a new one.
    #[breaks(unique_leases, invalidation_is_final)]
    #[flaw(trigger = "late_fill", scenario = "cache/swarm")]
    ReusesLeaseIds,
}
