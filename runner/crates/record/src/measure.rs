//! Quantities that a scenario measures, and their readings from one run. A sweep combines the readings to an
//! [estimate](crate::estimate).

use sim_core::{Duration, Time};

pub use sim_scenario::quantity::Sort;

/// A quantity that a scenario measures.
#[derive(Clone, PartialEq, Debug)]
pub struct Measure {
    /// The name of a point or a quantity.
    pub name: &'static str,
    /// The sort of quantity.
    pub sort: Sort,
    /// The expected value and its source, if the scenario names a law.
    pub law: Option<(f64, &'static str)>,
}

/// The reading of a quantity from one run.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Reading {
    /// When a point was first reached, if it was.
    Reached(Option<Time>),
    /// Numerator and denominator.
    Ratio(u64, u64),
    /// Any number of durations.
    Lengths(Vec<Duration>),
}
