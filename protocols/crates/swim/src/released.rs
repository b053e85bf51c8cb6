//! Names kept for compatibility with earlier releases.

/// The released name of `Payload`.
pub use crate::Payload as What;
