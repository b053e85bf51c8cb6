//! Runs and records individual seeds, and aggregates the results of many runs.
//!
//! Each `…Recorder` observes a run and captures one aspect of it as plain data, independent of both the protocol's
//! types and the presentation.
//!
//! This crate is an implementation detail of `sim-runner`, which re-exports the items that have a stable interface.

#![forbid(unsafe_code)]

pub mod anomaly;
pub mod blamed;
pub(crate) mod chained;
pub mod checklist;
pub mod chronicle;
pub mod coverage;
pub mod estimate;
pub mod file_parts;
pub(crate) mod fingerprints;
pub mod histogram;
pub mod history;
pub(crate) mod line;
pub mod measure;
pub(crate) mod named_environment;
pub(crate) mod notes;
pub mod outcome;
pub mod property_results;
pub mod recording;
pub(crate) mod round_trips;
pub mod run;
pub mod signature;
pub mod spelt_out;
pub(crate) mod staleness;
pub(crate) mod state;
pub mod story_options;
pub mod summary;
pub mod sweep_verdict;
mod text_trace;
pub(crate) mod trace_buffer;
pub(crate) mod traced;
pub mod variation;
pub(crate) mod words;
