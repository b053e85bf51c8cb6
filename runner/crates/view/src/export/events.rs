//! Exports a whole run as JSON Lines: all events, then all messages, then all operations. See
//! `docs/reference/exports.md`.

use std::borrow::Cow;
use std::io::{self, Write as _};

use serde::Serialize;
use serde_json::Value as Json;
use sim_core::internal::plan::Endpoint;
use sim_run::trace::run_trace::{DeliveryStatus, Effect, EventId, EventKind, Operation, RunTrace};

use super::{Buffered, exact};

/// An event in an exported trace.
#[derive(Serialize)]
struct EventRecord<'a> {
    #[serde(rename = "type")]
    kind: &'static str,
    id: usize,
    number: u64,
    time_ns: Json,
    place: Option<Cow<'a, str>>,
    what: &'static str,
    text: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    message: Option<usize>,
    cause: Option<usize>,
    before: Option<usize>,
    role: &'a str,
    effects: Vec<EffectRecord<'a>>,
    changed: Vec<ChangeRecord<'a>>,
}

/// An effect of an event. It has only the fields that its kind uses.
#[derive(Default, Serialize)]
struct EffectRecord<'a> {
    #[serde(skip_serializing_if = "Option::is_none")]
    delay: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    message: Option<usize>,
    #[serde(skip_serializing_if = "Option::is_none")]
    operation: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    point: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    record: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    role: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    text: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    timer: Option<&'a str>,
    what: &'static str,
}

/// A change to a field of a node's state.
#[derive(Serialize)]
struct ChangeRecord<'a> {
    is: Option<&'a str>,
    path: &'a str,
}

/// A message to one receiver.
#[derive(Serialize)]
struct MessageRecord<'a> {
    end: &'static str,
    end_ns: Option<Json>,
    from: Cow<'a, str>,
    id: usize,
    is_copy: bool,
    kind: &'static str,
    latency_ns: Option<Json>,
    lie: Option<&'a str>,
    request: Option<String>,
    sent: usize,
    text: &'a str,
    to: Cow<'a, str>,
    r#type: &'static str,
}

/// A client operation.
#[derive(Serialize)]
struct OperationRecord<'a> {
    #[serde(rename = "asked")]
    request: &'a str,
    completed: Option<usize>,
    id: String,
    invoked: usize,
    is_blamed: bool,
    is_ok: bool,
    #[serde(rename = "told")]
    reply: Option<&'a str>,
    r#type: &'static str,
}

pub(super) fn write(run: &RunTrace, out: &mut Buffered<'_>) -> io::Result<()> {
    let names = PlaceNames::of(run);
    (0..run.events.len()).try_for_each(|id| line(&event(&names, EventId(id)), out))?;
    (0..run.messages.len()).try_for_each(|id| line(&message(&names, id), out))?;
    run.operations.iter().try_for_each(|it| line(&operation(it), out))
}

fn line(object: &impl Serialize, out: &mut Buffered<'_>) -> io::Result<()> {
    serde_json::to_writer(&mut *out, object)?;
    out.write_all(b"\n")
}

/// The names of a run's nodes and clients, which would otherwise be formatted for each line.
struct PlaceNames<'a> {
    run: &'a RunTrace,
    names: Vec<String>,
}

impl<'a> PlaceNames<'a> {
    fn of(run: &'a RunTrace) -> Self {
        Self { run, names: run.places.iter().map(|place| run.name(*place)).collect() }
    }

    fn get(&self, place: Endpoint) -> Cow<'_, str> {
        let index = self.run.index(place);
        index.map_or_else(|| self.run.name(place).into(), |index| self.names[index].as_str().into())
    }
}

