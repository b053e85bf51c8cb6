//! An event of a run, as an explanation shows it.

use serde::Serialize;
use sim_core::{Duration, Time};

use sim_record::chronicle::{Chronicle, EventId, What};

/// An event of the run.
#[derive(Clone, Debug, Serialize)]
pub struct Link {
    /// Its index in the chronicle.
    pub(crate) event: usize,
    pub(crate) time_ns: u64,
    /// The node or client at which the event happened.
    pub who: String,
    /// A one-line description of the event.
    pub what: String,
    /// The role that its node took in it.
    pub becomes: Option<&'static str>,
    /// How long the message took that arrived in it.
    pub travelled_ns: Option<u64>,
    /// Its messages that did not arrive, where a missing answer is explained.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub undelivered: Vec<String>,
}

impl Link {
    pub(super) fn of(run: &Chronicle, id: EventId) -> Self {
        let event = run.event(id);
        Self {
            event: id.0,
            time_ns: event.time.as_nanos(),
            who: run.whose(id),
            what: run.headline(id),
            becomes: run.becomes(id),
            travelled_ns: travelled(run, id).map(Duration::as_nanos),
            undelivered: Vec::new(),
        }
    }

    /// The same with the messages that did not arrive.
    pub(super) fn with_undelivered(run: &Chronicle, id: EventId) -> Self {
        Self { undelivered: run.undelivered(id), ..Self::of(run, id) }
    }

    /// The time of the event.
    pub const fn time(&self) -> Time {
        Time::from_nanos(self.time_ns)
    }
}

/// How long the message took that arrived in an event.
fn travelled(run: &Chronicle, id: EventId) -> Option<Duration> {
    let What::Received(message) = run.event(id).what else { return None };
    let sent = run.event(run.message(message).sent);
    Some(run.event(id).time.since(sent.time))
}
