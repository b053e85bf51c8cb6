//! Summarises single events for display in an explanation.

use serde::Serialize;
use sim_core::{Duration, Time};
use sim_run::trace::run_trace::{EventId, EventKind, RunTrace};

use crate::explain::StepText;

/// A summary of one event, for display in an explanation.
#[derive(Clone, Debug, Serialize)]
pub struct EventSummary {
    /// The index of the event in the recorded run.
    pub event: usize,
    pub(crate) time_ns: u64,
    /// The node or client at which the event happened.
    pub who: String,
    /// A one-line description of the event.
    pub what: StepText,
    /// The node's new role, if the event changed it.
    pub becomes: Option<&'static str>,
    /// If the event is the arrival of a message, the time since that message was sent, in nanoseconds.
    pub travelled_ns: Option<u64>,
    /// The messages sent in this event that never arrived. Only filled in when explaining a missing reply.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub undelivered: Vec<StepText>,
    /// If the event begins a fault that has an end, the time of that end.
    #[serde(skip)]
    pub lasts_until: Option<Time>,
    /// Whether the event ends a fault at the time that its beginning states.
    #[serde(skip)]
    pub is_planned_end: bool,
}

impl EventSummary {
    pub(super) fn of(run: &RunTrace, id: EventId) -> Self {
        let event = run.event(id);
        Self {
            event: id.0,
            time_ns: event.time.as_nanos(),
            who: run.whose(id),
            what: StepText::input(run, id),
            becomes: run.becomes(id),
            travelled_ns: travelled(run, id).map(Duration::as_nanos),
            undelivered: Vec::new(),
            is_planned_end: matches!(&event.what, EventKind::FaultEnds { fault, .. } if fault.until == Some(event.time)),
            lasts_until: match &event.what {
                EventKind::FaultBegins { fault, .. } => fault.until,
                _ => None,
            },
        }
    }

    /// Summarises an event, and also lists any messages that were sent during the event and never delivered.
    pub(super) fn with_undelivered(run: &RunTrace, id: EventId) -> Self {
        let messages = run.undelivered(id).into_iter();
        let undelivered = messages.map(|(message, to)| StepText::sent(run, message, &to)).collect();
        Self { undelivered, ..Self::of(run, id) }
    }

    /// The time of the event.
    pub const fn time(&self) -> Time {
        Time::from_nanos(self.time_ns)
    }
}

/// Returns the latency of the message that arrived in an event.
fn travelled(run: &RunTrace, id: EventId) -> Option<Duration> {
    let EventKind::Received(message) = run.event(id).what else { return None };
    let sent = run.event(run.message(message).sent);
    Some(run.event(id).time.since(sent.time))
}
