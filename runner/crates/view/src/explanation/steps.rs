//! Formats the most relevant steps of a run, and the faults between them:
//!
//! ```text
//! 270.000ms B receives from A: RequestVote(term 1, last 0/0)       election.rs:120
//!     state: vote none -> A
//!     sends to A: Vote(term 1, granted)                            election.rs:131
//! ```

use std::collections::BTreeMap;

use sim_run::trace::run_trace::RunTrace;
use sim_search::explain::{Explanation, SourcePosition, StepDetails, StepText};

use super::layout::{Detail, fitted, hanging, limited, listed, with_position};
use super::{faults, heading, time, with_short_durations};

/// Once the short explanation has this many steps, it spends its remaining lines on their details.
const ENOUGH_STEPS: usize = 14;
/// The most lines for a step that is not part of the run.
const MAX_TRIAL_LINES: usize = 16;

const BODY: &str = "    ";

/// How much room a step takes.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Size {
    /// The effects share their lines.
    Compact,
    /// Each effect has its own line and position.
    Expanded,
    Full,
}

impl Size {
    /// The most lines for an input, for the changes to the state, or for effects.
    const fn lines(self) -> usize {
        match self {
            Self::Compact => 2,
            Self::Expanded => 4,
            Self::Full => usize::MAX,
        }
    }
}

/// Formats all steps and faults in chronological order.
pub(super) fn all(explanation: &Explanation) -> Vec<String> {
    lines(explanation, &vec![Size::Full; explanation.steps.len()], Detail::Full)
}

/// Formats all steps and faults of a short run, and only shortens long values.
pub(super) fn every(explanation: &Explanation) -> Vec<String> {
    lines(explanation, &vec![Size::Expanded; explanation.steps.len()], Detail::Brief)
}

/// Formats the best steps that fit in `room` lines, and at least one. Also returns their number.
pub(super) fn within(explanation: &Explanation, room: usize) -> (Vec<String>, usize) {
    let fits = |sizes: &[Size]| lines(explanation, sizes, Detail::Brief).len() <= room;
    let mut sizes = vec![Size::Compact; explanation.steps.len().min(ENOUGH_STEPS)];
    while sizes.len() > 1 && !fits(&sizes) {
        sizes.pop();
    }
    for rank in 0..sizes.len() {
        sizes[rank] = Size::Expanded;
        if !fits(&sizes) {
            sizes[rank] = Size::Compact;
        }
    }
    (lines(explanation, &sizes, Detail::Brief), sizes.len())
}

/// Formats steps without the faults between them. The short explanation has the latest that fit in `room` lines, and at
/// least one.
pub(super) fn latest(steps: &[StepDetails], detail: Detail, room: usize) -> Vec<String> {
    let size = if detail == Detail::Full { Size::Full } else { Size::Compact };
    let mut lines = Vec::new();
    for earlier in steps.iter().rev().map(|it| step(it, size)) {
        if !lines.is_empty() && lines.len() + earlier.len() > detail.limit(room) {
            break;
        }
        lines.splice(..0, earlier);
    }
    lines
}

/// Formats the steps whose rank is an index of `sizes`.
fn lines(explanation: &Explanation, sizes: &[Size], detail: Detail) -> Vec<String> {
    let shown: Vec<&StepDetails> =
        explanation.steps.iter().filter(|it| it.rank < sizes.len()).collect();
    let (mut events, mut has_mark) = (BTreeMap::new(), false);
    for (index, it) in shown.iter().enumerate() {
        let size = sizes[it.rank];
        let model =
            shown[..index].iter().find(|other| size != Size::Full && is_repetition(it, other));
        let mut positions = it.effects.iter().flat_map(|effect| &effect.position);
        has_mark |= model.is_none() && size != Size::Compact && positions.any(|it| it.is_only_here);
        events
            .insert(it.event, model.map_or_else(|| step(it, size), |model| repetition(it, model)));
    }
    let note = faults::insert(explanation, detail, &mut events);
    let mut lines: Vec<String> = note.into_iter().chain(events.into_values().flatten()).collect();
    if let Some(restart) = &explanation.trial_restart {
        lines.extend(heading(&format!(
            "If {} restarted now, with all its writes on disk (`restore`, then `on_start`)",
            restart.who
        )));
        let size = if detail == Detail::Full { Size::Full } else { Size::Expanded };
        lines.extend(limited(step(restart, size), detail.limit(MAX_TRIAL_LINES)));
    }
    if has_mark {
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

/// Adds the position of a compact step to its first line that has room. If the handler is unknown, the position of the
/// main effect is the best lead to the code.
fn with_one_position(mut lines: Vec<String>, step: &StepDetails) -> Vec<String> {
    let main = step.effects.iter().filter(|it| it.position.is_some()).min_by_key(|it| it.rank);
    let position = step.handler.clone().or_else(|| {
        let mut position = main?.position.clone()?;
        (position.is_approximate, position.is_only_here) = (true, false);
        Some(position)
    });
    for line in &mut lines {
        if let [located] = &with_position(vec![line.clone()], position.as_ref())[..] {
            line.clone_from(located);
            return lines;
        }
    }
    with_position(lines, step.handler.as_ref())
}

fn step(step: &StepDetails, size: Size) -> Vec<String> {
    let row = |head: &str, text: &str, position: Option<&SourcePosition>| {
        fitted(&with_short_durations(text), size.lines(), |text| {
            with_position(hanging(head, text), position)
        })
    };
    let head = format!("{} {} ", time(step.time_ns), RunTrace::place_label(&step.who));
    let mut previous = step.handler.as_ref();
    let mut lines = row(&head, &step.input.prose, previous.filter(|_| size != Size::Compact));
    // A restart resets many fields on purpose, which must not hide the one that it should have restored.
    let room = |is_doubled| size.lines().saturating_mul(if is_doubled { 2 } else { 1 });
    match step.changes.as_deref() {
        Some([]) if step.is_restart => lines.push(format!("{BODY}state: no visible change")),
        Some([]) if step.effects.is_empty() => lines.push(format!("{BODY}no visible effect")),
        Some(changes) => {
            let head = format!("{BODY}state: ");
            lines.extend(listed(&head, head.len(), changes, room(step.is_restart)));
        }
        None => {}
    }
    if size == Size::Compact {
        lines.extend(listed(BODY, BODY.len(), &step.effects, room(step.is_first_difference)));
        lines = with_one_position(lines, step);
    } else {
        for effect in &step.effects {
            let position = effect.position.as_ref();
            lines.extend(row(BODY, &effect.text.prose, position.filter(|_| position != previous)));
            previous = position;
        }
        if let Some(view) = &step.view {
            lines.extend(row(
                BODY,
                &format!("knows of {}: {}", view.of, view.parts.join("; ")),
                None,
            ));
        }
    }
    if step.is_first_difference {
        lines.push(format!("{BODY}^ this step differs when the bug is switched off"));
    }
    lines
}
