//! Exports a whole run as JSON Lines: all events, then all messages, then all operations. See
//! `docs/reference/exports.md`.

use std::io;

use serde::Serialize;
use serde_json::{Value as Json, json};
use sim_run::trace::run_trace::{DeliveryStatus, Effect, EventId, EventKind, RunTrace};

use super::exact;

/// An event in an exported trace.
#[derive(Serialize)]
struct EventRecord<'a> {
    #[serde(rename = "type")]
    kind: &'static str,
    id: usize,
    number: u64,
    time_ns: Json,
    place: Option<String>,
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
    from: String,
    id: usize,
    is_copy: bool,
    kind: &'static str,
    latency_ns: Option<Json>,
    lie: Option<&'a str>,
    request: Option<String>,
    sent: usize,
    text: &'a str,
    to: String,
    r#type: &'static str,
}

pub(super) fn write(run: &RunTrace, out: &mut dyn io::Write) -> io::Result<()> {
    (0..run.events.len()).try_for_each(|id| line(&event(run, EventId(id)), out))?;
    (0..run.messages.len()).try_for_each(|id| line(&message(run, id), out))?;
    (0..run.operations.len()).try_for_each(|id| line(&operation(run, id), out))
}

fn line(object: &impl Serialize, out: &mut dyn io::Write) -> io::Result<()> {
    // The serializer writes a few bytes at a time, which is slow through a trait object.
    let mut line = Vec::with_capacity(512);
    serde_json::to_writer(&mut line, object)?;
    line.push(b'\n');
    out.write_all(&line)
}

fn event(run: &RunTrace, id: EventId) -> EventRecord<'_> {
    let event = run.event(id);
    let changed = event.changed.iter();
    EventRecord {
        kind: "event",
        id: id.0,
        number: event.number,
        time_ns: exact(event.time.as_nanos()),
        place: event.place.map(|place| run.name(place)),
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

fn message(run: &RunTrace, id: usize) -> MessageRecord<'_> {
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
        from: run.name(message.from),
        id,
        is_copy: message.is_copy,
        kind: message.kind,
        latency_ns: message.latency.map(|latency| exact(latency.as_nanos())),
        lie: message.lie.as_deref(),
        request: message.request.map(|request| request.to_string()),
        sent: message.sent.0,
        text: &message.text,
        to: run.name(message.to),
        r#type: "message",
    }
}

fn operation(run: &RunTrace, id: usize) -> Json {
    let operation = &run.operations[id];
    json!({
        "type": "operation",
        "id": operation.id.to_string(),
        "asked": operation.request,
        "told": operation.reply,
        "is_ok": operation.is_ok,
        "is_blamed": operation.is_blamed,
        "invoked": operation.invoked.0,
        "completed": operation.completed.map(|event| event.0),
    })
}
