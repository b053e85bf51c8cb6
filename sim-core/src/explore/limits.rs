//! The limits at which a search gives up.

/// Limits on the depth and memory use of a search. The search stops early if it reaches either limit.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct SearchLimits {
    /// The maximum number of steps on a path, including the steps that start the nodes.
    pub depth: u32,
    /// The maximum memory to use for states, in bytes.
    pub memory: u64,
}

impl Default for SearchLimits {
    /// Unlimited depth and 4 GiB of memory.
    fn default() -> Self {
        Self { depth: u32::MAX, memory: 4 << 30 }
    }
}
