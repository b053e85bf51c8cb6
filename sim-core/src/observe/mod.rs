//! The observable output of a run: its events, its client history and any property violation.

pub mod events;
pub mod history;
pub mod trace;

pub(crate) mod subscription;
#[cfg(feature = "serde")]
pub(crate) mod tracer;
pub(crate) mod violation;
