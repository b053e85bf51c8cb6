//! Text utilities: words and numbers, durations, tables, files and their paths, the names of nodes.
//!
//! This folder knows neither scenarios nor runs.
//!
//! This crate is an implementation detail of `sim-runner`, which re-exports the items that have a stable interface.

#![forbid(unsafe_code)]

pub mod durations;
pub mod files;
pub mod inputs;
pub mod names;
pub mod paths;
pub mod suggest;
pub mod table;
pub mod words;

/// The name of the program in the files that it writes: that of its package, which users know.
pub const PROGRAM: &str = "sim-runner";
