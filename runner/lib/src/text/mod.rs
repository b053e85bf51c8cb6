//! Text utilities: words and numbers, durations, tables, files and their paths, the names of nodes.
//!
//! This folder knows neither scenarios nor runs.

pub(crate) mod durations;
pub(crate) mod files;
pub mod names;
pub(crate) mod paths;
pub(crate) mod suggest;
pub(crate) mod table;
pub(crate) mod words;

/// The name of the program in the files that it writes: that of its package, which users know.
pub(crate) const PROGRAM: &str = "sim-runner";
