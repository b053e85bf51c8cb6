//! Exports a run in the Chrome trace format, which Perfetto can open (<https://ui.perfetto.dev>). The format is
//! described in <https://docs.google.com/document/d/1CvAClvFfyA5R-PhYUmn5OOQtYMH4h6I0nSsKchNAySU>.
//!
//! Each node or client is shown as a process, with one track for its steps and another for its roles or operations. A
//! step takes no simulated time unless it waits for the disk. We still draw it up to a microsecond long, so that it is
//! visible and message arrows can attach to it.
//!
//! Perfetto sorts events by time, breaking ties by file order. It attaches an arrow to the preceding slice or marker on
//! its track, and drops overlapping slices (see `FlowTracker` and `SliceTracker` in its source). We therefore write
//! each step, then its arrows, then the markers for its undelivered messages. A step has zero length if another follows
//! at the same instant.

use std::collections::BTreeMap;
use std::io;

use serde_json::{Value as Json, json};
use sim_core::Time;
use sim_core::internal::plan::Endpoint;
use sim_run::trace::run_trace::{DeliveryStatus, Effect, EventId, EventKind, MessageId, RunTrace};

/// The track IDs within a process.
const STEPS: u32 = 1;
const ROLES: u32 = 2;
const OPERATIONS: u32 = 3;

/// The displayed length of a step.
const STEP_LENGTH_NS: u64 = 1_000;

pub(super) fn write(run: &RunTrace, out: &mut dyn io::Write) -> io::Result<()> {
    out.write_all(b"{\"displayTimeUnit\":\"ms\",\"traceEvents\":[")?;
    let mut events = EventWriter { out, comma: "\n", written: Ok(()) };
    names(run, &mut events);
    steps(run, &mut events);
    roles(run, &mut events);
    operations(run, &mut events);
    faults(run, &mut events);
    events.written?;
    out.write_all(b"\n]}\n")
}

/// Writes a JSON array of events, one per line.
struct EventWriter<'a> {
    out: &'a mut dyn io::Write,
    /// The separator to write before the next event.
    comma: &'static str,
    written: io::Result<()>,
}

impl EventWriter<'_> {
    fn push(&mut self, event: Json) {
        let comma = std::mem::replace(&mut self.comma, ",\n");
        if self.written.is_ok() {
            self.written = write!(self.out, "{comma}{event}");
        }
    }
}

/// Converts a simulated time to a JSON number of microseconds.
fn us(time: Time) -> Json {
    length_us(time.as_nanos())
}

/// Converts nanoseconds to fractional microseconds. Perfetto truncates when it converts back to nanoseconds, so the
/// result is rounded up if necessary to preserve the exact value.
#[expect(clippy::float_arithmetic, reason = "the format counts in microseconds, with fractions")]
fn length_us(nanos: u64) -> Json {
    let us = nanos as f64 / 1_000.0;
    json!(if ((us * 1_000.0) as u64) < nanos { us.next_up() } else { us })
}

/// Returns the Perfetto process ID of a node or client, or 0 for events that belong to neither.
fn process(run: &RunTrace, place: Option<Endpoint>) -> usize {
    let place = place.and_then(|place| run.index(place));
    place.map_or(0, |place| place + 1)
}

fn names(run: &RunTrace, events: &mut EventWriter<'_>) {
    let places = run.places.iter().map(|place| run.name(*place));
    let processes = [String::from("world")].into_iter().chain(places).enumerate();
    for (pid, name) in processes {
        let about = |what: &str, tid: u32, args: Json| json!({ "ph": "M", "name": what, "pid": pid, "tid": tid, "args": args });
        events.push(about("process_name", 0, json!({ "name": name })));
        events.push(about("process_sort_index", 0, json!({ "sort_index": pid })));
        let lanes: &[(u32, &str)] = match pid.checked_sub(1).map(|place| run.places[place]) {
            None => &[],
            Some(Endpoint::Machine(_)) => &[(STEPS, "steps"), (ROLES, "role")],
            Some(Endpoint::Client(_)) => &[(STEPS, "steps"), (OPERATIONS, "operations")],
        };
        for (tid, name) in lanes {
            events.push(about("thread_name", *tid, json!({ "name": name })));
        }
    }
}

fn steps(run: &RunTrace, events: &mut EventWriter<'_>) {
    let lengths = lengths(run);
    for (id, event) in (0..).map(EventId).zip(&run.events) {
        let Some(place) = event.place else { continue };
        let effects: Vec<String> =
            event.effects.iter().map(|effect| run.in_words(effect)).collect();
        let what = run.headline(id);
        let args = json!({ "event": id.0, "what": what, "effects": effects });
        let pid = process(run, Some(place));
        events.push(json!({
            "ph": "X", "cat": "step", "name": what, "pid": pid, "tid": STEPS,
            "ts": us(event.time), "dur": length_us(lengths[id.0]), "args": args,
        }));
        messages(run, id, events);
        if let EventKind::Violation { property, .. } = &event.what {
            events.push(json!({
                "ph": "i", "s": "g", "cat": "violation", "name": format!("VIOLATED {property}"),
                "pid": pid, "tid": STEPS, "ts": us(event.time),
            }));
        }
    }
}

