//! Names kept for compatibility with earlier releases.

/// The former name of [`ClientSession`](crate::ClientSession), kept for backward compatibility.
#[doc(hidden)]
pub use crate::ClientSession as Session;
/// The former name of [`EventualGarbageCollection`](crate::EventualGarbageCollection), kept for backward compatibility.
#[doc(hidden)]
pub use crate::EventualGarbageCollection as Collected;
/// The former name of [`MvccNode`](crate::MvccNode), kept for backward compatibility.
#[doc(hidden)]
pub use crate::MvccNode as Mvcc;
/// The former name of [`MvccSubject`](crate::MvccSubject), kept for backward compatibility.
#[doc(hidden)]
pub use crate::MvccSubject as MultiVersionStore;
/// The former name of [`OpenSnapshotRetention`](crate::OpenSnapshotRetention), kept for backward compatibility.
#[doc(hidden)]
pub use crate::OpenSnapshotRetention as OpenSnapshotsAreKept;
/// The former name of [`OperationResult`](crate::OperationResult), kept for backward compatibility.
#[doc(hidden)]
pub use crate::OperationResult as Told;
/// The former name of [`SnapshotReadConsistency`](crate::SnapshotReadConsistency), kept for backward compatibility.
#[doc(hidden)]
pub use crate::SnapshotReadConsistency as SnapshotReads;
/// The former name of [`VersionStore`](crate::VersionStore), kept for backward compatibility.
#[doc(hidden)]
pub use crate::VersionStore as Versions;
