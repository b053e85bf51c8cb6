//! The observable output of a run: its events, its client history and any property violation.

pub mod history;

pub(crate) mod events;
pub(crate) mod subscription;
pub(crate) mod trace;
#[cfg(feature = "serde")]
pub(crate) mod tracer;
pub(crate) mod violation;
