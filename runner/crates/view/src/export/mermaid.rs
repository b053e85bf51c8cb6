//! Exports a part of a run as a Mermaid sequence diagram, for pasting into issues and chats
//! (<https://mermaid.js.org/syntax/sequenceDiagram.html>).
//!
//! Messages are drawn when they arrive, or when they are sent if they are lost.

use std::fmt::Write as _;

use sim_core::internal::plan::Endpoint;
use sim_run::trace::run_trace::{DeliveryStatus, Effect, EventId, EventKind, MessageId, RunTrace};
use sim_text::words::clipped;

/// The maximum number of arrows and notes for the end of a run.
const MAX_LINES: usize = 60;
/// The maximum length of a label, in characters.
const WIDTH: usize = 60;

/// How much of a trace a sequence diagram shows.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum DiagramExtent {
    /// The last events that led to the violation, or the last events of a passing run.
    End,
    /// Every event, because the user has chosen where the trace begins.
    Whole,
}

/// Returns the diagram, and adds to `notes` if it leaves out earlier lines.
pub(super) fn text(run: &RunTrace, extent: DiagramExtent, notes: &mut Vec<String>) -> String {
    let (events, most) = match extent {
        DiagramExtent::End => (relevant_events(run), MAX_LINES),
        DiagramExtent::Whole => ((0..run.events.len()).map(EventId).collect(), usize::MAX),
    };
    let all = || events.iter().flat_map(|id| steps(run, *id));
    let hidden = all().count().saturating_sub(most);
    let mut text = String::from("sequenceDiagram\n");
    for (number, place) in run.places.iter().enumerate() {
        let (kind, name) = match place {
            Endpoint::Machine(_) => ("participant", run.name(*place)),
            Endpoint::Client(_) => ("actor", run.name(*place)),
        };
        writeln!(text, "    {kind} {} as {}", lane(number), plain(&name)).expect(INFALLIBLE);
    }
    if hidden > 0 {
        notes.push(format!("the diagram has the last {most} lines; --from chooses its beginning"));
        let note = format!("{hidden} earlier lines are left out");
        writeln!(text, "    Note over {}: {note}", all_lanes(run)).expect(INFALLIBLE);
    }
    for step in all().skip(hidden) {
        writeln!(text, "    {}", step.line(run)).expect(INFALLIBLE);
    }
    text
}

const INFALLIBLE: &str = "writing to a String cannot fail";

/// Returns the events to draw. Client events are omitted if the violation does not involve a client operation.
fn relevant_events(run: &RunTrace) -> Vec<EventId> {
    let ids = (0..run.events.len()).map(EventId);
    let Some(violation) = run.violation else { return ids.collect() };
    let past = run.past_of_violation();
    let is_about_clients = run.operations.iter().any(|operation| operation.is_blamed);
    let mattered = ids.filter(|id| past.contains(id) || *id == violation);
    mattered.filter(|id| is_about_clients || !is_of_clients(run, *id)).collect()
}

fn is_of_clients(run: &RunTrace, id: EventId) -> bool {
    match &run.event(id).what {
        EventKind::Received(message) => run.message(*message).request.is_some(),
        EventKind::Invoked(_) | EventKind::Waited => true,
        _ => false,
    }
}

/// A line of the diagram, which is only formatted if it is shown.
enum Step {
    Arrival(EventId, MessageId),
    Event(EventId),
    /// A message that never arrived, with the reason.
    Undelivered(EventId, MessageId, &'static str),
    Role(EventId, &'static str),
}

/// Returns the diagram lines for an event, including arrows for any messages that were sent during the event but never
/// arrived.
fn steps(run: &RunTrace, id: EventId) -> impl Iterator<Item = Step> {
    let event = run.event(id);
    let own = match &event.what {
        EventKind::Received(message) => Some(Step::Arrival(id, *message)),
        // These events get no note of their own. Only their effects are drawn, below.
        EventKind::Durable
        | EventKind::Disk { .. }
        | EventKind::Waited
        | EventKind::Start { found: None } => None,
        _ => Some(Step::Event(id)),
    };
    own.into_iter().chain(event.effects.iter().filter_map(move |effect| match *effect {
        Effect::Sent(message) => {
            let end = run.message(message).end;
            let trouble = end.trouble().filter(|_| end != DeliveryStatus::UnderWay)?;
            Some(Step::Undelivered(id, message, trouble))
        }
        Effect::Becomes(role) => Some(Step::Role(id, role)),
        _ => None,
    }))
}

impl Step {
    fn line(self, run: &RunTrace) -> String {
        let time = |id| run.event(id).time;
        let note = |id, text: String| {
            let place = run.event(id).place;
            let over = place.map_or_else(|| all_lanes(run), |place| lane_of(run, place));
            format!("Note over {over}: {}", plain(&text))
        };
        match self {
            Self::Arrival(id, message) => arrow(run, message, "->>", &time(id).to_string()),
            Self::Event(id) => {
                note(id, clipped(&format!("{} {}", time(id), run.headline(id)), WIDTH))
            }
            Self::Undelivered(id, message, trouble) => {
                arrow(run, message, "--x", &format!("{} {trouble}:", time(id)))
            }
            Self::Role(id, role) => note(id, format!("{} becomes {role}", time(id))),
        }
    }
}

fn arrow(run: &RunTrace, id: MessageId, arrow: &str, before: &str) -> String {
    let message = run.message(id);
    let label = clipped(&format!("{before} {}", run.said(message)), WIDTH);
    let (from, to) = (lane_of(run, message.from), lane_of(run, message.to));
    format!("{from}{arrow}{to}: {}", plain(&label))
}

/// Returns the range of participants, such as `p0,p3`, that makes a note span the whole diagram.
fn all_lanes(run: &RunTrace) -> String {
    match run.places.len() {
        0 | 1 => lane(0),
        places => format!("{},{}", lane(0), lane(places - 1)),
    }
}

fn lane_of(run: &RunTrace, place: Endpoint) -> String {
    let number = run.index(place);
    lane(number.expect("every node and client has a lane"))
}

/// Returns the Mermaid identifier for a participant. Node names are not used, because they may contain special
/// characters.
fn lane(number: usize) -> String {
    format!("p{number}")
}

/// Escapes the characters that are special in Mermaid.
fn plain(text: &str) -> String {
    let mut plain = String::with_capacity(text.len());
    for letter in text.chars() {
        match letter {
            ';' | '#' | '<' | '>' | '&' | '"' | '`' | '\\' => {
                write!(plain, "#{};", u32::from(letter)).expect(INFALLIBLE);
            }
            letter if letter.is_control() => plain.push(' '),
            letter => plain.push(letter),
        }
    }
    plain
}
