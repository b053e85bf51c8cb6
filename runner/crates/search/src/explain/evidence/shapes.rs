//! Computes the shape of each step, which summarises what the step does while ignoring the data values involved.
//!
//! A shape consists of the node's role, the kind of the input, the kinds of the effects, and the fields of the state
//! that change. Steps that take the same path through the code mostly have the same shape.

use std::collections::{BTreeMap, BTreeSet};

use super::step_start;
use sim_record::trace::run_trace::{Effect, EventId, EventKind, RunTrace};

/// Returns a summary of each step, made up of the node's role, the kinds of its input and effects, and the state fields
/// that changed. The map is keyed by the ID of each step's first event.
pub(in crate::explain) fn shapes(run: &RunTrace) -> BTreeMap<EventId, String> {
    let mut parts: BTreeMap<EventId, BTreeSet<&str>> = BTreeMap::new();
    for (id, event) in (0..).map(EventId).zip(&run.events) {
        let parts = parts.entry(step_start(run, id)).or_default();
        parts.extend(event.effects.iter().filter_map(|effect| kind(run, effect)));
        // Skip start events, which list the node's whole state rather than changes.
        if !matches!(event.what, EventKind::Start { .. }) {
            parts.extend(event.changed.iter().map(|part| first_word(&part.path)));
        }
    }
    let shape = |(step, parts)| {
        (step, format!("{} {} {parts:?}", run.event(step).role, kind_of_input(run, step)))
    };
    parts.into_iter().map(shape).collect()
}

/// Names the input of a step without its data.
pub(in crate::explain) fn kind_of_input(run: &RunTrace, step: EventId) -> String {
    match &run.event(step).what {
        EventKind::Received(id) if run.message(*id).kind == "request" => {
            format!("request {}", first_word(&run.message(*id).text))
        }
        EventKind::Received(id) => run.message(*id).kind.to_owned(),
        EventKind::Timer(timer) => first_word(timer).to_owned(),
        _ => first_word(&run.headline(step)).to_owned(),
    }
}

fn kind<'a>(run: &RunTrace, effect: &'a Effect) -> Option<&'a str> {
    match effect {
        Effect::Sent(id) => Some(run.message(*id).kind),
        Effect::SetTimer { timer, .. } | Effect::CancelTimer { timer } => Some(first_word(timer)),
        Effect::Write { record } => Some(first_word(record)),
        Effect::Reached(name) | Effect::Becomes(name) => Some(name),
        _ => None,
    }
}

/// Returns the leading identifier of a formatted message, record, timer or state path.
fn first_word(text: &str) -> &str {
    text.split(['(', ' ', '{', '.', '[']).next().unwrap_or_default()
}
