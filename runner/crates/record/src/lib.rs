//! Runs a scenario with individual seeds, records what happens in each run, and aggregates the results of many runs.
//!
//! | module | job |
//! |---|---|
//! | [`run`] | runs one seed, and reports, saves and replays that run |
//! | [`trace`] | describes a run event by event, as data and as text |
//! | [`measures`] | measures quantities in a run, and estimates them over many |
//! | [`verdict`] | sums up the runs of a sweep, and decides what they show |
//!
//! Each type whose name ends in `Recorder` observes a run and captures one aspect of it as plain data. That data does
//! not depend on the protocol's types or on how it will be displayed.
//!
//! This crate is an implementation detail of `sim-runner`, which re-exports the items that have a stable interface.

pub mod measures;
pub mod run;
pub mod trace;
pub mod verdict;
