//! Names kept for compatibility with earlier releases.

/// The former name of [`ClientSession`](crate::ClientSession), kept for backward compatibility.
pub use crate::ClientSession as Session;
/// The former name of [`EventualGarbageCollection`](crate::EventualGarbageCollection), kept for backward compatibility.
pub use crate::EventualGarbageCollection as Collected;
/// The former name of [`OpenSnapshotRetention`](crate::OpenSnapshotRetention), kept for backward compatibility.
pub use crate::OpenSnapshotRetention as OpenSnapshotsAreKept;
/// The former name of [`OperationResult`](crate::OperationResult), kept for backward compatibility.
pub use crate::OperationResult as Told;
/// The former name of [`VersionStore`](crate::VersionStore), kept for backward compatibility.
pub use crate::VersionStore as Versions;