fn event<'a>(names: &'a PlaceNames<'_>, id: EventId) -> EventRecord<'a> {
    let run = names.run;
    let event = run.event(id);
    let changed = event.changed.iter();
    EventRecord {
        kind: "event",
        id: id.0,
        number: event.number,
        time_ns: exact(event.time.as_nanos()),
        place: event.place.map(|place| names.get(place)),
        what: word(&event.what),
        text: run.headline(id),
        message: match event.what {
            EventKind::Received(message) => Some(message.0),
            _ => None,
        },
        cause: event.cause.map(|cause| cause.0),
        before: event.before.map(|before| before.0),
        role: event.role,
        effects: event.effects.iter().map(effect).collect(),
        changed: changed
            .map(|part| ChangeRecord { is: part.is.as_deref(), path: &part.path })
            .collect(),
    }
}

/// Returns the name used for this kind of event in the JSON output.
const fn word(what: &EventKind) -> &'static str {
    match what {
        EventKind::Start { .. } => "start",
        EventKind::Received(_) => "received",
        EventKind::Timer(_) => "timer",
        EventKind::Disk { .. } => "synced",
        EventKind::Durable => "durable",
        EventKind::Crash { .. } => "crash",
        EventKind::FaultBegins { .. } => "fault_begins",
        EventKind::FaultEnds { .. } => "fault_ends",
        EventKind::Invoked(_) => "invoked",
        EventKind::Waited => "waited",
        EventKind::Violation { .. } => "violation",
    }
}

fn effect(effect: &Effect) -> EffectRecord<'_> {
    let of = |what| EffectRecord { what, ..EffectRecord::default() };
    let with_text = |what, text| EffectRecord { text: Some(text), ..of(what) };
    match effect {
        Effect::Sent(message) => EffectRecord { message: Some(message.0), ..of("sent") },
        Effect::SetTimer { timer, delay } => {
            EffectRecord { timer: Some(timer), delay: Some(delay), ..of("set_timer") }
        }
        Effect::CancelTimer { timer } => EffectRecord { timer: Some(timer), ..of("cancel_timer") },
        Effect::Write { record } => EffectRecord { record: Some(record), ..of("write") },
        Effect::Checkpoint { text } => with_text("checkpoint", text.as_str()),
        Effect::Sync { text } => with_text("sync", text),
        Effect::Loses { text } => with_text("loses", text),
        Effect::Flush => of("flush"),
        Effect::Reached(point) => EffectRecord { point: Some(point), ..of("reached") },
        Effect::Becomes(role) => EffectRecord { role: Some(role), ..of("becomes") },
        Effect::Completed(id) => {
            EffectRecord { operation: Some(id.to_string()), ..of("completed") }
        }
        Effect::Note(note) => with_text("note", note),
        Effect::Deviates(said) => with_text("lies", said),
    }
}

fn message<'a>(names: &'a PlaceNames<'_>, id: usize) -> MessageRecord<'a> {
    let run = names.run;
    let message = &run.messages[id];
    let (end, at) = match message.end {
        DeliveryStatus::Received(event) => ("received", Some(run.event(event).time)),
        DeliveryStatus::Lost => ("lost", None),
        DeliveryStatus::Cut(at) => ("cut", at),
        DeliveryStatus::Down(at) => ("down", Some(at)),
        DeliveryStatus::Forgotten(at) => ("forgotten", Some(at)),
        DeliveryStatus::Held(at) => ("held", Some(at)),
        DeliveryStatus::UnderWay => ("under_way", None),
    };
    MessageRecord {
        end,
        end_ns: at.map(|at| exact(at.as_nanos())),
        from: names.get(message.from),
        id,
        is_copy: message.is_copy,
        kind: message.kind,
        latency_ns: message.latency.map(|latency| exact(latency.as_nanos())),
        lie: message.lie.as_deref(),
        request: message.request.map(|request| request.to_string()),
        sent: message.sent.0,
        text: &message.text,
        to: names.get(message.to),
        r#type: "message",
    }
}

fn operation(operation: &Operation) -> OperationRecord<'_> {
    OperationRecord {
        request: &operation.request,
        completed: operation.completed.map(|event| event.0),
        id: operation.id.to_string(),
        invoked: operation.invoked.0,
        is_blamed: operation.is_blamed,
        is_ok: operation.is_ok,
        reply: operation.reply.as_deref(),
        r#type: "operation",
    }
}
