//! The statistics of the clients' operations in one run.

use serde::{Deserialize, Serialize};
use sim_core::Duration;

/// The results of clients' operations.
#[derive(Clone, Default, Debug)]
pub struct OperationStats {
    /// The latency of each answered operation.
    pub latencies: Vec<Duration>,
    /// The number of operations that definitely had no effect.
    pub refused: u64,
    /// The number of operations that may or may not have taken effect, including those still pending at the end.
    pub unknown: u64,
    /// How much of the time with a pending request the system spent answering.
    pub served: AvailabilitySamples,
}

impl OperationStats {
    /// Returns the total number of operations, whether they were answered, were refused or have an unknown outcome.
    pub const fn count(&self) -> u64 {
        self.latencies.len() as u64 + self.refused + self.unknown
    }
}

/// Availability, measured in 100 ms intervals.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct AvailabilitySamples {
    /// The number of 100 ms intervals in which a request was pending.
    pub of: u64,
    /// The number of those intervals in which a request was answered, or was about to be without unusual delay.
    pub tenths: u64,
}
