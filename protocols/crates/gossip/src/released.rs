//! Names kept for compatibility with earlier releases.

/// The former name of `LocalCopy`, kept for backward compatibility.
pub use crate::LocalCopy as Copy;
/// The former name of `VersionedValue`, kept for backward compatibility.
pub use crate::VersionedValue as Stored;
