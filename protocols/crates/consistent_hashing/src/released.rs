//! Names kept for compatibility with earlier releases.

/// The former name of [`AccurateMovedKeyCount`](crate::AccurateMovedKeyCount), kept for backward compatibility.
#[doc(hidden)]
pub use crate::AccurateMovedKeyCount as CountsTheAffected;
/// The former name of [`AtMostOnceMembershipChanges`](crate::AtMostOnceMembershipChanges), kept for backward
/// compatibility.
#[doc(hidden)]
pub use crate::AtMostOnceMembershipChanges as ChangesOnce;
/// The former name of [`ConsistentHashingSubject`](crate::ConsistentHashingSubject), kept for backward compatibility.
#[doc(hidden)]
pub use crate::ConsistentHashingSubject as ConsistentHashing;
/// The former name of [`DistinctReplicas`](crate::DistinctReplicas), kept for backward compatibility.
#[doc(hidden)]
pub use crate::DistinctReplicas as ReplicasDiffer;
/// The former name of [`MembershipDurability`](crate::MembershipDurability), kept for backward compatibility.
#[doc(hidden)]
pub use crate::MembershipDurability as ChangesAreKept;
/// The former name of [`MinimalKeyMovement`](crate::MinimalKeyMovement), kept for backward compatibility.
#[doc(hidden)]
pub use crate::MinimalKeyMovement as MovesLittle;
/// The former name of [`RingManager`](crate::RingManager), kept for backward compatibility.
#[doc(hidden)]
pub use crate::RingManager as Keeper;
