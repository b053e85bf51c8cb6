//! Finds the first step in which the failing implementation behaves differently from a correct implementation, called
//! the control.
//!
//! If the control is the same code with the bug switched off, the two runs are identical until the buggy code first has
//! a visible effect.

use std::collections::BTreeSet;

use sim_record::run_trace::{Effect, Event, EventId, EventKind, RunTrace, StateFieldChange};

use super::evidence::step_start;

/// Returns the first step of `run` that has different effects or state changes from the corresponding step of
/// `control`.
pub(super) fn first_difference(run: &RunTrace, control: &RunTrace) -> Option<EventId> {
    // Ignore state fields that already differ at startup. They hold the configuration, including the setting that
    // enables the bug.
    let mut configuration = BTreeSet::new();
    let violation = run.violation?;
    for id in (0..violation.0).map(EventId) {
        let (event, other) = (run.event(id), control.events.get(id.0));
        let is_same_input = |other: &&Event| {
            (other.time, other.place) == (event.time, event.place)
                && control.headline(id) == run.headline(id)
        };
        let Some(other) = other.filter(is_same_input) else {
            // The two runs have different inputs at this point, although no earlier step showed a difference. Report
            // this step, since it is the first sign that they have diverged.
            return Some(step_start(run, id));
        };
        let mut differing = differing_parts(&event.changed, &other.changed);
        if matches!(event.what, EventKind::Start { found: None }) {
            configuration.extend(differing.by_ref());
        }
        if differing.any(|path| !configuration.contains(path))
            || effects(run, id) != effects(control, id)
        {
            return Some(step_start(run, id));
        }
    }
    // No step differed, so the state must have been wrong from the start. Report the step that violated the invariant.
    let violated = run.event(violation);
    let step = violated.cause.or(violated.before).filter(|_| control.violation.is_none())?;
    Some(step_start(run, step))
}

/// Returns the paths of the state fields that two steps change differently.
fn differing_parts<'a>(
    one: &'a [StateFieldChange],
    other: &'a [StateFieldChange],
) -> impl Iterator<Item = &'a str> {
    let set = |parts: &'a [StateFieldChange]| -> BTreeSet<(&'a str, Option<&'a str>)> {
        parts.iter().map(|part| (&*part.path, part.is.as_deref())).collect()
    };
    let differing: Vec<_> = set(one).symmetric_difference(&set(other)).copied().collect();
    // Ignore fields whose path or value contains `flaw`. That setting differs between the two runs by design, and it
    // may be copied into state that is created after startup.
    let is_switch = |text: &str| text.contains("flaw");
    let others = move |(path, value): &(&str, Option<&str>)| {
        !is_switch(path) && !value.is_some_and(is_switch)
    };
    differing.into_iter().filter(others).map(|(path, _)| path)
}

/// Formats the effects of an event. The text does not say whether the sent messages were delivered, because that
/// depends on later events.
fn effects(run: &RunTrace, id: EventId) -> Vec<String> {
    let in_words = |effect: &Effect| match effect {
        Effect::Sent(message) => {
            let message = run.message(*message);
            format!("{} {}", run.name(message.to), run.said(message))
        }
        other => run.in_words(other),
    };
    run.event(id).effects.iter().map(in_words).collect()
}
