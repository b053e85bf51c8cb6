//! Limits on the number of nodes that faults affect at once.

/// A limit on the number of nodes that are affected at the same time.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum AffectedNodeLimit {
    /// At most one node is affected at a time.
    One,
    /// Fewer than half of the nodes.
    Minority,
    /// There is no limit, so all nodes can be affected at once.
    Any,
}

impl AffectedNodeLimit {
    /// All variants, paired with the names used for them in scenario files.
    pub const ALL: [(&'static str, Self); 3] =
        [("one", Self::One), ("minority", Self::Minority), ("any", Self::Any)];

    /// Returns how many nodes of a cluster of this size may be affected.
    #[must_use]
    pub const fn of(self, nodes: u32) -> usize {
        match self {
            Self::One => 1,
            Self::Minority => (nodes as usize - 1) / 2,
            Self::Any => nodes as usize,
        }
    }
}

/// A limit on the number of nodes that are down or still recovering. A crash or kill that would exceed it is skipped.
#[non_exhaustive]
#[derive(Clone, Debug)]
pub struct CrashLimit {
    /// How many nodes may be down at once.
    pub at_most: AffectedNodeLimit,
    /// The roles in which a running node counts as down.
    pub roles: Vec<&'static str>,
    /// Whether an operator's action that stops a server is treated like a crash, which is the default.
    pub includes_actions: bool,
}

impl CrashLimit {
    /// Creates a limit under which nodes in these `roles` count as down.
    #[must_use]
    pub const fn new(at_most: AffectedNodeLimit, roles: Vec<&'static str>) -> Self {
        Self { at_most, roles, includes_actions: true }
    }
}
