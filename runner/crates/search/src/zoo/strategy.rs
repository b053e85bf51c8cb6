//! Ways to search for a flaw without knowing it: with random faults.

/// A way to search for any flaw.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Strategy {
    /// The swarm as it is.
    Swarm,
    /// The swarm, in which a seed may also draw priorities of messages.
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

    /// The change of the swarm's scenario.
    pub(super) const fn overrides(self) -> Option<&'static str> {
        match self {
            Self::Swarm => None,
            Self::Priorities => Some(PRIORITIES),
        }
    }
}

/// A message of the lowest priority takes long enough for two elections.
const PRIORITIES: &str = "swarm.priorities={ latency: 1ms..400ms, changes: 3 }";
