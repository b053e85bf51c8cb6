//! The record of a run, and the sums over many runs.
//!
//! Each `…Recorder` follows a run and records one aspect of it as data: text and numbers, without the protocol's types,
//! and independent of how they are shown.

pub(crate) mod anomaly;
pub(crate) mod blamed;
pub mod chronicle;
pub mod coverage;
pub mod estimate;
pub(crate) mod file_parts;
pub(crate) mod fingerprints;
pub mod histogram;
pub mod history;
pub(crate) mod in_turn;
pub(crate) mod line;
pub mod measure;
pub(crate) mod named_world;
pub(crate) mod notes;
pub mod outcome;
pub(crate) mod property_results;
pub(crate) mod recording;
pub(crate) mod round_trips;
pub mod signature;
pub(crate) mod spelt_out;
pub(crate) mod staleness;
pub(crate) mod state;
pub(crate) mod story_options;
pub(crate) mod summary;
pub(crate) mod sweep_verdict;
pub(crate) mod traced;
pub(crate) mod transcript;
pub mod variation;
pub(crate) mod words;
