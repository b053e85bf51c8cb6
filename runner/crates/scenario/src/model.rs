//! The types that describe a scenario.

pub mod swarm;
