//! Writes runs, and parts of runs, as scenarios.

pub(crate) mod added_entries;
pub(crate) mod case;
mod control_run;
pub(crate) mod counterexample;
mod expectations;
pub(crate) mod faults;
pub(crate) mod program_file;
pub(crate) mod rules;
pub mod schedule_entry;
