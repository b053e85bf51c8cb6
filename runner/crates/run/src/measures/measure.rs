//! The quantities that a scenario measures, and their values in a single run. A sweep combines the values of many runs
//! into an [estimate](crate::measures::estimate).

use sim_core::{Duration, Time};

pub use sim_scenario::quantity::QuantityKind;

/// A quantity that a scenario measures.
#[derive(Clone, PartialEq, Debug)]
pub struct MeasuredQuantity {
    /// The name of the coverage point or quantity.
    pub name: &'static str,
    /// The kind of quantity.
    pub sort: QuantityKind,
    /// The value that theory predicts and a citation for it, if the protocol provides them.
    pub prediction: Option<(f64, &'static str)>,
}

/// The value of a quantity that was measured in one run.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum MeasuredValue {
    /// The time at which a coverage point was first reached, or `None` if it never was.
    Reached(Option<Time>),
    /// A ratio, given as its numerator and denominator.
    Ratio(u64, u64),
    /// A list of durations, such as the latency of each request.
    Lengths(Vec<Duration>),
}
