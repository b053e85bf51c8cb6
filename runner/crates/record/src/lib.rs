//! Runs a scenario with individual seeds, records what happens in each run, and aggregates the results of many runs.
//!
//! Each type whose name ends in `Recorder` observes a run and captures one aspect of it as plain data. That data does
//! not depend on the protocol's types or on how it will be displayed.
//!
//! This crate is an implementation detail of `sim-runner`, which re-exports the items that have a stable interface.

#![cfg_attr(not(feature = "seed-hash-maps"), forbid(unsafe_code))]

pub(crate) mod availability;
pub(crate) mod chained;
pub mod checklist;
pub mod coverage;
pub(crate) mod descriptions;
pub mod estimate;
pub mod evidence;
pub mod explicit_choices;
pub mod file_parts;
pub(crate) mod fingerprints;
pub mod histogram;
pub mod history;
pub(crate) mod json_log;
pub(crate) mod line;
pub(crate) mod log_capture;
pub mod measure;
pub(crate) mod named_environment;
pub mod outcome;
mod own_source;
pub mod property_results;
pub mod recording;
pub mod released;
pub mod report;
pub(crate) mod round_trips;
pub mod run;
pub mod run_trace;
pub mod signature;
pub(crate) mod staleness;
pub mod state;
pub mod summary;
mod sweep_verdict;
mod text_trace;
pub mod text_trace_options;
pub(crate) mod trace_buffer;
pub mod variation;
pub mod verdict;
