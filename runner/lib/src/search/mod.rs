//! Searches, which turn many runs into one answer.

pub(crate) mod budget;
pub mod determinism;
pub(crate) mod explain;
pub(crate) mod explore;
pub(crate) mod fuzz_checks;
pub(crate) mod progress;
pub(crate) mod shrink;
pub mod sweep;
mod threads;
pub(crate) mod zoo;
