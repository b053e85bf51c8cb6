//! Strategies that search for a flaw with random faults, without using any knowledge of the flaw.

/// A generic strategy for finding flaws.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Strategy {
    /// The unmodified swarm scenario.
    Swarm,
    /// The swarm scenario with random message priorities added.
    Priorities,
}

impl Strategy {
    /// All strategies, in the order of their table columns.
    pub const ALL: [Self; 2] = [Self::Swarm, Self::Priorities];

    /// The name in tables.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Swarm => "swarm",
            Self::Priorities => "priorities",
        }
    }

    /// The override that this strategy applies to the swarm scenario.
    pub(super) const fn overrides(self) -> Option<&'static str> {
        match self {
            Self::Swarm => None,
            Self::Priorities => Some(PRIORITIES),
        }
    }
}

/// A message of the lowest priority takes long enough for two elections.
const PRIORITIES: &str = "swarm.priorities={ latency: 1ms..400ms, changes: 3 }";
