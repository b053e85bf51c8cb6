//! An explanation on one screen: the verdict, the steps that are evidence with their lines of code, and what decided.

use super::{About, BAD, DOUBTFUL, INDENT, link, outcome, time};
use crate::search::explain::{Explanation, Sibling, Step};
use crate::text::words::{WIDTH, clipped, wrapped};

/// The most lines, as far as the verdict itself is short.
const MOST_LINES: usize = 20;
/// Fewer steps explain nothing.
const FEWEST_STEPS: usize = 6;

pub(crate) fn lines(explanation: &Explanation, about: &About<'_>) -> Vec<String> {
    let mut lines = verdict(explanation, about);
    let rest = [decided(explanation, about), further(about)].concat();
    let room = MOST_LINES.saturating_sub(lines.len() + rest.len() + 2).max(FEWEST_STEPS);
    lines.push(String::new());
    lines.extend(evidence(&explanation.evidence, room));
    lines.push(String::new());
    lines.extend(rest);
    lines
}

/// The violation, without the operations that its message names only for comparison.
fn verdict(explanation: &Explanation, about: &About<'_>) -> Vec<String> {
    let Explanation { seed, property, message, seen_ns, broken_ns, .. } = explanation;
    let mut lines = vec![format!("{}, seed {seed}", about.path)];
    // The verdict on a whole history may name a later anomaly than the first.
    let at = if seen_ns == broken_ns { " at" } else { ", first at" };
    lines.push(format!("{BAD}VIOLATED: {property}{BAD:#}{at} {}", time(*broken_ns)));
    let (first, rest) = message.split_once('\n').unwrap_or((message, ""));
    lines.extend(wrapped(first, WIDTH - INDENT.len()));
    lines.extend(rest.lines().take_while(|line| line.starts_with(' ')).map(String::from));
    for line in &mut lines[2..] {
        *line = clipped(&format!("{INDENT}{line}"), WIDTH);
    }
    lines
}

/// The best steps that fit into so many lines, in order of time:
/// `102.410ms  A  disk: Dropped(k24)    handoff.rs:86`.
fn evidence(steps: &[Step], room: usize) -> Vec<String> {
    let width = |text: fn(&Step) -> &str, most| {
        steps.iter().map(|step| text(step).chars().count()).max().unwrap_or(0).min(most)
    };
    let who = width(|step| &step.who, 12);
    let code = width(|step| step.short.as_deref().unwrap_or_default(), 26);
    let text = WIDTH - TIME - 1 - who - 2 - 2 - code;
    let row = |step: &Step| {
        let mut what = wrapped(&step.what, text);
        if step.rank >= IN_FULL {
            what = vec![step.what.clone()];
        } else if what.len() > 2 {
            what[1] = clipped(&what[1..].join(" "), text);
            what.truncate(2);
        }
        let at = step.time().to_string();
        let line = clipped(step.short.as_deref().unwrap_or_default(), code);
        let mark = if step.is_only_here { '*' } else { ' ' };
        let (name, first) = (clipped(&step.who, who), clipped(&what[0], text));
        let first = format!("{at:>TIME$} {name:<who$}  {first:<text$} {mark}{line:>code$}");
        let rest = what.iter().skip(1).map(|rest| format!("{:1$}{rest}", "", TIME + who + 3));
        std::iter::once(first.trim_end().to_owned()).chain(rest).collect::<Vec<_>>()
    };
    let mut rows: Vec<(usize, usize, Vec<String>)> =
        steps.iter().enumerate().map(|(place, step)| (step.rank, place, row(step))).collect();
    rows.sort_by_key(|(rank, ..)| *rank);
    let mut left = room;
    rows.retain(|(.., row)| {
        let fits = row.len() <= left;
        left = if fits { left - row.len() } else { 0 };
        fits
    });
    rows.sort_by_key(|(_, place, _)| *place);
    rows.into_iter().flat_map(|(.., row)| row).collect()
}

/// So many of the best steps may have two lines.
const IN_FULL: usize = 4;
/// The width of a time: `12345.678ms`.
const TIME: usize = 11;

/// The lines that only this run takes, the nearest run that passes, and the decisive step.
fn decided(explanation: &Explanation, about: &About<'_>) -> Vec<String> {
    let mut told = Vec::new();
    if explanation.evidence.iter().any(|step| step.is_only_here) {
        told.push(String::from("* The nearest run that passes never takes this line."));
    }
    if let Some(Sibling { entry, was, breaks_ns: None, .. }) = &explanation.sibling {
        let what = entry.first().map(|(key, what)| format!("{key} {what}")).unwrap_or_default();
        told.push(format!("It passes with {what}: {}, not {}.", outcome(entry), outcome(was)));
    }
    let mut lines: Vec<String> = told.iter().flat_map(|line| wrapped(line, WIDTH)).collect();
    if let Some(futures) = &explanation.futures
        && let Some(lost) = &futures.lost
    {
        let since = lost.point.checked_sub(1).map_or(0, |before| futures.points[before].at_ns);
        let until = futures.points[lost.point].at_ns;
        lines.push(format!("The decisive step is between {} and {}.", time(since), time(until)));
        lines.extend(lost.events.iter().flat_map(link).take(1));
    }
    if !explanation.is_complete {
        lines.extend(wrapped(&about.why_not().replace("that was known", "all was tried"), WIDTH));
    }
    lines
}

fn further(about: &About<'_>) -> Vec<String> {
    let mut lines =
        vec![String::from("--all shows the chains of causes and more. To see the run:")];
    lines.push(format!("{INDENT}{}", about.replay));
    lines.extend(about.drawn.map(|drawn| format!("{INDENT}{drawn}")));
    if about.is_interrupted {
        lines.push(format!("{DOUBTFUL}INTERRUPTED{DOUBTFUL:#}: these are the results until then"));
    }
    lines
}
