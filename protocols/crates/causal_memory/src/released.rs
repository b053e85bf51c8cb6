//! Names kept for compatibility with earlier releases.

/// The former name of [`AtMostOnceWrites`](crate::AtMostOnceWrites), kept for backward compatibility.
#[doc(hidden)]
pub use crate::AtMostOnceWrites as WrittenOnce;
/// The former name of [`CausalMemoryNode`](crate::CausalMemoryNode), kept for backward compatibility.
#[doc(hidden)]
pub use crate::CausalMemoryNode as CausalMemory;
/// The former name of [`CausalMemorySubject`](crate::CausalMemorySubject), kept for backward compatibility.
#[doc(hidden)]
pub use crate::CausalMemorySubject as CausallyConsistent;
/// The former name of [`CausalPast`](crate::CausalPast), kept for backward compatibility.
#[doc(hidden)]
pub use crate::CausalPast as Past;
/// The former name of [`CausalVisibility`](crate::CausalVisibility), kept for backward compatibility.
#[doc(hidden)]
pub use crate::CausalVisibility as CausesFirst;
/// The former name of [`ConflictResolution`](crate::ConflictResolution), kept for backward compatibility.
#[doc(hidden)]
pub use crate::ConflictResolution as Resolve;
/// The former name of [`HandoffCompleteness`](crate::HandoffCompleteness), kept for backward compatibility.
#[doc(hidden)]
pub use crate::HandoffCompleteness as HandedOver;
/// The former name of [`NoLostUpdates`](crate::NoLostUpdates), kept for backward compatibility.
#[doc(hidden)]
pub use crate::NoLostUpdates as NothingUnseenIsLost;
/// The former name of [`NoObsoleteSiblings`](crate::NoObsoleteSiblings), kept for backward compatibility.
#[doc(hidden)]
pub use crate::NoObsoleteSiblings as SeenIsReplaced;
/// The former name of [`OperationResult`](crate::OperationResult), kept for backward compatibility.
#[doc(hidden)]
pub use crate::OperationResult as Told;
/// The former name of [`UniqueWriteIds`](crate::UniqueWriteIds), kept for backward compatibility.
#[doc(hidden)]
pub use crate::UniqueWriteIds as OneWritePerDot;
/// The former name of [`WriteDurability`](crate::WriteDurability), kept for backward compatibility.
#[doc(hidden)]
pub use crate::WriteDurability as AnsweredIsKept;
