//! Utilities for formatting numbers, durations, tables, paths and node names, and for writing files.
//!
//! Nothing here depends on scenarios or runs.
//!
//! This crate is an implementation detail of `sim-runner`, which re-exports the items that have a stable interface.

#![forbid(unsafe_code)]

pub mod durations;
pub mod files;
pub mod host;
pub mod inputs;
pub mod intern;
pub mod names;
pub mod outputs;
pub mod paths;
pub mod secrets;
pub mod stamps;
pub mod start_folders;
pub mod suggest;
pub mod table;
pub mod words;

/// The program name recorded in output files. This is the name of the package that users install.
pub const PROGRAM: &str = "sim-runner";
