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
use std::io::{self, Write as _};

use serde::Serialize;
use sim_core::Time;
use sim_core::internal::plan::Endpoint;
use sim_run::trace::run_trace::{DeliveryStatus, Effect, EventId, EventKind, MessageId, RunTrace};

use super::Buffered;

/// The track IDs within a process.
const STEPS: u32 = 1;
const ROLES: u32 = 2;
const OPERATIONS: u32 = 3;

/// The displayed length of a step.
const STEP_LENGTH_NS: u64 = 1_000;

pub(super) fn write(run: &RunTrace, out: &mut Buffered<'_>) -> io::Result<()> {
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

/// An event of the format. It has only the fields that its phase, `ph`, uses. Times are in microseconds.
#[derive(Default, Serialize)]
struct TraceEvent<'a> {
    #[serde(skip_serializing_if = "Option::is_none")]
    args: Option<Arguments<'a>>,
    /// The slice to which an arrow is bound.
    #[serde(skip_serializing_if = "Option::is_none")]
    bp: Option<&'static str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    cat: Option<&'static str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    dur: Option<f64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    id: Option<usize>,
    name: &'a str,
    ph: &'static str,
    pid: usize,
    /// The scope of a marker.
    #[serde(skip_serializing_if = "Option::is_none")]
    s: Option<&'static str>,
    tid: u32,
    #[serde(skip_serializing_if = "Option::is_none")]
    ts: Option<f64>,
}

#[derive(Serialize)]
#[serde(untagged)]
enum Arguments<'a> {
    Name {
        name: &'a str,
    },
    Order {
        sort_index: usize,
    },
    Step {
        effects: Vec<String>,
        event: usize,
        what: &'a str,
    },
    Operation {
        blamed: bool,
        #[serde(rename = "told")]
        reply: &'a str,
    },
}

impl<'a> TraceEvent<'a> {
    /// Creates an event of a phase and a category, on a track of a process.
    fn new(
        (ph, cat): (&'static str, &'static str),
        name: &'a str,
        (pid, tid): (usize, u32),
        time: Time,
    ) -> Self {
        let ts = Some(length_us(time.as_nanos()));
        Self { ph, cat: Some(cat), name, pid, tid, ts, ..Self::default() }
    }

    fn lasting(self, nanos: u64) -> Self {
        Self { dur: Some(length_us(nanos)), ..self }
    }
}

/// Writes a JSON array of events, one per line.
struct EventWriter<'a, 'b> {
    out: &'a mut Buffered<'b>,
    /// The separator to write before the next event.
    comma: &'static str,
    written: io::Result<()>,
}

impl EventWriter<'_, '_> {
    fn push(&mut self, event: &TraceEvent<'_>) {
        if self.written.is_ok() {
            self.written = self.write(event);
        }
    }

    fn write(&mut self, event: &TraceEvent<'_>) -> io::Result<()> {
        self.out.write_all(std::mem::replace(&mut self.comma, ",\n").as_bytes())?;
        Ok(serde_json::to_writer(&mut *self.out, event)?)
    }
}

/// Converts nanoseconds to fractional microseconds. Perfetto truncates when it converts back to nanoseconds, so the
/// result is rounded up if necessary to preserve the exact value.
#[expect(clippy::float_arithmetic, reason = "the format counts in microseconds, with fractions")]
fn length_us(nanos: u64) -> f64 {
    let us = nanos as f64 / 1_000.0;
    if ((us * 1_000.0) as u64) < nanos { us.next_up() } else { us }
}

/// Returns the Perfetto process ID of a node or client, or 0 for events that belong to neither.
fn process(run: &RunTrace, place: Option<Endpoint>) -> usize {
    let place = place.and_then(|place| run.index(place));
    place.map_or(0, |place| place + 1)
}

fn names(run: &RunTrace, events: &mut EventWriter<'_, '_>) {
    let places = run.places.iter().map(|place| run.name(*place));
    let processes = [String::from("world")].into_iter().chain(places).enumerate();
    for (pid, name) in processes {
        let mut about = |name, tid, args| {
            let args = Some(args);
            events.push(&TraceEvent { ph: "M", name, pid, tid, args, ..TraceEvent::default() });
        };
        about("process_name", 0, Arguments::Name { name: &name });
        about("process_sort_index", 0, Arguments::Order { sort_index: pid });
        let lanes: &[(u32, &str)] = match pid.checked_sub(1).map(|place| run.places[place]) {
            None => &[],
            Some(Endpoint::Machine(_)) => &[(STEPS, "steps"), (ROLES, "role")],
            Some(Endpoint::Client(_)) => &[(STEPS, "steps"), (OPERATIONS, "operations")],
        };
        for (tid, name) in lanes {
            about("thread_name", *tid, Arguments::Name { name });
        }
    }
}

