//! Names kept for compatibility with earlier releases.

/// The former name of [`CausalContext`](crate::CausalContext), kept for backward compatibility.
#[doc(hidden)]
pub use crate::CausalContext as HasSeen;
/// The former name of [`ClientOperation`](crate::ClientOperation), kept for backward compatibility.
#[doc(hidden)]
pub use crate::ClientOperation as Ask;
/// The former name of [`ConsistencyLevel`](crate::ConsistencyLevel), kept for backward compatibility.
#[doc(hidden)]
pub use crate::ConsistencyLevel as Level;
/// The former name of [`DynamoNode`](crate::DynamoNode), kept for backward compatibility.
#[doc(hidden)]
pub use crate::DynamoNode as Dynamo;
/// The former name of [`DynamoSubject`](crate::DynamoSubject), kept for backward compatibility.
#[doc(hidden)]
pub use crate::DynamoSubject as ReplicatedRing;
/// The former name of [`FullReplication`](crate::FullReplication), kept for backward compatibility.
#[doc(hidden)]
pub use crate::FullReplication as Replicated;
/// The former name of [`MonotonicReplicaState`](crate::MonotonicReplicaState), kept for backward compatibility.
#[doc(hidden)]
pub use crate::MonotonicReplicaState as NothingIsForgotten;
/// The former name of [`NoDeadMembers`](crate::NoDeadMembers), kept for backward compatibility.
#[doc(hidden)]
pub use crate::NoDeadMembers as MembersAreUp;
/// The former name of [`NoLostUpdates`](crate::NoLostUpdates), kept for backward compatibility.
#[doc(hidden)]
pub use crate::NoLostUpdates as NothingUnseenIsLost;
/// The former name of [`NoReadsOfRejectedWrites`](crate::NoReadsOfRejectedWrites), kept for backward compatibility.
#[doc(hidden)]
pub use crate::NoReadsOfRejectedWrites as RefusedHasNoEffect;
/// The former name of [`NoStaleQuorumReads`](crate::NoStaleQuorumReads), kept for backward compatibility.
#[doc(hidden)]
pub use crate::NoStaleQuorumReads as UpToDate;
/// The former name of [`OperationResult`](crate::OperationResult), kept for backward compatibility.
#[doc(hidden)]
pub use crate::OperationResult as Told;
/// The former name of [`ReplicaPlacement`](crate::ReplicaPlacement), kept for backward compatibility.
#[doc(hidden)]
pub use crate::ReplicaPlacement as Placement;
/// The former name of [`RingAgreement`](crate::RingAgreement), kept for backward compatibility.
#[doc(hidden)]
pub use crate::RingAgreement as SameRing;
/// The former name of [`SiblingsByKey`](crate::SiblingsByKey), kept for backward compatibility.
#[doc(hidden)]
pub use crate::SiblingsByKey as Copies;
/// The former name of [`UniqueWriteVersions`](crate::UniqueWriteVersions), kept for backward compatibility.
#[doc(hidden)]
pub use crate::UniqueWriteVersions as OneVersionPerWrite;
/// The former name of [`WeightedPlacement`](crate::WeightedPlacement), kept for backward compatibility.
#[doc(hidden)]
pub use crate::WeightedPlacement as PlacesByWeight;
/// The former name of [`WriteDurability`](crate::WriteDurability), kept for backward compatibility.
#[doc(hidden)]
pub use crate::WriteDurability as AcknowledgedIsHeld;
/// The former name of [`WriteMetadata`](crate::WriteMetadata), kept for backward compatibility.
#[doc(hidden)]
pub use crate::WriteMetadata as Write;
