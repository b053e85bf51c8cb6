//! Quantities that a sweep measures, and their proven values.

use super::{ConfigOf, Subject};
use crate::contract::protocol::Cluster;
use crate::environment::world::World;
use crate::run::sim::Simulation;
use crate::values::time::Duration;

/// A run of a subject.
pub type RunOf<S> = Simulation<<S as Subject>::Protocol, <S as Subject>::Client>;

/// A quantity that a scenario can measure: `measure: [NAME]`.
///
/// ```
/// use sim_core::subject::{Gauge, Quantity, RunOf};
/// use sim_core::{Seat, Simulation};
/// # use sim_core::example::{HighestNumber, asking};
///
/// const INFORMED: Quantity<HighestNumber> = Quantity {
///     name: "informed",
///     about: "how many of the nodes have heard of a number",
///     gauge: Gauge::Share(|run: &RunOf<HighestNumber>| {
///         let nodes = (0..3).filter_map(|seat| run.process(Seat(seat)));
///         (nodes.filter(|node| node.seen > 0).count() as u64, 3)
///     }),
/// };
///
/// let mut run = Simulation::new(asking(&[7]));
/// run.run();
/// let Gauge::Share(share) = INFORMED.gauge else { panic!("it is one") };
/// assert_eq!(share(&run), (3, 3));
/// ```
pub struct Quantity<S: Subject + ?Sized> {
    /// Its name in scenarios.
    pub name: &'static str,
    /// Its meaning, in a line.
    pub about: &'static str,
    /// Its value in a run that is over.
    pub gauge: Gauge<S>,
}

/// The value of a quantity in a run that is over.
///
/// ```
/// use sim_core::Duration;
/// use sim_core::subject::{Gauge, Subject};
///
/// /// The figures that a sweep prints for a quantity.
/// fn figures<S: Subject>(gauge: &Gauge<S>) -> &'static str {
///     match gauge {
///         Gauge::Share(_) => "a share",
///         Gauge::Lengths(_) => "a mean and percentiles",
///     }
/// }
/// # use sim_core::example::HighestNumber;
/// let lasted = Gauge::<HighestNumber>::Lengths(|run| vec![run.now().since(sim_core::Time::ZERO)]);
/// assert_eq!(figures(&lasted), "a mean and percentiles");
/// ```
pub enum Gauge<S: Subject + ?Sized> {
    /// A share: the part, and the whole. A sweep adds up both over all runs.
    Share(fn(&RunOf<S>) -> (u64, u64)),
    /// Any number of durations.
    Lengths(fn(&RunOf<S>) -> Vec<Duration>),
}

/// The proven value of a coverage point or a quantity, which a long sweep should approach.
///
/// ```
/// use sim_core::subject::Law;
/// use sim_core::{Cluster, Duration, Time, world::World};
/// # use sim_core::example::HighestNumber;
///
/// const ALL_HEAR: Law<HighestNumber> = Law {
///     of: "informed",
///     source: "nothing is lost here",
///     says: |world, _| (world.network.link.loss.ppm() == 0).then_some(1.0),
/// };
///
/// let (world, cluster) = (World::calm(3, Time::MAX), Cluster::new(vec![Duration::ZERO; 3]));
/// assert_eq!((ALL_HEAR.says)(&world, &cluster), Some(1.0));
/// ```
pub struct Law<S: Subject + ?Sized> {
    /// The name of the point or the quantity.
    pub of: &'static str,
    /// The proof: authors and place.
    pub source: &'static str,
    /// The share of runs that reach the point, the share, or the mean duration in seconds. `None`
    /// where the proof does not apply.
    pub says: fn(&World, &Cluster<ConfigOf<S>>) -> Option<f64>,
}
