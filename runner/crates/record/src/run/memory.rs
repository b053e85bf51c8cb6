//! The memory of this process. It bounds searches, and never reaches a results file.

/// The memory that the process has, in bytes, as far as the system tells.
pub fn used() -> usize {
    memory_stats::memory_stats().map_or(0, |stats| stats.physical_mem)
}
