//! Analyses that combine many runs: sweeping seeds, reaching a [`verdict`], shrinking and explaining failures, and
//! searching for known bugs.
//!
//! This crate is an implementation detail of `sim-runner`, which re-exports the items that have a stable interface.

#![forbid(unsafe_code)]

pub mod shards;
pub mod verdict;

// In a browser, `sim-web` only needs the verdict of one run.
#[cfg(not(target_family = "wasm"))]
pub mod budget;
#[cfg(not(target_family = "wasm"))]
pub mod conclusion;
#[cfg(not(target_family = "wasm"))]
pub mod determinism;
#[cfg(not(target_family = "wasm"))]
pub mod explain;
#[cfg(not(target_family = "wasm"))]
pub mod explore;
#[cfg(not(target_family = "wasm"))]
pub mod fault_table;
#[cfg(not(target_family = "wasm"))]
pub mod fuzz_checks;
#[cfg(not(target_family = "wasm"))]
pub mod progress;
#[cfg(not(target_family = "wasm"))]
mod rare_words;
#[cfg(not(target_family = "wasm"))]
pub mod service_logs;
#[cfg(not(target_family = "wasm"))]
pub mod shrink;
#[cfg(not(target_family = "wasm"))]
pub mod sweep;
#[cfg(not(target_family = "wasm"))]
mod threads;
#[cfg(not(target_family = "wasm"))]
pub mod unfinished;
#[cfg(not(target_family = "wasm"))]
pub mod zoo;
