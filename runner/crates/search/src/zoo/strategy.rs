//! Strategies for finding a bug by injecting random faults. They need no knowledge of the bug.

/// A generic strategy for finding bugs.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum SearchStrategy {
    /// Runs the protocol's random-fault scenario as it is.
    Swarm,
    /// Like `Swarm`, but also gives each node a random priority that determines the latency of its messages. The
    /// priorities change a few times during a run.
    Priorities,
}

impl SearchStrategy {
    /// All strategies, in the order in which they appear as columns in result tables.
    pub const ALL: [Self; 2] = [Self::Swarm, Self::Priorities];

    /// The strategy's name, as shown in result tables.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Swarm => "swarm",
            Self::Priorities => "priorities",
        }
    }

    /// The `--set` override that this strategy applies to the scenario, if any.
    pub(super) const fn overrides(self) -> Option<&'static str> {
        match self {
            Self::Swarm => None,
            Self::Priorities => Some(PRIORITIES),
        }
    }
}

/// The `--set` override that enables random message priorities. A message with the lowest priority is delayed long
/// enough for two leader elections to take place.
const PRIORITIES: &str = "swarm.priorities={ latency: 1ms..400ms, changes: 3 }";
