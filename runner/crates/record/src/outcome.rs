//! The outcome of one seed, without the protocol's types.

use serde::{Deserialize, Serialize};
use sim_core::check::Violation;
use sim_core::counters::Counters;
use sim_core::{Duration, Time};

use crate::coverage::Coverage;
use crate::measure::Reading;
use crate::signature::Signature;

/// The outcome of one seed.
#[derive(Clone, Debug)]
pub struct Outcome {
    /// The seed.
    pub seed: u64,
    /// The hash over all events.
    pub fingerprint: u64,
    /// How it ended.
    pub verdict: Verdict,
    /// The node whose step violated a property, if a step did.
    pub culprit: Option<String>,
    /// The signature of the violation, if there is one and it was requested.
    pub signature: Option<Signature>,
    /// The coverage of the run, if it was requested.
    pub coverage: Option<Coverage>,
    /// When it ended: the end of the run, or the time of a violation.
    pub ended: Time,
    /// The counters of the run.
    pub counters: Counters,
    /// The results of the clients' operations.
    pub operations: Operations,
    /// The readings of the quantities that the scenario measures.
    pub readings: Vec<Reading>,
    /// For each decision of the scenario's schedule, whether the run took it.
    pub taken: Vec<bool>,
    /// The properties that were judged until the end of the run, and hold.
    pub judged: Vec<&'static str>,
}

/// How a run ended.
#[derive(Clone, Debug)]
pub enum Verdict {
    /// All judged properties hold.
    Passed,
    /// A property is violated.
    Violated(Violation),
    /// A checker ran out of its budget.
    Inconclusive {
        /// The property that it checks.
        property: &'static str,
        /// The reason.
        why: String,
    },
}

/// The results of clients' operations.
#[derive(Clone, Default, Debug)]
pub struct Operations {
    /// The latency of each answered operation.
    pub latencies: Vec<Duration>,
    /// Operations that certainly had no effect.
    pub refused: u64,
    /// Operations that may have taken effect or not, including those that were open at the end.
    pub unknown: u64,
    /// The availability of the service.
    pub served: Served,
}

impl Operations {
    /// The number of operations.
    #[doc(hidden)]
    pub const fn count(&self) -> u64 {
        self.latencies.len() as u64 + self.refused + self.unknown
    }
}

/// Availability: tenths of a second from the first request to the last.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Served {
    /// The number of tenths.
    pub of: u64,
    /// The number of tenths in which a request was answered.
    pub tenths: u64,
}