fn steps(run: &RunTrace, events: &mut EventWriter<'_, '_>) {
    let lengths = lengths(run);
    for (id, event) in (0..).map(EventId).zip(&run.events) {
        let Some(place) = event.place else { continue };
        let effects: Vec<String> =
            event.effects.iter().map(|effect| run.in_words(effect)).collect();
        let what = run.headline(id);
        let args = Some(Arguments::Step { effects, event: id.0, what: &what });
        let track = (process(run, Some(place)), STEPS);
        let step = TraceEvent::new(("X", "step"), &what, track, event.time);
        events.push(&TraceEvent { args, ..step.lasting(lengths[id.0]) });
        messages(run, id, events);
        if let EventKind::Violation { property, .. } = &event.what {
            let name = format!("VIOLATED {property}");
            let marker = TraceEvent::new(("i", "violation"), &name, track, event.time);
            events.push(&TraceEvent { s: Some("g"), ..marker });
        }
    }
}

/// Writes the start or end of an arrow for each message that a step sends or receives. A message that was never
/// delivered gets a marker instead.
fn messages(run: &RunTrace, id: EventId, events: &mut EventWriter<'_, '_>) {
    let event = run.event(id);
    let track = (process(run, event.place), STEPS);
    let arrow = |ph, MessageId(id)| TraceEvent {
        bp: Some("e"),
        id: Some(id),
        ..TraceEvent::new((ph, "message"), run.messages[id].kind, track, event.time)
    };
    if let EventKind::Received(message) = event.what
        && run.message(message).sent != id
    {
        events.push(&arrow("f", message));
    }
    let mut marks = Vec::new();
    for effect in &event.effects {
        let Effect::Sent(id) = *effect else { continue };
        let message = run.message(id);
        if let DeliveryStatus::Received(_) = message.end {
            events.push(&arrow("s", id));
        } else {
            let (kind, to) = (message.kind, run.name(message.to));
            marks.push(format!("{kind} -> {to}: {}", message.end.trouble().unwrap_or_default()));
        }
    }
    for name in &marks {
        let marker = TraceEvent::new(("i", "message"), name, track, event.time);
        events.push(&TraceEvent { s: Some("t"), ..marker });
    }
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

fn roles(run: &RunTrace, events: &mut EventWriter<'_, '_>) {
    let mut now: BTreeMap<Endpoint, (&str, Time)> = BTreeMap::new();
    let mut over = |place: Endpoint, role: &str, since: Time, until: Time| {
        if !role.is_empty() && until > since {
            let slice =
                TraceEvent::new(("X", "role"), role, (process(run, Some(place)), ROLES), since);
            events.push(&slice.lasting(until.since(since).as_nanos()));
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

fn operations(run: &RunTrace, events: &mut EventWriter<'_, '_>) {
    for operation in &run.operations {
        let (begun, ended) = (run.event(operation.invoked).time, operation.completed);
        let ended = ended.map_or_else(|| run.end(), |id| run.event(id).time);
        let reply = operation.reply.as_deref().unwrap_or("no reply yet");
        let args = Some(Arguments::Operation { blamed: operation.is_blamed, reply });
        let name = format!("{} {}", operation.id, operation.request);
        let track = (process(run, Some(Endpoint::Client(operation.id.client))), OPERATIONS);
        let slice = TraceEvent::new(("X", "operation"), &name, track, begun);
        events.push(&TraceEvent { args, ..slice.lasting(ended.since(begun).as_nanos()) });
    }
}

/// Writes each fault as a separate asynchronous span, because faults may overlap.
fn faults(run: &RunTrace, events: &mut EventWriter<'_, '_>) {
    for (id, event) in run.events.iter().enumerate() {
        let EventKind::FaultBegins { fault, text } = &event.what else { continue };
        let otherwise = if fault.kind.has_an_end() { run.end() } else { event.time };
        let ends = fault.until.map_or(otherwise, |until| until.min(run.end()));
        for (ph, time) in [("b", event.time), ("e", ends.max(event.time))] {
            let end = TraceEvent::new((ph, "fault"), text, (0, 0), time);
            events.push(&TraceEvent { id: Some(id), ..end });
        }
    }
}
