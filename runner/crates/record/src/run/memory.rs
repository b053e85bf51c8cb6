//! Measures the memory use of the current process. The measurement is only used to limit searches, and is never written
//! to result files.

/// The resident memory of the process in bytes, or 0 if the system does not report it.
pub fn used() -> usize {
    memory_stats::memory_stats().map_or(0, |stats| stats.physical_mem)
}
