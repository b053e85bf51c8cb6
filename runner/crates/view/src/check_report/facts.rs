//! Says how the system of a recorded history did, like the [facts](crate::report::facts) of a sweep.

use serde_json::{Value as Json, json};
use sim_core::Time;
use sim_histories::{RecordedHistory, RequestResult};
use sim_run::measures::outage::{Outage, OutageMeter};
use sim_run::measures::service::{ClassCounts, RequestClass};
use sim_text::durations::rough;
use sim_text::words::{grouped, many};

/// How the requests of a history ended.
pub(super) struct HistoryFacts {
    requests: ClassCounts,
    declined: u64,
    /// Its times count events, unless the history `has_times`.
    outage: Outage,
    is_outage_notable: bool,
    has_times: bool,
}

impl HistoryFacts {
    pub(super) fn of(history: &RecordedHistory) -> Self {
        let (mut requests, mut meter) = (ClassCounts::default(), OutageMeter::default());
        let (mut declined, mut latencies) = (0, Vec::new());
        for request in history.timed_requests() {
            match request.result {
                RequestResult::Succeeded => requests.add(RequestClass::Succeeded),
                RequestResult::Failed => requests.add(RequestClass::Failed),
                RequestResult::Unanswered => requests.add(RequestClass::Unanswered),
                RequestResult::Declined => {
                    declined += 1;
                    continue;
                }
                _ => requests.pending += 1,
            }
            let [sent, ended] = [request.sent, request.ended].map(Time::from_nanos);
            let is_success = request.result == RequestResult::Succeeded;
            meter.add(sent, ended, is_success);
            latencies.extend(is_success.then(|| ended.max(sent).since(sent)));
        }
        let (outage, has_times) = (meter.finish(&latencies).longest(), history.has_timestamps());
        let is_outage_notable = if has_times {
            outage.is_notable(&latencies)
        } else {
            // A count of events cannot show that a success was slow, so only a period with a failure is an outage.
            latencies.iter().all(|latency| *latency < outage.length())
        };
        Self { requests, declined, outage, is_outage_notable, has_times }
    }

    /// Returns the line for a report, unless the history is empty.
    pub(super) fn text(&self) -> Option<String> {
        let (share, total) = (self.requests.share()?, grouped(self.requests.total()));
        let mut text = format!("Requests: {share} of {total} succeeded");
        for (count, word) in [(self.declined, "declined"), (self.requests.pending, "pending")] {
            text.extend((count > 0).then(|| format!(", {} more {word}", grouped(count))));
        }
        let (start, length) = (self.outage.start().since(Time::ZERO), self.outage.length());
        let (start, length) = if self.has_times {
            (rough(start), rough(length))
        } else {
            (format!("event {}", grouped(start.as_nanos())), many(length.as_nanos(), "event"))
        };
        if self.is_outage_notable {
            text += &format!("; longest outage {length} at {start}");
        } else if self.has_times
            || self.requests.succeeded < self.requests.total() + self.requests.pending
        {
            text += &format!("; longest wait {length}");
        }
        Some(text)
    }

    pub(super) fn json(&self) -> Json {
        let mut facts = json!(self.requests);
        facts["declined"] = self.declined.into();
        let (start, length) = (self.outage.start().as_nanos(), self.outage.length().as_nanos());
        facts["longest_outage"] = match self.has_times {
            true => json!({ "start_ns": start, "length_ns": length }),
            false => json!({ "start_event": start, "events": length }),
        };
        facts
    }
}
