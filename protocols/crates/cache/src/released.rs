//! Names kept for compatibility with earlier releases.

/// The former name of [`CacheClusterNode`](crate::CacheClusterNode), kept for backward compatibility.
#[doc(hidden)]
pub use crate::CacheClusterNode as Cache;
/// The former name of [`CacheConsistency`](crate::CacheConsistency), kept for backward compatibility.
#[doc(hidden)]
pub use crate::CacheConsistency as Level;
/// The former name of [`CacheConvergence`](crate::CacheConvergence), kept for backward compatibility.
#[doc(hidden)]
pub use crate::CacheConvergence as CopiesAgree;
/// The former name of [`CacheSubject`](crate::CacheSubject), kept for backward compatibility.
#[doc(hidden)]
pub use crate::CacheSubject as DistributedCache;
/// The former name of [`CorrectKeyPlacement`](crate::CorrectKeyPlacement), kept for backward compatibility.
#[doc(hidden)]
pub use crate::CorrectKeyPlacement as OnItsReplicas;
/// The former name of [`LeaseUniqueness`](crate::LeaseUniqueness), kept for backward compatibility.
#[doc(hidden)]
pub use crate::LeaseUniqueness as LeasesAreNew;
/// The former name of [`NoExpiredReads`](crate::NoExpiredReads), kept for backward compatibility.
#[doc(hidden)]
pub use crate::NoExpiredReads as ServedInTime;
/// The former name of [`NoInvalidatedReads`](crate::NoInvalidatedReads), kept for backward compatibility.
#[doc(hidden)]
pub use crate::NoInvalidatedReads as InvalidationIsFinal;
/// The former name of [`NoUncommittedReads`](crate::NoUncommittedReads), kept for backward compatibility.
#[doc(hidden)]
pub use crate::NoUncommittedReads as ServedIsCommitted;

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    ForgetsToInvalidate, InvalidatesLater, FillsWithoutLease, RepliesBeforeFilling,
    CachesUncommitted, CountsFromCopy, RenewsOnRead, KeepsEntriesOnDisk, IgnoresMisses,
    ReadsOneCopy, NeedsEveryReplica, CountsVersionsItself, SaltsItsRing, DeniesForeignKeys,
}
