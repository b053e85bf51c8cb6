//! Quantities that a sweep measures, and their theoretical values.

use super::{ConfigOf, Subject};
use crate::contract::protocol::Cluster;
use crate::environment::plan::Plan;
use crate::run::sim::Simulation;
use crate::values::time::Duration;

/// A finished run of `S`. A measurement reads it with `now()`, `history()`, `processes()` and `process(machine)`. Its
/// other methods are internal.
pub type RunOf<S> = Simulation<<S as Subject>::Protocol, <S as Subject>::Client>;

/// A quantity that a scenario can measure by listing its name, as in `measure: [NAME]`.
///
/// ```
/// use sim_core::subject::{MeasurementFn, MetricDefinition, RunOf};
/// use sim_core::MachineId;
/// # use sim_core::internal::Simulation;
/// # use sim_core::internal::example::{asking, MaxGossipSubject};
///
/// const INFORMED: MetricDefinition<MaxGossipSubject> = MetricDefinition {
///     name: "informed",
///     about: "how many of the nodes have heard of a number",
///     gauge: MeasurementFn::Share(|run: &RunOf<MaxGossipSubject>| {
///         let nodes = (0..3).filter_map(|machine| run.process(MachineId(machine)));
///         (nodes.filter(|node| node.seen > 0).count() as u64, 3)
///     }),
/// };
/// #
/// # let mut run = Simulation::new(asking(&[7]));
/// # run.run();
/// # let MeasurementFn::Share(share) = INFORMED.gauge else { panic!("the gauge is a ratio") };
/// # assert_eq!(share(&run), (3, 3));
/// ```
pub struct MetricDefinition<S: Subject + ?Sized> {
    /// The quantity's name in scenarios.
    pub name: &'static str,
    /// A one-line description.
    pub about: &'static str,
    /// Measures the quantity in a finished run.
    pub gauge: MeasurementFn<S>,
}

/// A function that measures a quantity in a finished run.
pub enum MeasurementFn<S: Subject + ?Sized> {
    /// Measures a ratio, returned as `(numerator, denominator)`. A sweep sums the numerators and the denominators
    /// separately over all runs.
    Share(fn(&RunOf<S>) -> (u64, u64)),
    /// Measures the mean of a plain number, such as the messages per write, returned as `(total, count)`. It is summed
    /// like a share, but is not shown as a percentage.
    Mean(fn(&RunOf<S>) -> (u64, u64)),
    /// Measures plain numbers, such as the hops of each lookup. A single run can produce any number of samples.
    Numbers(fn(&RunOf<S>) -> Vec<u64>),
    /// Measures durations. A single run can produce any number of samples.
    Lengths(fn(&RunOf<S>) -> Vec<Duration>),
}

/// The value that theory predicts for a coverage point or quantity. The measured value should converge to it as more
/// seeds are run.
pub struct TheoreticalValue<S: Subject + ?Sized> {
    /// The name of the coverage point or quantity that the prediction is for.
    pub of: &'static str,
    /// A citation for the work in which the theoretical value is derived.
    pub source: &'static str,
    /// Computes the predicted value. For a coverage point, this is the fraction of runs that reach it. For a quantity,
    /// it is a ratio, a mean number or a mean duration in seconds. Returns `None` if the theoretical result does not
    /// apply to this environment and configuration.
    pub says: fn(&Plan, &Cluster<ConfigOf<S>>) -> Option<f64>,
}
