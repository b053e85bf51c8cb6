//! The settings of the simulated network.

use std::collections::BTreeMap;

use crate::values::chance::{DelayDistribution, Probability};
use crate::values::id::Endpoint;
use crate::values::time::Duration;

/// The settings of all links.
#[derive(Clone, Default, Debug)]
pub struct NetworkSettings {
    /// The default for all links.
    pub link: LinkSettings,
    /// Overrides for individual links, keyed by (sender, receiver).
    pub overrides: BTreeMap<(Endpoint, Endpoint), LinkSettings>,
    /// The latencies between geographic regions. They apply to the nodes that are assigned to a region.
    pub regions: RegionTopology,
    /// The name of the adversarial [`scheduler`](crate::subject::AdversarialScheduler) to use, if any, and how long it delays a message.
    pub scheduler: Option<(&'static str, Duration)>,
}

/// The settings of one link, in one direction.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct LinkSettings {
    /// The latency of a message.
    pub latency: DelayDistribution,
    /// The probability that a message is lost.
    pub loss: Probability,
    /// The probability that a message between nodes is duplicated. Client traffic is assumed to use connections, and is
    /// never duplicated.
    pub duplicate: Probability,
    /// The probability that a message takes ten times as long as usual to arrive, so that later messages overtake it.
    pub reorder: Probability,
}

impl Default for LinkSettings {
    fn default() -> Self {
        Self {
            latency: DelayDistribution::NONE,
            loss: Probability::NEVER,
            duplicate: Probability::NEVER,
            reorder: Probability::NEVER,
        }
    }
}

/// The geographic region of each machine, and the latencies between regions.
///
/// ```
/// use sim_core::internal::plan::RegionTopology;
/// use sim_core::internal::Simulation;
/// use sim_core::{Duration, MachineId, Time};
/// # let mut setup = sim_core::internal::example::asking(&[7]);
///
/// // Two nodes in Europe, one in America.
/// let ms = |millis| Duration::from_millis(millis).into();
/// setup.plan.network.regions = RegionTopology {
///     of: vec![Some(0), Some(0), Some(1)],
///     latency: [((0, 0), ms(1)), ((0, 1), ms(40)), ((1, 0), ms(40))].into(),
/// };
/// let mut run = Simulation::new(setup);
/// while run.process(MachineId(2)).is_none_or(|node| node.seen < 7) && run.next_event() {}
/// assert_eq!(run.now(), Time::ZERO + Duration::from_millis(10 + 40));
/// ```
#[derive(Clone, Default, Debug)]
pub struct RegionTopology {
    /// The region of each machine. Machines past the end of the vector have no region.
    pub of: Vec<Option<u16>>,
    /// The latency between each pair of regions. Pairing a region with itself gives the latency within that region.
    pub latency: BTreeMap<(u16, u16), DelayDistribution>,
}
