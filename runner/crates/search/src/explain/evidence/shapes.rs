//! Computes the shape of each step, which summarises what the step does while ignoring the data values involved.
//!
//! A shape consists of the kind of the input, the kinds of the effects, and the fields of the state
//! that change. Steps that take the same path through the code mostly have the same shape.

use std::collections::{BTreeMap, BTreeSet};

use sim_run::trace::run_trace::{Effect, EventId, EventKind, Message, RunTrace};

use super::field_changes::FieldChanges;
use super::step_start;
use crate::explain::printed::first_word;

/// Returns the shape of each step, keyed by the step's first event.
pub(in crate::explain) fn shapes(run: &RunTrace) -> BTreeMap<EventId, String> {
    shapes_with(run, &FieldChanges::of(run))
}

pub(super) fn shapes_with(run: &RunTrace, changes: &FieldChanges<'_>) -> BTreeMap<EventId, String> {
    let mut parts: BTreeMap<EventId, BTreeSet<&str>> = BTreeMap::new();
    for (id, event) in (0..).map(EventId).zip(&run.events) {
        let parts = parts.entry(step_start(run, id)).or_default();
        parts.extend(event.effects.iter().filter_map(|effect| kind(run, effect)));
        parts.extend(changes.in_step(id).iter().map(|change| &*change.field));
    }
    let shape = |(step, parts)| (step, format!("{} {parts:?}", kind_of_input(run, step)));
    parts.into_iter().map(shape).collect()
}

/// Names the input of a step without its data.
pub(in crate::explain) fn kind_of_input(run: &RunTrace, step: EventId) -> String {
    match &run.event(step).what {
        EventKind::Received(id) if run.message(*id).kind == "request" => {
            format!("request {}", first_word(&run.message(*id).text))
        }
        EventKind::Received(id) => kind_of_message(run.message(*id)).to_owned(),
        EventKind::Timer(timer) => {
            format!("{} timer", variants(timer).unwrap_or_else(|| first_word(timer)))
        }
        _ => first_word(&run.headline(step)).to_owned(),
    }
}

/// Names a message without its data. The declared kind is not enough, because a library declares none, and one kind may
/// wrap all messages of an embedded protocol.
pub(in crate::explain) fn kind_of_message(message: &Message) -> &str {
    variants(&message.text).filter(|_| message.request.is_none()).unwrap_or(message.kind)
}

/// Returns the nested variants at the start of a value, such as `Broker(Fetch` for `Broker(Fetch(3))`.
fn variants(text: &str) -> Option<&str> {
    let (mut start, mut end) = (0, None);
    for part in text.split('(') {
        let name = first_word(part);
        if !name.starts_with(char::is_uppercase) || !name.contains(char::is_lowercase) {
            break;
        }
        end = Some(start + name.len());
        if name != part {
            break;
        }
        start += part.len() + 1;
    }
    end.map(|end| &text[..end])
}

fn kind<'a>(run: &'a RunTrace, effect: &'a Effect) -> Option<&'a str> {
    match effect {
        Effect::Sent(id) => Some(kind_of_message(run.message(*id))),
        Effect::SetTimer { timer, .. } | Effect::CancelTimer { timer } => Some(first_word(timer)),
        Effect::Write { record } => Some(first_word(record)),
        Effect::Reached(name) | Effect::Becomes(name) => Some(name),
        _ => None,
    }
}
