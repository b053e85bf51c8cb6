//! The facts that every report prints: how many requests succeeded, and when and where they did not.

use serde::{Deserialize, Serialize};
use sim_core::client::ErrorReply;
use sim_core::history::Outcome;
use sim_core::internal::engine::OperationView;
use sim_core::{Duration, RequestId};

use super::outage::Outages;
use super::throughput::Throughput;
use super::usage::MachineUsage;
use crate::measures::extent::Extent;
use crate::measures::operations::OperationStats;

/// How a request ended. Every rate, latency and colour in a report derives from this.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RequestClass {
    /// It returned a result, or its condition was declined.
    Succeeded,
    /// It was refused, or its reply reports a failure.
    Failed,
    /// Its client got no reply.
    Unanswered,
}

impl RequestClass {
    /// Returns `None` if the request is still pending.
    #[inline]
    pub(crate) fn of(operation: &OperationView<'_>) -> Option<Self> {
        operation.ended?;
        Some(match (&operation.outcome, operation.error) {
            _ if operation.is_success() => Self::Succeeded,
            (_, Some(ErrorReply::Unreachable(_))) | (Outcome::Unknown, None) => Self::Unanswered,
            _ => Self::Failed,
        })
    }
}

/// The number of requests of each [class](RequestClass).
#[non_exhaustive]
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct ClassCounts {
    /// The requests that succeeded.
    pub succeeded: u64,
    /// The requests that failed.
    pub failed: u64,
    /// The requests that were not answered.
    pub unanswered: u64,
    /// The requests that had not ended with their run, and so have no class.
    pub pending: u64,
}

impl ClassCounts {
    /// Counts a request.
    #[inline]
    pub const fn add(&mut self, class: RequestClass) {
        match class {
            RequestClass::Succeeded => self.succeeded += 1,
            RequestClass::Failed => self.failed += 1,
            RequestClass::Unanswered => self.unanswered += 1,
        }
    }

    /// The number of requests that ended.
    pub const fn total(self) -> u64 {
        self.succeeded + self.failed + self.unanswered
    }

    /// Formats the share of successes, if any request ended. It is only 0% or 100% if it is exactly that.
    pub fn share(self) -> Option<String> {
        let permille = (u128::from(self.succeeded) * 1_000).checked_div(self.total().into())?;
        Some(match permille {
            0 if self.succeeded > 0 => "<0.1%".into(),
            0 | 1_000 => format!("{}%", permille / 10),
            _ => format!("{}.{}%", permille / 10, permille % 10),
        })
    }

    /// Returns the number of pending requests if they are more than 5 % of those that ended. Any run under load ends with a few.
    pub fn backlog(self) -> Option<u64> {
        Some(self.pending).filter(|pending| *pending > self.total() / 20)
    }

    pub(crate) const fn merge(&mut self, other: Self) {
        self.succeeded += other.succeeded;
        self.failed += other.failed;
        self.unanswered += other.unanswered;
        self.pending += other.pending;
    }
}

/// How long a system took to serve again after its last fault. A greater value is worse.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
#[serde(from = "StoredRecovery", into = "StoredRecovery")]
pub enum Recovery {
    /// The service resumed after this time.
    After(Duration),
    /// The service had resumed, but was still much slower than before the fault when the run ended.
    Slow {
        /// How many times as long a request took.
        factor: u64,
        /// The time from the end of the fault to the end of the run.
        length: Duration,
    },
    /// The service had not resumed when the run ended, this long after the fault.
    NotWithin(Duration),
}

impl Recovery {
    /// How long it took, or for how long it was observed if it has not ended.
    pub const fn length(self) -> Duration {
        let (Self::After(length) | Self::Slow { length, .. } | Self::NotWithin(length)) = self;
        length
    }
}

/// The form of a [`Recovery`] in shards and JSON reports.
#[derive(Serialize, Deserialize)]
struct StoredRecovery {
    length_ns: u64,
    has_ended: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    slowdown: Option<u64>,
}

impl From<Recovery> for StoredRecovery {
    fn from(recovery: Recovery) -> Self {
        Self {
            length_ns: recovery.length().as_nanos(),
            has_ended: matches!(recovery, Recovery::After(_)),
            slowdown: if let Recovery::Slow { factor, .. } = recovery {
                Some(factor)
            } else {
                None
            },
        }
    }
}

impl From<StoredRecovery> for Recovery {
    fn from(StoredRecovery { length_ns, has_ended, slowdown }: StoredRecovery) -> Self {
        let length = Duration::from_nanos(length_ns);
        match slowdown {
            _ if has_ended => Self::After(length),
            Some(factor) => Self::Slow { factor, length },
            None => Self::NotWithin(length),
        }
    }
}

/// The service that the clients of one run received.
#[non_exhaustive]
#[derive(Clone, Default, Debug)]
pub struct RunService {
    /// How its requests ended.
    pub requests: ClassCounts,
    /// The periods in which none succeeded.
    pub outages: Outages,
    /// The time until the service resumed. The rows of `faults: each` measure this, and other scenarios on request.
    pub recovery: Option<Recovery>,
    /// The requests that ended during the fault. Only the rows of `faults: each` that have a fault count them.
    pub during_fault: Option<ClassCounts>,
    /// The number of the effect after which the first fault with `when.effect` began, if it did.
    pub moment: Option<u32>,
    /// What the run has used of its Linux machines. Only the rows of `faults: each` measure this.
    pub usage: Option<MachineUsage>,
    /// The requests whose reply reports a failure, and those that were declined without a reply.
    pub exceptions: Vec<RequestId>,
    /// How long the run and its faults lasted. Only swarms of nodes within this process measure that.
    pub(crate) extent: Extent,
    /// The lengths that count as ordinary latency, if the requests are the runs of smoke tests.
    pub(crate) smoke_latencies: Option<Vec<Duration>>,
    /// The measurements of the successes. Without `exceptions`, they are those of the replies.
    pub successes: Option<Box<(OperationStats, Throughput)>>,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rounding_hides_neither_a_failure_nor_a_success() {
        let share =
            |succeeded, failed| ClassCounts { succeeded, failed, ..ClassCounts::default() }.share();
        assert_eq!(share(0, 0), None);
        let shares = [share(0, 5), share(1, 99_999), share(19, 81), share(99_999, 1), share(5, 0)];
        assert_eq!(shares.map(Option::unwrap), ["0%", "<0.1%", "19.0%", "99.9%", "100%"]);
    }
}
