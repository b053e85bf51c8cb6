//! An explanation on one screen: the verdict, the steps that are evidence with their lines of code, and what decided.

use super::abridged::Fields;
use super::arrows::spelt_out;
use super::{About, BAD, DOUBTFUL, INDENT, link, outcome, time};
use sim_search::explain::{Explanation, Sibling, Step};
use sim_text::words::{WIDTH, clipped, wrapped};

/// The most lines, as far as the verdict itself is short.
const MOST_LINES: usize = 20;
/// Fewer steps explain nothing.
const FEWEST_STEPS: usize = 6;
/// The most dependencies of a cycle among transactions.
const MOST_REASONS: usize = 3;

/// The short explanation that `sim explain` prints by default.
pub fn lines(explanation: &Explanation, about: &About<'_>) -> Vec<String> {
    let mut lines = verdict(explanation, about);
    let rest = [decided(explanation, about), further(about)].concat();
    let room = MOST_LINES.saturating_sub(lines.len() + rest.len() + 2).max(FEWEST_STEPS);
    lines.push(String::new());
    let mut rows = evidence(&explanation.evidence, room);
    let has_mark = |rows: &[(&Step, Vec<String>)]| rows.iter().any(|(step, _)| step.is_only_here);
    if has_mark(&rows) {
        rows = evidence(&explanation.evidence, room - 1);
    }
    let legend = has_mark(&rows)
        .then(|| "* This line of code is not executed in the most similar run that passes.".into());
    lines.extend(rows.into_iter().flat_map(|(_, row)| row));
    lines.push(String::new());
    lines.extend(legend);
    lines.extend(rest);
    lines
}

/// The violation, without the operations that its message names only for comparison.
fn verdict(explanation: &Explanation, about: &About<'_>) -> Vec<String> {
    let Explanation { seed, property, message, seen_ns, broken_ns, .. } = explanation;
    let mut lines = vec![format!("{}, seed {seed}", about.path)];
    // The verdict on a whole history may name a later anomaly than the first.
    let at = if seen_ns == broken_ns { " at" } else { ", first seen at" };
    lines.push(format!("{BAD}VIOLATED: {property}{BAD:#}{at} {}", time(*broken_ns)));
    let (first, rest) = message.split_once('\n').unwrap_or((message, ""));
    lines.extend(wrapped(first, WIDTH - INDENT.len()));
    lines.extend(rest.lines().take_while(|line| line.starts_with(' ')).map(String::from));
    let reasons = rest.lines().skip_while(|line| *line != "because").skip(1);
    lines.extend(reasons.take(MOST_REASONS).map(|reason| reason.trim_start().to_owned()));
    for line in &mut lines[2..] {
        *line = clipped(&format!("{INDENT}{line}"), WIDTH);
    }
    lines
}

/// The best steps that fit into so many lines, in order of time, each with its lines:
/// `102.410ms A disk: Dropped(k24)    handoff.rs:86`.
fn evidence(steps: &[Step], room: usize) -> Vec<(&Step, Vec<String>)> {
    let best = || steps.iter().filter(|step| step.rank < room);
    let at = best().map(|step| step.time().to_string().len()).max().unwrap_or_default();
    let who = best().map(|step| step.who.chars().count()).max().unwrap_or_default().min(NAME);
    let indent = at + 1 + who + 1;
    let mut with_changes: Vec<usize> =
        best().filter(|it| !it.changes.is_empty()).map(|it| it.rank).collect();
    with_changes.sort_unstable();
    with_changes.truncate(WITH_CHANGES);
    let mut folds = MOST_FOLDS;
    let mut row = |step: &Step, left: usize| {
        let code = code(step);
        let width = WIDTH - indent - code.chars().count();
        let (time, name) = (step.time().to_string(), clipped(&step.who, who));
        let line = |what: &str| {
            let what = clipped(&spelt_out(what), width);
            format!("{time:>at$} {name:<who$} {what:<width$}{code}").trim_end().to_owned()
        };
        let fields = Fields::of(&step.what, &step.weights);
        // The verb that replaces an arrow takes some of the width.
        let verb = spelt_out(&step.what).len().saturating_sub(step.what.len());
        let free = width.saturating_sub(verb);
        let mut row = vec![line(&fields.abridged(free))];
        if folds > 0 && left > 1 && !fields.suffices(free) {
            folds -= 1;
            let [first, second] = fields.folded(free, WIDTH - indent - INDENT.len());
            row = vec![line(&first), format!("{:indent$}{INDENT}{second}", "")];
        }
        if with_changes.contains(&step.rank) {
            let changes = changes(step, WIDTH - indent - "sets ".len());
            row.push(format!("{:indent$}sets {changes}", ""));
        }
        row.truncate(left);
        row
    };
    let mut rows: Vec<(usize, &Step)> = best().enumerate().collect();
    rows.sort_by_key(|(_, step)| step.rank);
    let mut left = room;
    let mut rows: Vec<_> = rows
        .into_iter()
        .map_while(|(place, step)| {
            let row = row(step, left);
            left -= row.len();
            (!row.is_empty()).then_some((place, step, row))
        })
        .collect();
    rows.sort_by_key(|(place, ..)| *place);
    rows.into_iter().map(|(_, step, row)| (step, row)).collect()
}

