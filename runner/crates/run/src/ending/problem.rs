//! Describes what did not work in an ending.

use sim_core::client::ErrorReply;
use sim_core::history::{Outcome, Value};
use sim_core::report::{Evidence, FailureKind};
use sim_core::subject::DataEffect;
use sim_core::{Duration, Time};
use sim_text::durations::length;
use sim_text::paths::visible;
use sim_text::words::{clipped, many};

use super::Ending;
use super::prober::{Miss, Route};
use crate::findings::symptom::Symptom;

/// The number of characters of a request or a reply that a message quotes.
const QUOTED: usize = 120;

/// The first thing that did not work in one attempt.
#[derive(Clone)]
pub(crate) enum Problem {
    Symptom(Symptom),
    Loss(Evidence),
}

impl From<Symptom> for Problem {
    fn from(symptom: Symptom) -> Self {
        Self::Symptom(symptom)
    }
}

impl Ending<'_> {
    fn quote(&self, value: &dyn std::fmt::Debug) -> String {
        clipped(&self.scenario.names().format(format_args!("{value:?}")), QUOTED)
    }

    /// Describes an operation and its outcome.
    fn describe(&self, index: usize) -> String {
        let operation = self.prober.run.operation(index);
        let accesses = self.prober.run.data_accesses(index);
        let outcome = match (&operation.outcome, operation.error) {
            _ if operation.is_success()
                && matches!(&accesses[..], [only] if only.effect == DataEffect::Reads(Some(Value::Nil))) =>
            {
                "found nothing".to_owned()
            }
            (Outcome::Ok(result), _) => format!("returned {}", self.quote(result)),
            (_, Some(ErrorReply::Failed(error) | ErrorReply::Unreachable(error))) => {
                format!("failed with \"{}\"", visible(&clipped(error, QUOTED)))
            }
            _ => "got no result".to_owned(),
        };
        format!("{} `{}` {outcome}", operation.id, self.quote(operation.request))
    }

    pub(crate) fn failed_request(&self, miss: &Miss, route: Route) -> Symptom {
        let id = miss.operation.map(|it| self.prober.run.operation(it).id);
        Symptom::Request { id, description: self.describe_miss(miss, route) }
    }

    pub(crate) fn describe_miss(&self, miss: &Miss, route: Route) -> String {
        let request = match route {
            Route::LosingReply => "a request whose first reply was lost",
            Route::WorkloadClient => "a request from the workload's own clients",
            Route::Pinned(node) | Route::PinnedRequest(node) | Route::PinnedSuccess(node) => {
                &format!("a request to {}", self.scenario.names().node(node))
            }
            Route::AnyNode => "a request",
        };
        let last = miss.operation.map(|index| format!(": {}", self.describe(index)));
        format!(
            "{request} failed {} in {} under a light load{}",
            many(miss.attempts as u64, "time"),
            length(Duration::from_millis(miss.duration.as_millis())),
            last.unwrap_or_default()
        )
    }

    pub(crate) fn lost_write(&self, write: usize, read: usize, is_sum: bool) -> Evidence {
        let symptom = if is_sum {
            "no node's sum includes it and all earlier ones"
        } else {
            "it can no longer be read"
        };
        let (run, write) = (&*self.prober.run, self.prober.run.operation(write));
        let text = format!(
            "lost write: {} `{}` was acknowledged at {}, but {symptom}: {}",
            write.id,
            self.quote(write.request),
            length(write.ended.unwrap_or(write.invoked).time.since(Time::ZERO)),
            self.describe(read)
        );
        Evidence::anomaly(FailureKind::LOST_WRITE, text)
            .with_requests([write.id, run.operation(read).id])
    }
}
