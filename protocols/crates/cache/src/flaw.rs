//! The flaws that a cache can be configured with.

use sim_protocol_parts::prelude::*;

/// A flaw: `config: { flaw: forgets_to_invalidate }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Flaws)]
#[flaw(swarm = "cache/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A write changes the database, and the replicas keep the old value.
    #[breaks(linearizable)]
    #[flaw(trigger = "Row", scenario = "cache/forgotten_invalidation")]
    ForgetsToInvalidate,
    /// A write is acknowledged before the replicas are invalidated.
    #[breaks(linearizable)]
    #[flaw(trigger = "Row", scenario = "cache/lossy")]
    InvalidatesLater,
    /// A late fill brings back a value that was overwritten meanwhile (Nishtala et al. 2013).
    #[breaks(invalidation_is_final, served_in_time, linearizable)]
    #[flaw(trigger = "late_fill", scenario = "cache/lossy")]
    FillsWithoutLease,
    /// A client gets a new value while a majority of the replicas still has the old one.
    #[breaks(linearizable)]
    #[flaw(trigger = "Row", scenario = "cache/half_written")]
    RepliesBeforeFilling,
    /// The coordinator changes its own copy before the database has the write.
    #[breaks(served_is_committed, linearizable)]
    #[flaw(trigger = "Write", scenario = "cache/lossy")]
    CachesUncommitted,
    /// The time to live begins when the copy arrives, not when the database was read.
    #[breaks(served_in_time)]
    #[flaw(trigger = "Fill", scenario = "cache/short_lived")]
    CountsFromCopy,
    /// Each read begins the time to live anew, so a popular entry is served for ever.
    #[breaks(served_in_time)]
    #[flaw(trigger = "Hit", scenario = "cache/short_lived")]
    RenewsOnRead,
    /// A restarted cache node serves its old entries, and has missed invalidations.
    #[breaks(invalidation_is_final, linearizable)]
    #[flaw(trigger = "Fill", scenario = "cache/returns")]
    KeepsEntriesOnDisk,
    /// A read takes the newest copy, though another replica was told to drop it.
    #[breaks(linearizable)]
    #[flaw(trigger = "Miss", scenario = "cache/lossy")]
    IgnoresMisses,
    /// A read at the strong level takes a single copy.
    #[breaks(linearizable)]
    #[flaw(trigger = "Hit", scenario = "cache/lossy")]
    ReadsOneCopy,
    /// A dead replica blocks its keys.
    #[breaks(reply)]
    #[flaw(trigger = "Get", scenario = "cache/dies", no_swarm)]
    NeedsEveryReplica,
    /// The coordinator gives a write the version after its own copy's, which others may have.
    #[breaks(invalidation_is_final, linearizable)]
    #[flaw(trigger = "Row", scenario = "cache/lossy")]
    CountsVersionsItself,
    /// Each process hashes in its own way, so nodes look for a key in different places.
    #[breaks(on_its_replicas, linearizable)]
    #[flaw(trigger = "Invalidate", scenario = "cache/lossy")]
    SaltsItsRing,
    /// A node that is no replica of a key says that there is no such key.
    #[breaks(linearizable)]
    #[flaw(trigger = "Get", scenario = "cache/lossy")]
    DeniesForeignKeys,
    /// All keys have one place on the ring, and the nodes that follow it have everything.
    #[breaks(on_its_replicas)]
    #[flaw(trigger = "Get", scenario = "cache/swarm")]
    HashesNoKey,
    /// After a restart a node counts its leases from one again, and takes an old copy for a new one.
    #[breaks(leases_are_new, invalidation_is_final)]
    #[flaw(trigger = "late_fill", scenario = "cache/swarm")]
    RepeatsLeases,
}
