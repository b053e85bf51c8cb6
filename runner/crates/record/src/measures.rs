//! Measures quantities and coverage in one run, and combines them over the runs of a sweep.

pub(crate) mod availability;
pub mod coverage;
pub mod estimate;
pub mod histogram;
pub mod measure;
pub(crate) mod round_trips;
pub(crate) mod staleness;
pub mod throughput;
