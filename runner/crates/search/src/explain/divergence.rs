//! Finds the first step in which the failing implementation behaves differently from its control.
//!
//! If the control is the same code with the bug switched off, both runs are identical until a step takes the faulty
//! branch and that has an effect.

use std::collections::BTreeSet;

use sim_record::chronicle::{Chronicle, Effect, Event, EventId, Part, What};

use super::evidence::handled;

/// The first step of `run` whose effects or state differ from those of `control`.
pub(super) fn first_difference(run: &Chronicle, control: &Chronicle) -> Option<EventId> {
    // The parts of the state that differ from the start hold the configuration, and so the switch itself.
    let mut configuration = BTreeSet::new();
    let violation = run.violation?;
    for id in (0..violation.0).map(EventId) {
        let (event, other) = (run.event(id), control.events.get(id.0));
        let is_same_input = |other: &&Event| {
            (other.time, other.place) == (event.time, event.place)
                && control.headline(id) == run.headline(id)
        };
        let Some(other) = other.filter(is_same_input) else {
            // No earlier step showed the difference that led to this one.
            return Some(handled(run, id));
        };
        let mut differing = differing_parts(&event.changed, &other.changed);
        if matches!(event.what, What::Start { found: None }) {
            configuration.extend(differing.by_ref());
        }
        if differing.any(|path| !configuration.contains(path))
            || effects(run, id) != effects(control, id)
        {
            return Some(handled(run, id));
        }
    }
    // The state was wrong from the start, and only an invariant shows it.
    let violated = run.event(violation);
    let step = violated.cause.or(violated.before).filter(|_| control.violation.is_none())?;
    Some(handled(run, step))
}

/// The paths of the changes that only one of two steps makes.
fn differing_parts<'a>(one: &'a [Part], other: &'a [Part]) -> impl Iterator<Item = &'a str> {
    let set = |parts: &'a [Part]| -> BTreeSet<(&'a str, Option<&'a str>)> {
        parts.iter().map(|part| (&*part.path, part.is.as_deref())).collect()
    };
    let differing: Vec<_> = set(one).symmetric_difference(&set(other)).copied().collect();
    // State that is created later may have a copy of the switch.
    let is_switch = |text: &str| text.contains("flaw");
    let others = move |(path, value): &(&str, Option<&str>)| {
        !is_switch(path) && !value.is_some_and(is_switch)
    };
    differing.into_iter().filter(others).map(|(path, _)| path)
}

/// The effects of an event, without the fates of its messages, which depend on later events.
fn effects(run: &Chronicle, id: EventId) -> Vec<String> {
    let in_words = |effect: &Effect| match effect {
        Effect::Sent(message) => {
            let message = run.message(*message);
            format!("{} {}", run.name(message.to), run.said(message))
        }
        other => run.in_words(other),
    };
    run.event(id).effects.iter().map(in_words).collect()
}
