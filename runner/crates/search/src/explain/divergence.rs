//! Finds the first step in which the failing implementation behaves differently from a correct implementation, called
//! the control.
//!
//! If the control is the same code with the bug switched off, the two runs are identical until the buggy code first has
//! a visible effect.

use sim_core::internal::plan::Endpoint;
use sim_run::trace::run_trace::{Effect, Event, EventId, RunTrace};
use sim_run::trace::state::{StateChange, differing_leaves};

use super::evidence::step_start;
use super::recorded::RecordedRun;

/// Returns the first step of `failing` that has different effects or state changes from the corresponding step of
/// `correct`.
pub(super) fn first_difference(failing: &RecordedRun, correct: &RecordedRun) -> Option<EventId> {
    let (run, control) = (&failing.run, &correct.run);
    let settings = initial_differences(failing, correct);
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
        let states = failing.states.after(id).zip(correct.states.after(id));
        let states = states.filter(|_| event.changed != other.changed);
        let differences = states.map(|(one, other)| differing_leaves(one, other));
        if differences.iter().flatten().any(|difference| !is_setting(difference, &settings))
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

/// Returns the fields that already differ when the nodes start. They hold the setting that switches the bug on.
fn initial_differences(failing: &RecordedRun, correct: &RecordedRun) -> Vec<StateChange> {
    let of_node = |place: &Endpoint| {
        let Endpoint::Machine(node) = *place else { return None };
        let [one, other] = [failing, correct].map(|run| run.states.first_and_last(node));
        Some(differing_leaves(one?.0, other?.0))
    };
    failing.run.places.iter().filter_map(of_node).flatten().collect()
}

/// Whether a difference is one of the `settings`, or a copy of one in a part of the state that was created later. A copy
/// has the same field name and the same pair of values.
fn is_setting(difference: &StateChange, settings: &[StateChange]) -> bool {
    let field = difference.path.rsplit('.').next();
    settings.iter().any(|setting| {
        setting.path == difference.path
            || (setting.edit == difference.edit && setting.path.rsplit('.').next() == field)
    })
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
