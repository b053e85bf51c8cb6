//! A compact event log that is saved with a failure and compared with later replays.
//!
//! Each entry holds an event's time, its participants and the kinds of its effects. None of these depends on the
//! build's random number generator or hash function. Message contents are not recorded, so a replay only detects a
//! change in a message if it affects later events.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use serde::{Deserialize, Serialize};
use sim_core::client::NodeResponse;
use sim_core::history::Outcome as OperationOutcome;
use sim_core::internal::events::{
    Effect, Event as EngineEvent, Input, Message, NonDeliveryReason, Observer,
};
use sim_core::internal::plan::Endpoint;
use sim_core::protocol::{Destination, SyncOutcome};
use sim_core::{Duration, MachineId, NodeId, Time};
use sim_text::names::{self, NodeNames};

use super::decision_log::DecisionLog;

/// A compact log of a run's events.
#[derive(Clone, PartialEq, Eq, Default, Debug, Serialize, Deserialize)]
pub struct CompactEventLog {
    /// The unique event descriptions. Each entry in `events` refers to a description by its index in this list.
    labels: Vec<String>,
    /// The encoded events, with 100 events per string. An event is written as the number of nanoseconds since the
    /// previous event, a colon and an index into `labels`, for example `1500000:3`.
    events: Vec<String>,
}

/// An entry in the event log.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct EventLogEntry {
    /// The simulated time of the event.
    pub time: Time,
    /// A description of the event's participants, input and effects. Saved failures contain these labels, so their
    /// wording must not change.
    pub label: String,
}

impl CompactEventLog {
    /// Encodes a list of events.
    pub(crate) fn of(events: &[EventLogEntry]) -> Self {
        let mut trail = Self::default();
        let mut numbers = BTreeMap::new();
        let mut last = Time::ZERO;
        for (place, event) in events.iter().enumerate() {
            let number = *numbers.entry(event.label.as_str()).or_insert_with(|| {
                trail.labels.push(event.label.clone());
                trail.labels.len() - 1
            });
            if place % EVENTS_PER_LINE == 0 {
                trail.events.push(String::new());
            }
            let line = trail.events.last_mut().expect("an event was just pushed");
            if !line.is_empty() {
                line.push(' ');
            }
            line.push_str(&format!("{}:{number}", event.time.since(last).as_nanos()));
            last = event.time;
        }
        trail
    }

    /// Decodes the events.
    ///
    /// # Errors
    ///
    /// Fails if an entry of the log is malformed.
    pub(crate) fn read(&self) -> Result<Vec<EventLogEntry>, String> {
        let mut time = Time::ZERO;
        let words = self.events.iter().flat_map(|line| line.split_ascii_whitespace());
        let event = |word: &str| {
            let (since, label) = word.split_once(':')?;
            let since = since.parse().ok().map(Duration::from_nanos)?;
            time = time.saturating_add(since);
            let label = self.labels.get(label.parse::<usize>().ok()?)?.clone();
            Some(EventLogEntry { time, label })
        };
        let read: Option<Vec<EventLogEntry>> = words.clone().map(event).collect();
        read.ok_or_else(|| String::from("its `trail` has an entry that is not an event"))
    }
}

/// Records the events of a run.
pub(crate) struct EventLogRecorder {
    names: NodeNames,
    messages: &'static [&'static str],
    events: Vec<EventLogEntry>,
    /// The total number of events so far, including those beyond the recording limit.
    seen: usize,
    label: String,
    /// The log of random decisions, which must stop recording at the same time as the event log.
    tape: Option<Rc<RefCell<DecisionLog>>>,
}

/// The maximum number of events to record. This limits the saved file to about two megabytes.
const MAX_EVENTS: usize = 100_000;

impl EventLogRecorder {
    pub(crate) fn new(names: &NodeNames, messages: &'static [&'static str]) -> Self {
        let (events, label) = (Vec::new(), String::new());
        Self { names: names.clone(), messages, events, seen: 0, label, tape: None }
    }

    /// Attaches the run's decision log, so that it stops recording at the same point as this event log.
    pub(crate) fn with(self, tape: Rc<RefCell<DecisionLog>>) -> Self {
        Self { tape: Some(tape), ..self }
    }

    /// The recorded events.
    pub(crate) fn events(&self) -> &[EventLogEntry] {
        &self.events
    }

    /// Whether every event was recorded.
    pub(crate) const fn is_complete(&self) -> bool {
        self.seen == self.events.len()
    }

    /// Appends an input, such as a received message, to the description of the current event.
    fn cause(&mut self, text: &str) {
        if !self.label.is_empty() {
            self.label.push_str("; ");
        }
        self.label.push_str(text);
    }

    /// Appends an effect to the description of the current event.
    fn effect(&mut self, text: &str) {
        self.label.push_str(", ");
        self.label.push_str(text);
    }

    fn node(&self, machine: MachineId) -> String {
        self.names.node(NodeId(machine.0))
    }

    fn end(&self, end: Endpoint) -> String {
        match end {
            Endpoint::Machine(machine) => self.node(machine),
            Endpoint::Client(client) => client.to_string(),
        }
    }

    fn kind(&self, message: &Message<'_>) -> &'static str {
        names::message(self.messages, message.kind)
    }

    fn input(&self, input: &Input<'_>) -> String {
        match input {
            Input::Start { found: None } => "start".into(),
            Input::Start { found: Some(_) } => "restart".into(),
            Input::Message { from, message } => {
                format!("<- {} {}", self.node(*from), self.kind(message))
            }
            Input::Timer { timer } => format!("timer {timer:?}"),
            Input::Request { id, .. } => format!("<= {} request", id.client),
            Input::Disk { done: SyncOutcome::Synced(_) } => "synced".into(),
            Input::Disk { done: SyncOutcome::Failed(_) } => "sync failed".into(),
            _ => unreachable!("a handler has no other input"),
        }
    }

    /// Formats an effect for use in an event's label. Returns `None` for coverage points, so that adding a coverage
    /// point does not invalidate existing recordings.
    fn describe_effect(&self, effect: &Effect<'_>) -> Option<String> {
        Some(match effect {
            Effect::Send { to, message } => {
                let to = match to {
                    Destination::One(node) => self.names.node(*node),
                    Destination::Many(nodes) => {
                        nodes.iter().map(|node| self.names.node(node)).collect::<Vec<_>>().join(",")
                    }
                    Destination::Others => "*".into(),
                };
                format!("-> {to} {}", self.kind(message))
            }
            Effect::SetTimer { timer, .. } => format!("set {timer:?}"),
            Effect::CancelTimer { timer } => format!("cancel {timer:?}"),
            Effect::Write { .. } => "write".into(),
            Effect::Checkpoint { .. } => "checkpoint".into(),
            Effect::Sync { .. } => "sync".into(),
            Effect::Flush => "flush".into(),
            Effect::Reply { request, .. } => format!("=> {} reply", request.client),
            Effect::Redirect { request, .. } => format!("=> {} redirect", request.client),
            Effect::Halt => "halt".into(),
            // Ignore newer effect types, so that labels still match recordings made before those types existed.
            _ => return None,
        })
    }
}

