//! Strategies that search for a bug with random faults, without using any knowledge of that bug.

/// A generic strategy for finding bugs.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum SearchStrategy {
    /// Runs the protocol's random-fault scenario as it is.
    Swarm,
    /// Also gives messages random priorities, which determine their latencies.
    Priorities,
}

impl SearchStrategy {
    /// All strategies, in the order of their table columns.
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

/// The override that enables random priorities. The lowest priority delays a message long enough for two leader
/// elections.
const PRIORITIES: &str = "swarm.priorities={ latency: 1ms..400ms, changes: 3 }";
