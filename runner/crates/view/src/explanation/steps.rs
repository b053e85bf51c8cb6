//! Formats the most relevant steps of a run, and the faults between them:
//!
//! ```text
//! 270.000ms B receives from A: RequestVote(term 1, last 0/0)       election.rs:120
//!     state: vote none -> A
//!     sends to A: Vote(term 1, granted)                            election.rs:131
//! ```

use std::collections::BTreeMap;

use super::layout::{Detail, best, hanging, listed, more, with_position};
use super::{beside, heading, time};
use sim_record::trace::run_trace::RunTrace;
use sim_search::explain::{Explanation, RankedText, SourcePosition, StepDetails, StepText};

/// The short explanation shows at least `MIN_STEPS` steps, and further ones while all fit in `MAX_LINES` lines.
const MIN_STEPS: usize = 10;
const MAX_LINES: usize = 60;
/// The limits for one step of the short explanation: the number of effects, and the characters of state changes.
const MAX_EFFECTS: usize = 5;
const MAX_CHANGES: usize = 360;
/// A restart resets many fields on purpose, which must not hide the one that it should have restored.
const MAX_RESTART_CHANGES: usize = 720;
/// The step that violates the property or differs from the control shows more effects, since the bug may be that one is
/// missing.
const MAX_DECISIVE_EFFECTS: usize = 15;
/// The short explanation shows this many of the latest starts and ends of faults, and the starts that belong to them.
const MAX_FAULT_EVENTS: usize = 12;

const BODY: &str = "    ";

/// Formats the steps and faults in chronological order.
pub(super) fn lines(explanation: &Explanation, detail: Detail) -> Vec<String> {
    let limit = rank_limit(explanation, detail);
    let steps = || explanation.steps.iter().filter(|step| step.rank < limit);
    let faults = explanation.fault_events.iter();
    let faults: Vec<_> = faults.filter(|it| it.time() <= time(explanation.broken_ns)).collect();
    let omitted = faults.len().saturating_sub(detail.limit(MAX_FAULT_EVENTS));
    let mut events = BTreeMap::new();
    let (early, late) = faults.split_at(omitted);
    let cutoff = early.last().map(|fault| fault.time());
    let still_active = early.iter().rev().filter(|fault| fault.lasts_until > cutoff);
    for fault in still_active.take(MAX_FAULT_EVENTS).chain(late) {
        let head = format!("{} {} ", fault.time(), RunTrace::place_label(&fault.who));
        events.insert(fault.event, detail.limited(beside(&head, &fault.what)));
    }
    let mut earlier: Vec<&StepDetails> = Vec::new();
    for it in steps() {
        let model =
            earlier.iter().find(|other| detail == Detail::Brief && is_repetition(it, other));
        events.insert(
            it.event,
            model.map_or_else(|| step(it, detail), |model| repetition(it, model)),
        );
        earlier.push(it);
    }
    let mut lines: Vec<String> = events.into_values().flatten().collect();
    if let Some(cutoff) = cutoff {
        lines.insert(0, format!("(Some faults up to {cutoff} are not shown.)"));
    }
    if let Some(restart) = &explanation.trial_restart {
        lines.extend(heading(&format!(
            "If {} restarted now, with all its writes on disk (`restore`, then `on_start`)",
            restart.who
        )));
        lines.extend(step(restart, detail));
    }
    let mut effects = steps().flat_map(|step| effects(step, detail));
    if effects.any(|effect| effect.position.as_ref().is_some_and(|it| it.is_only_here)) {
        lines.push(
            "* This line of code is not executed in the most similar run that passes.".into(),
        );
    }
    lines
}

/// Whether `step` has the same input, changes and effects as `model`, and may be abbreviated.
fn is_repetition(step: &StepDetails, model: &StepDetails) -> bool {
    fn texts(step: &StepDetails) -> impl Iterator<Item = &StepText> {
        step.changes.iter().flatten().chain(&step.effects).map(|item| &item.text)
    }
    !(step.is_violating || step.is_first_difference || step.is_restart || step.view.is_some())
        && step.input == model.input
        && step.changes.is_some() == model.changes.is_some()
        && texts(step).next().is_some()
        && texts(step).eq(texts(model))
}

fn repetition(step: &StepDetails, model: &StepDetails) -> Vec<String> {
    let text = format!("takes the same step as {} at {}", model.who, time(model.time_ns));
    hanging(&format!("{} {} ", time(step.time_ns), step.who), &text)
}

/// Returns the rank of the best step that is not shown.
pub(super) fn rank_limit(explanation: &Explanation, detail: Detail) -> usize {
    let mut steps: Vec<&StepDetails> = explanation.steps.iter().collect();
    steps.sort_by_key(|step| step.rank);
    let mut lines = 0;
    let omitted = steps.into_iter().enumerate().find(|(index, it)| {
        lines += step(it, detail).len();
        *index >= MIN_STEPS && lines > detail.limit(MAX_LINES)
    });
    omitted.map_or(explanation.evidence.len(), |(_, step)| step.rank)
}

fn effects(step: &StepDetails, detail: Detail) -> Vec<&RankedText> {
    let is_decisive = step.is_violating || step.is_first_difference;
    let most = if is_decisive { MAX_DECISIVE_EFFECTS } else { MAX_EFFECTS };
    // Saying that one effect is missing would take as much room as showing it.
    let most = most + usize::from(step.effects.len() == most + 1);
    best(&step.effects, detail.limit(most), |_| 1)
}

fn step(step: &StepDetails, detail: Detail) -> Vec<String> {
    let row = |head: &str, text: &StepText, position: Option<&SourcePosition>| {
        with_position(detail.limited(beside(head, text)), position)
    };
    let head = format!("{} {} ", time(step.time_ns), RunTrace::place_label(&step.who));
    let mut previous = step.handler.as_ref();
    let mut lines = row(&head, &step.input, previous);
    match step.changes.as_deref() {
        Some([]) if step.is_restart => lines.push(format!("{BODY}state: no visible change")),
        Some([]) if step.effects.is_empty() => lines.push(format!("{BODY}no visible effect")),
        Some(changes) => {
            let head = format!("{BODY}state: ");
            let most = if step.is_restart { MAX_RESTART_CHANGES } else { MAX_CHANGES };
            lines.extend(listed(&head, changes, detail.limit(most), "change"));
        }
        None => {}
    }
    let effects = effects(step, detail);
    for effect in &effects {
        let position = effect.position.as_ref();
        lines.extend(row(BODY, &effect.text, position.filter(|_| position != previous)));
        previous = position;
    }
    if effects.len() < step.effects.len() {
        lines.push(format!("{BODY}{}", more(step.effects.len() - effects.len(), "effect")));
    }
    if let Some(view) = &step.view {
        let text = format!("knows of {}: {}", view.of, view.parts.join("; "));
        lines.extend(detail.limited(hanging(BODY, &text)));
    }
    if step.is_first_difference {
        lines.push(format!("{BODY}^ this step differs when the bug is switched off"));
    }
    lines
}
