//! Names kept for compatibility with earlier releases.

/// The released name of `LocalCopy`.
pub use crate::LocalCopy as Copy;
/// The released name of `VersionedValue`.
pub use crate::VersionedValue as Stored;