/// The line of code of a step, after a space. A long name of a file loses its beginning, so that the number stays.
fn code(step: &Step) -> String {
    let Some(line) = &step.short else { return String::new() };
    let mark = if step.is_only_here { "*" } else { "" };
    match line.chars().count().saturating_sub(CODE) {
        0 => format!(" {mark}{line}"),
        excess => format!(" {mark}…{}", line.chars().skip(excess + 1).collect::<String>()),
    }
}

/// The first change of the state, and those of the others that fit into this width.
fn changes(step: &Step, width: usize) -> String {
    let Some((first, others)) = step.changes.split_first() else { return String::new() };
    others.iter().fold(
        Fields::of(first, &step.weights_of_change).abridged(width),
        |shown, change| {
            let longer = format!("{shown}; {change}");
            if longer.chars().count() <= width { longer } else { shown }
        },
    )
}

/// So many of the best inputs have a second line, with the changes of the state.
const WITH_CHANGES: usize = 2;
/// So many of the best steps go on in a second line, if one has no room for the values that decide.
const MOST_FOLDS: usize = 2;
/// The greatest widths of the name of a node, and of a line of code.
const NAME: usize = 11;
const CODE: usize = 26;

/// A changed decision as a clause: `message A -> B Vote#1 takes 60.0ms instead of 50.0ms`.
fn change(entry: &[(&'static str, String)], was: &[(&'static str, String)]) -> String {
    let what = entry.first().map(|(key, what)| format!("{key} {what}")).unwrap_or_default();
    let key = |entry: &[(&'static str, String)]| match entry {
        [_, (key, _)] => *key,
        _ => "",
    };
    let (new, old) = (outcome(entry), outcome(was));
    let [delay, old_delay] = [&new, &old].map(|it| it.trim_start_matches("delay "));
    match (key(entry), key(was)) {
        ("drop", _) => format!("{what} is dropped"),
        ("delay", "drop") => format!("{what} takes {delay} instead of being dropped"),
        ("delay", "delay") => format!("{what} takes {delay} instead of {old_delay}"),
        ("is", _) => format!("{what} is {new} instead of {old}"),
        _ => format!("{what} has {new} instead of {old}"),
    }
}

/// The nearest run that passes, and the decisive step.
fn decided(explanation: &Explanation, about: &About<'_>) -> Vec<String> {
    let mut told = Vec::new();
    if let Some(Sibling { entry, was, breaks_ns: None, .. }) = &explanation.sibling {
        told.push(format!("The run passes if {}.", change(entry, was)));
    }
    let mut lines: Vec<String> = told.iter().flat_map(|line| wrapped(line, WIDTH)).collect();
    if let Some(futures) = &explanation.futures
        && let Some(lost) = &futures.lost
    {
        let since = lost.point.checked_sub(1).map_or(0, |before| futures.points[before].at_ns);
        let until = futures.points[lost.point].at_ns;
        lines.push(format!(
            "The chance of failure rises most between {} and {}.",
            time(since),
            time(until)
        ));
        lines.extend(lost.events.iter().flat_map(link).take(1));
    }
    if !explanation.is_complete {
        lines.extend(wrapped(about.why_not(), WIDTH));
    }
    lines
}

fn further(about: &About<'_>) -> Vec<String> {
    let mut lines = vec![String::from(
        "Use --all for more detail, or `sim shrink` to minimise the run. To replay it:",
    )];
    lines.push(format!("{INDENT}{}", about.replay));
    lines.extend(about.drawn.map(|drawn| format!("{INDENT}{drawn}")));
    if about.is_interrupted {
        lines.push(format!("{DOUBTFUL}INTERRUPTED{DOUBTFUL:#}: the results above are incomplete"));
    }
    lines
}
