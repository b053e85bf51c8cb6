//! The outcome of a single run, in a form that does not depend on the protocol's types.

use serde::{Deserialize, Serialize};
use sim_core::check::Violation;
use sim_core::counters::RunCounters;
use sim_core::{Duration, Time};

use crate::coverage::Coverage;
use crate::measure::MeasuredValue;
use crate::signature::FailureGroupKey;

/// The verdict, counters and measurements of a single run.
#[derive(Clone, Debug)]
pub struct RunOutcome {
    /// The seed that determined the run's random choices.
    pub seed: u64,
    /// A hash of all events in the run, which shows whether two runs were identical.
    pub fingerprint: u64,
    /// Whether the run passed, failed or was inconclusive.
    pub verdict: Verdict,
    /// The name of the node at which a violation was detected, if it was detected at a node.
    pub culprit: Option<String>,
    /// The key that is used to group this failure with similar failures. It is only computed if the caller asked for
    /// it.
    pub signature: Option<FailureGroupKey>,
    /// The inputs that nodes handled and the role changes that occurred in the run, or `None` if coverage was not
    /// requested.
    pub coverage: Option<Coverage>,
    /// The time at which the run ended, either normally or with a violation.
    pub ended: Time,
    /// The counts of events, messages and faults in the run.
    pub counters: RunCounters,
    /// The results of the clients' operations.
    pub operations: OperationStats,
    /// The value of each quantity that the scenario measures.
    pub readings: Vec<MeasuredValue>,
    /// Whether each decision in the scenario's schedule was applied.
    pub taken: Vec<bool>,
    /// The properties that were checked completely and found to hold.
    pub judged: Vec<&'static str>,
}

/// The former name of [`RunOutcome`], kept for backward compatibility.
#[doc(hidden)]
pub use self::RunOutcome as Outcome;

/// How a run ended.
#[derive(Clone, Debug)]
pub enum Verdict {
    /// All checked properties held.
    Passed,
    /// A property is violated.
    Violated(Violation),
    /// A property could not be decided, for example because its checker ran out of budget.
    Inconclusive {
        /// The undecided property.
        property: &'static str,
        /// Why the property could not be decided.
        why: String,
    },
}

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

/// The former name of [`OperationStats`], kept for backward compatibility.
#[doc(hidden)]
pub use self::OperationStats as Operations;

impl OperationStats {
    /// Returns the total number of operations, whether they were answered, were refused or have an unknown outcome.
    #[doc(hidden)]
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

/// The former name of [`AvailabilitySamples`], kept for backward compatibility.
#[doc(hidden)]
pub use self::AvailabilitySamples as Served;
