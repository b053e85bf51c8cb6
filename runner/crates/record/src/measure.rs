//! The quantities that a scenario measures, and their readings from one run. A sweep combines the readings into an
//! [estimate](crate::estimate).

use sim_core::{Duration, Time};

pub use sim_scenario::quantity::QuantityKind;

/// The name under which [`QuantityKind`] was released.
pub use QuantityKind as Sort;

/// A quantity that a scenario measures.
#[derive(Clone, PartialEq, Debug)]
pub struct Measure {
    /// The name of the coverage point or quantity.
    pub name: &'static str,
    /// The kind of quantity.
    pub sort: QuantityKind,
    /// The theoretical prediction and its source, if the protocol provides one.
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
