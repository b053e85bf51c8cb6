//! A run as its observers see it: its events, its history and its violations.

pub mod events;
pub mod history;
pub mod trace;

#[cfg(feature = "serde")]
pub(crate) mod tracer;
pub(crate) mod violation;
