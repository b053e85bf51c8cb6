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
    InvalidatesLater,
    /// Cache fills are accepted without a lease, so a delayed fill can restore an overwritten
    /// value.
    ///
    /// See Nishtala et al. 2013.
    #[breaks(invalidation_is_final, served_in_time, linearizable)]
    #[flaw(trigger = "late_fill", scenario = "cache/lossy")]
    FillsWithoutLease,
    /// A read returns a new value while a majority of the replicas still hold the old one.
    #[breaks(linearizable)]
    #[flaw(trigger = "Row", scenario = "cache/half_written")]
    RepliesBeforeFilling,
    /// The coordinator updates its own copy before the write reaches the database.
    #[breaks(served_is_committed, linearizable)]
    #[flaw(trigger = "Write", scenario = "cache/lossy")]
    CachesUncommitted,
    /// The TTL is counted from when a copy reaches the cache, not from when it was read from the
    /// database.
    #[breaks(served_in_time)]
    #[flaw(trigger = "Fill", scenario = "cache/short_lived")]
    CountsFromCopy,
    /// Every read resets the TTL, so a popular entry is served forever.
    #[breaks(served_in_time)]
    #[flaw(trigger = "Hit", scenario = "cache/short_lived")]
    RenewsOnRead,
    /// A restarted cache node serves its old entries, although it missed invalidations while it was
    /// down.
    #[breaks(invalidation_is_final, linearizable)]
    #[flaw(trigger = "Fill", scenario = "cache/returns")]
    KeepsEntriesOnDisk,
    /// A read returns the newest cached copy, even if another replica has invalidated it.
    #[breaks(linearizable)]
    #[flaw(trigger = "Miss", scenario = "cache/lossy")]
    IgnoresMisses,
    /// A strongly consistent read consults only one replica.
    #[breaks(linearizable)]
    #[flaw(trigger = "Hit", scenario = "cache/lossy")]
    ReadsOneCopy,
    /// Requests wait for every replica, so one dead replica makes its keys unavailable.
    #[breaks(reply)]
    #[flaw(trigger = "Get", scenario = "cache/dies", no_swarm)]
    NeedsEveryReplica,
    /// The coordinator derives the version of a write from its own copy, so two writes can get the
    /// same version.
    #[breaks(invalidation_is_final, linearizable)]
    #[flaw(trigger = "Row", scenario = "cache/lossy")]
    CountsVersionsItself,
    /// Each process uses a different hash seed, so nodes disagree about where a key is stored.
    #[breaks(on_its_replicas, linearizable)]
    #[flaw(trigger = "Invalidate", scenario = "cache/lossy")]
    SaltsItsRing,
    /// A node that is not a replica of a key replies that the key does not exist.
    #[breaks(linearizable)]
    #[flaw(trigger = "Get", scenario = "cache/lossy")]
    DeniesForeignKeys,
    /// All keys hash to the same position on the ring, so the same few nodes hold everything.
    #[breaks(on_its_replicas)]
    #[flaw(trigger = "Get", scenario = "cache/swarm")]
    HashesNoKey,
    /// After a restart, a node reuses lease numbers and mistakes an old cache fill for a new one.
    #[breaks(leases_are_new, invalidation_is_final)]
    #[flaw(trigger = "late_fill", scenario = "cache/swarm")]
    RepeatsLeases,
}
