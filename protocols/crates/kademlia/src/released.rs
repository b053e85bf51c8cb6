//! Names kept for compatibility with earlier releases.

/// The former name of [`BucketEntry`](crate::BucketEntry), kept for backward compatibility.
#[doc(hidden)]
pub use crate::BucketEntry as Seen;
/// The former name of [`ClosestNodePlacement`](crate::ClosestNodePlacement), kept for backward compatibility.
#[doc(hidden)]
pub use crate::ClosestNodePlacement as StoredAtClosest;
/// The former name of [`DocumentAvailability`](crate::DocumentAvailability), kept for backward compatibility.
#[doc(hidden)]
pub use crate::DocumentAvailability as Found;
/// The former name of [`DocumentCopy`](crate::DocumentCopy), kept for backward compatibility.
#[doc(hidden)]
pub use crate::DocumentCopy as Copy;
/// The former name of [`FullReplication`](crate::FullReplication), kept for backward compatibility.
#[doc(hidden)]
pub use crate::FullReplication as Replicated;
/// The former name of [`KademliaId`](crate::KademliaId), kept for backward compatibility.
#[doc(hidden)]
pub use crate::KademliaId as Id;
/// The former name of [`KademliaNode`](crate::KademliaNode), kept for backward compatibility.
#[doc(hidden)]
pub use crate::KademliaNode as Kademlia;
/// The former name of [`KademliaSubject`](crate::KademliaSubject), kept for backward compatibility.
#[doc(hidden)]
pub use crate::KademliaSubject as DistributedHashTable;
/// The former name of [`LookupCandidate`](crate::LookupCandidate), kept for backward compatibility.
#[doc(hidden)]
pub use crate::LookupCandidate as Heard;
/// The former name of [`LookupCompleteness`](crate::LookupCompleteness), kept for backward compatibility.
#[doc(hidden)]
pub use crate::LookupCompleteness as ClosestAreAsked;
/// The former name of [`LookupPurpose`](crate::LookupPurpose), kept for backward compatibility.
#[doc(hidden)]
pub use crate::LookupPurpose as Purpose;
/// The former name of [`NoLiveContactEviction`](crate::NoLiveContactEviction), kept for backward compatibility.
#[doc(hidden)]
pub use crate::NoLiveContactEviction as LiveAreKept;
/// The former name of [`OperationId`](crate::OperationId), kept for backward compatibility.
#[doc(hidden)]
pub use crate::OperationId as Number;
/// The former name of [`QueryState`](crate::QueryState), kept for backward compatibility.
#[doc(hidden)]
pub use crate::QueryState as Progress;
/// The former name of [`RoutingTable`](crate::RoutingTable), kept for backward compatibility.
#[doc(hidden)]
pub use crate::RoutingTable as Table;
/// The former name of [`WellFormedBuckets`](crate::WellFormedBuckets), kept for backward compatibility.
#[doc(hidden)]
pub use crate::WellFormedBuckets as BucketsInOrder;

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    ReplacesTheOldest, KeepsItsPlace, SubtractsIds, StopsWithoutProgress, StoresAtTheFirst,
    CountsTheSilent, WaitsForTheSilent, AnswersWithTheNearest, IgnoresNewcomers, NeverRepublishes,
    JoinsHalfway,
}
