//! Names kept for compatibility with earlier releases.

/// The former name of `Payload`, kept for backward compatibility.
pub use crate::Payload as What;
