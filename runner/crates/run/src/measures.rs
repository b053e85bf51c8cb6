//! Measures quantities and coverage in one run, and combines them over the runs of a sweep.

pub(crate) mod availability;
pub mod coverage;
pub mod estimate;
pub mod extent;
pub mod faults;
pub mod histogram;
pub mod measure;
pub mod operations;
pub mod outage;
pub mod over_time;
pub(crate) mod round_trips;
pub mod service;
pub(crate) mod staleness;
pub mod throughput;
pub mod usage;
