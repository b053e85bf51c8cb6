//! Thin wrappers that keep the APIs of earlier releases working.

use sim_core::history::DataFlow;

use crate::verified::ObservationCounter;
use crate::{Model, RecordedHistory, RequestResult};

/// What one call achieved.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct CallActivity<'a> {
    /// The name of the function, or `txn` for a transaction.
    pub function: &'a str,
    /// Whether the system answered. A refused compare-and-set, an empty queue and a missing key are answers.
    pub is_answered: bool,
    /// The error that the file gives for the call.
    pub error: Option<String>,
    /// What the call wrote and read.
    pub flow: DataFlow,
}

impl RecordedHistory {
    /// Describes each call, in order of invocation. See [`verified`](Self::verified) for the totals.
    pub fn activity(&self, model: Model) -> impl Iterator<Item = CallActivity<'_>> {
        let mut counter = ObservationCounter::new(self, model);
        self.requests().map(move |call| CallActivity {
            function: self.function(call),
            is_answered: matches!(
                self.result_of(call),
                RequestResult::Succeeded | RequestResult::Declined
            ),
            error: self.error_of(call),
            flow: counter.add(call),
        })
    }
}
