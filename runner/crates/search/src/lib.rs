//! Analyses that combine many runs: sweeping seeds, shrinking and explaining failures, and searching for known bugs.
//!
//! This crate is an implementation detail of `sim-runner`, which re-exports the items that have a stable interface.

#![forbid(unsafe_code)]

pub mod budget;
pub mod conclusion;
pub mod determinism;
pub mod explain;
pub mod explore;
pub mod fault_table;
pub mod fuzz_checks;
pub mod progress;
mod rare_words;
pub mod service_logs;
pub mod shrink;
pub mod sweep;
mod threads;
pub mod unfinished;
pub mod zoo;
