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
    effects: Vec<Json>,
    changed: Vec<Json>,
}

pub(super) fn write(run: &RunTrace, out: &mut dyn io::Write) -> io::Result<()> {
    (0..run.events.len()).try_for_each(|id| line(&event(run, EventId(id)), out))?;
    (0..run.messages.len()).try_for_each(|id| line(&message(run, id), out))?;
    (0..run.operations.len()).try_for_each(|id| line(&operation(run, id), out))
}

fn line(object: &impl Serialize, out: &mut dyn io::Write) -> io::Result<()> {
    serde_json::to_writer(&mut *out, object)?;
    out.write_all(b"\n")
}

fn event(run: &RunTrace, id: EventId) -> EventRecord<'_> {
    let event = run.event(id);
    let changed = |part: &sim_run::trace::run_trace::StateFieldChange| json!({ "path": &*part.path, "is": part.is.as_deref() });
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
        changed: event.changed.iter().map(changed).collect(),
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

fn effect(effect: &Effect) -> Json {
    match effect {
        Effect::Sent(message) => json!({ "what": "sent", "message": message.0 }),
        Effect::SetTimer { timer, delay } => {
            json!({ "what": "set_timer", "timer": &**timer, "delay": delay })
        }
        Effect::CancelTimer { timer } => json!({ "what": "cancel_timer", "timer": &**timer }),
        Effect::Write { record } => json!({ "what": "write", "record": record }),
        Effect::Checkpoint { text } => json!({ "what": "checkpoint", "text": text }),
        Effect::Sync { text } => json!({ "what": "sync", "text": text }),
        Effect::Loses { text } => json!({ "what": "loses", "text": text }),
        Effect::Flush => json!({ "what": "flush" }),
        Effect::Reached(point) => json!({ "what": "reached", "point": point }),
        Effect::Becomes(role) => json!({ "what": "becomes", "role": role }),
        Effect::Completed(id) => json!({ "what": "completed", "operation": id.to_string() }),
        Effect::Note(note) => json!({ "what": "note", "text": note }),
        Effect::Deviates(said) => json!({ "what": "lies", "text": said }),
    }
}

fn message(run: &RunTrace, id: usize) -> Json {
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
    json!({
        "type": "message",
        "id": id,
        "kind": message.kind,
        "text": &*message.text,
        "request": message.request.map(|request| request.to_string()),
        "from": run.name(message.from),
        "to": run.name(message.to),
        "sent": message.sent.0,
        "latency_ns": message.latency.map(|latency| exact(latency.as_nanos())),
        "is_copy": message.is_copy,
        "lie": message.lie.as_deref(),
        "end": end,
        "end_ns": at.map(|at| exact(at.as_nanos())),
    })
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