/// Writes the start or end of an arrow for each message that a step sends or receives. A message that was never
/// delivered gets a marker instead.
fn messages(run: &RunTrace, id: EventId, events: &mut EventWriter<'_>) {
    let event = run.event(id);
    let pid = process(run, event.place);
    let arrow = |ph: &str, MessageId(id): MessageId| {
        json!({
            "ph": ph, "bp": "e", "cat": "message", "id": id, "name": run.messages[id].kind,
            "pid": pid, "tid": STEPS, "ts": us(event.time),
        })
    };
    if let EventKind::Received(message) = event.what
        && run.message(message).sent != id
    {
        events.push(arrow("f", message));
    }
    let mut marks = Vec::new();
    for effect in &event.effects {
        let Effect::Sent(id) = *effect else { continue };
        let message = run.message(id);
        if let DeliveryStatus::Received(_) = message.end {
            events.push(arrow("s", id));
        } else {
            let (kind, to) = (message.kind, run.name(message.to));
            let name = format!("{kind} -> {to}: {}", message.end.trouble().unwrap_or_default());
            marks.push(json!({
                "ph": "i", "s": "t", "cat": "message", "name": name, "pid": pid, "tid": STEPS,
                "ts": us(event.time),
            }));
        }
    }
    marks.into_iter().for_each(|mark| events.push(mark));
}

/// Computes how long each step is drawn, in nanoseconds. Steps are shortened where they would otherwise overlap.
fn lengths(run: &RunTrace) -> Vec<u64> {
    let mut lengths = vec![STEP_LENGTH_NS; run.events.len()];
    // Maps each node or client to the time of its next event, and to whether it stops waiting for the disk at that
    // event.
    let mut next: BTreeMap<Endpoint, (Time, bool)> = BTreeMap::new();
    for (id, event) in run.events.iter().enumerate().rev() {
        let Some(place) = event.place else { continue };
        if let Some((time, ends_a_wait)) = next.get(&place) {
            let gap = time.since(event.time).as_nanos();
            let waits =
                *ends_a_wait && event.effects.iter().any(|effect| matches!(effect, Effect::Flush));
            lengths[id] = if waits { gap } else { gap.min(STEP_LENGTH_NS) };
        }
        let ends_a_wait =
            matches!(event.what, EventKind::Durable | EventKind::Crash { cut: Some(_) });
        next.insert(place, (event.time, ends_a_wait));
    }
    lengths
}

fn roles(run: &RunTrace, events: &mut EventWriter<'_>) {
    let mut now: BTreeMap<Endpoint, (&str, Time)> = BTreeMap::new();
    let mut over = |place: Endpoint, role: &str, since: Time, until: Time| {
        if !role.is_empty() && until > since {
            events.push(json!({
                "ph": "X", "cat": "role", "name": role, "pid": process(run, Some(place)),
                "tid": ROLES, "ts": us(since), "dur": length_us(until.since(since).as_nanos()),
            }));
        }
    };
    for event in &run.events {
        let Some(place @ Endpoint::Machine(_)) = event.place else { continue };
        let (role, since) = *now.entry(place).or_insert((event.role, event.time));
        if role != event.role {
            over(place, role, since, event.time);
            now.insert(place, (event.role, event.time));
        }
    }
    for (place, (role, since)) in now {
        over(place, role, since, run.end());
    }
}

fn operations(run: &RunTrace, events: &mut EventWriter<'_>) {
    for operation in &run.operations {
        let (begun, ended) = (run.event(operation.invoked).time, operation.completed);
        let ended = ended.map_or_else(|| run.end(), |id| run.event(id).time);
        let reply = operation.reply.as_deref().unwrap_or("no reply yet");
        events.push(json!({
            "ph": "X", "cat": "operation", "name": format!("{} {}", operation.id, operation.request),
            "pid": process(run, Some(Endpoint::Client(operation.id.client))), "tid": OPERATIONS,
            "ts": us(begun), "dur": length_us(ended.since(begun).as_nanos()),
            "args": { "told": reply, "blamed": operation.is_blamed },
        }));
    }
}

/// Writes each fault as a separate asynchronous span, because faults may overlap.
fn faults(run: &RunTrace, events: &mut EventWriter<'_>) {
    for (id, event) in run.events.iter().enumerate() {
        let EventKind::FaultBegins { fault, text } = &event.what else { continue };
        let otherwise = if fault.kind.has_an_end() { run.end() } else { event.time };
        let ends = fault.until.map_or(otherwise, |until| until.min(run.end()));
        for (ph, time) in [("b", event.time), ("e", ends.max(event.time))] {
            events.push(json!({
                "ph": ph, "cat": "fault", "id": id, "name": text, "pid": 0, "tid": 0,
                "ts": us(time),
            }));
        }
    }
}