impl Observer for EventLogRecorder {
    fn happened(&mut self, _: Time, what: &EngineEvent<'_>) {
        if self.seen >= MAX_EVENTS {
            return;
        }
        match what {
            EngineEvent::Input { machine, input, .. } => {
                let text = format!("{} {}", self.node(*machine), self.input(input));
                self.cause(&text);
            }
            EngineEvent::Effect { effect, .. } => {
                if let Some(text) = self.describe_effect(effect) {
                    self.effect(&text);
                }
            }
            EngineEvent::Durable { machine } => {
                self.cause(&format!("{} durable", self.node(*machine)))
            }
            EngineEvent::Undelivered { to, from, why } => {
                let why = match why {
                    NonDeliveryReason::Cut => "cut",
                    NonDeliveryReason::Down => "down",
                    NonDeliveryReason::Held => "held",
                    NonDeliveryReason::PutOff { .. } => "put off",
                };
                self.cause(&format!("{} -> {} {why}", self.end(*from), self.end(*to)));
            }
            EngineEvent::FaultBegins { fault } => {
                self.cause(&format!("{} begins", fault.kind.name()));
            }
            EngineEvent::FaultEnds { fault } => {
                self.cause(&format!("{} ends", fault.kind.name()));
            }
            EngineEvent::Crashed { machine, cut } => {
                let cut = cut.map(|(done, of)| format!(" after {done} of {of}"));
                let text = format!("{} crashes{}", self.node(*machine), cut.unwrap_or_default());
                self.cause(&text);
            }
            EngineEvent::Invoked { id, .. } => self.cause(&format!("{} asks", id.client)),
            EngineEvent::RequestSent { id, to, .. } => {
                let to = self.names.node(*to);
                if self.label.is_empty() {
                    self.cause(&format!("{} asks again", id.client));
                }
                self.effect(&format!("=> {to}"));
            }
            EngineEvent::Answered { client, from, answer, .. } => {
                let answer = match answer {
                    NodeResponse::Reply(_) => "reply",
                    NodeResponse::Redirect(_) => "redirect",
                };
                self.cause(&format!("{client} <= {} {answer}", self.names.node(*from)));
            }
            EngineEvent::Completed { id, outcome, .. } => {
                let outcome = match outcome {
                    OperationOutcome::Ok(_) => "ok",
                    OperationOutcome::Refused => "refused",
                    OperationOutcome::Unknown => "unknown",
                };
                if self.label.is_empty() {
                    self.cause(&format!("{} gives up", id.client));
                }
                self.effect(outcome);
            }
            _ => {}
        }
    }

    fn event_over(&mut self, _: u64, time: Time, _: u64) {
        self.seen += 1;
        if self.seen > MAX_EVENTS {
            return;
        }
        let label = match std::mem::take(&mut self.label) {
            label if label.is_empty() => String::from("something waits, or changes nothing"),
            label => label,
        };
        self.events.push(EventLogEntry { time, label });
        if let Some(tape) = self.tape.as_ref().filter(|_| self.seen == MAX_EVENTS) {
            tape.borrow_mut().stop_recording();
        }
    }
}

/// The number of events per line in the encoded log.
const EVENTS_PER_LINE: usize = 100;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_event_log_round_trips() {
        let event = |nanos, label: &str| EventLogEntry {
            time: Time::from_nanos(nanos),
            label: label.into(),
        };
        let events = [event(0, "A start"), event(5, "B start"), event(5, "A start")];
        let trail = CompactEventLog::of(&events);
        assert_eq!(trail.labels, ["A start", "B start"]);
        assert_eq!(trail.events, ["0:0 5:1 0:0"]);
        assert_eq!(trail.read().as_deref(), Ok(&events[..]));
        let longer = vec![event(7, "A start"); 201];
        assert_eq!(CompactEventLog::of(&longer).events.len(), 3);
        assert_eq!(CompactEventLog::of(&longer).read(), Ok(longer));
        for wrong in ["5", "5:2", "x:0"] {
            let trail = CompactEventLog { events: vec![wrong.into()], ..trail.clone() };
            assert!(trail.read().is_err(), "{wrong}");
        }
    }
}
