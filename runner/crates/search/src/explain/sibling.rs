//! Finds the nearest run that does not fail: the same run with one decision changed, as late as possible.

use std::collections::BTreeSet;

use sim_core::decide::{Parcel, Sent};
use sim_core::schedule::{Chosen, ChosenFate};
use sim_core::{Duration, Time};

use super::workers::{RunResult, Workers};
use super::{Case, Link, Parting, Sibling};
use sim_record::chronicle::lines::Line;
use sim_record::chronicle::{Chronicle, EventId};
use sim_record::variation::{Decision, Variation};

/// The most runs that are tried.
const MOST_RUNS: usize = 1_500;

/// A decision with another outcome.
struct Candidate<'a> {
    decision: &'a Decision,
    alternative: Chosen,
}

/// The nearest run that passes or, if none does, the one that violates the property last.
/// Also returns the lines of code that it takes.
pub(super) fn nearest(case: &Case<'_>) -> Option<(Sibling, BTreeSet<Line>)> {
    let Case { ref workers, run, broken, .. } = *case;
    workers.progress.is_at(|| String::from("looking for a change that prevents the violation"));
    let before = case.relevant_decisions().rev().filter(|it| it.time <= broken);
    let candidates = before.flat_map(|decision| {
        let others = alternatives(decision, broken).into_iter();
        others.map(move |alternative| Candidate { decision, alternative })
    });
    let candidates: Vec<Candidate<'_>> = candidates.take(MOST_RUNS).collect();
    let variations: Vec<Variation> = candidates
        .iter()
        .map(|candidate| Variation::choosing(candidate.alternative.clone()))
        .collect();
    let results = attempt_until_prevented(case, &variations);
    let passed = results.iter().position(|how| *how == RunResult::Passed);
    let postponed = || {
        let later = results.iter().enumerate().filter_map(|(place, how)| match how {
            RunResult::Broke(time) if *time > broken => Some((*time, std::cmp::Reverse(place))),
            _ => None,
        });
        later.max().map(|(_, place)| place.0)
    };
    let place = passed.or_else(postponed)?;
    let how = results[place];
    let candidate = &candidates[place];
    let (chosen, is_threshold) = least_change(workers, candidate, how);
    let breaks = match how {
        RunResult::Broke(time) => Some(time.as_nanos()),
        RunResult::Passed | RunResult::Other => None,
    };
    let variation = Variation::choosing(chosen.clone());
    let (other, lines) = workers.scenario.chronicle_with_lines(workers.seed, &variation, false);
    let number = candidate.decision.event;
    let event = run.events.iter().position(|event| event.number == number);
    let event = event.expect("relevant events are recorded");
    let sibling = Sibling {
        entry: workers.scenario.entry(&chosen),
        was: workers.scenario.entry(&candidate.decision.chosen),
        at_ns: candidate.decision.time.as_nanos(),
        event,
        is_threshold,
        breaks_ns: breaks,
        parting: parting(run, &other),
    };
    Some((sibling, lines.iter().map(|(_, line)| line).collect()))
}

/// The results of the variations, up to the first that prevents the violation.
fn attempt_until_prevented(case: &Case<'_>, variations: &[Variation]) -> Vec<RunResult> {
    let mut results: Vec<RunResult> = Vec::new();
    loop {
        let tried =
            case.workers.attempt_all(&variations[results.len()..], |how| how == RunResult::Passed);
        results.extend(tried);
        let Some(last) =
            results.len().checked_sub(1).filter(|last| results[*last] == RunResult::Passed)
        else {
            return results;
        };
        if prevents(case, &variations[last]) {
            return results;
        }
        results[last] = RunResult::Other;
    }
}

/// Whether a run that passes gives its clients the same answers. If an operation that the violation names gets no reply
/// at all, the violation is hidden and not prevented.
fn prevents(case: &Case<'_>, variation: &Variation) -> bool {
    let mut blamed = case.run.operations.iter().filter(|it| it.is_blamed && it.is_ok).peekable();
    if blamed.peek().is_none() {
        return true;
    }
    let (other, _) =
        case.workers.scenario.chronicle_with_lines(case.workers.seed, variation, false);
    blamed.all(|one| other.operations.iter().any(|it| it.id == one.id && it.is_ok))
}

/// Other outcomes of a decision: later than all that led to the violation, earlier, and not at all.
fn alternatives(decision: &Decision, broken: Time) -> Vec<Chosen> {
    let too_late = broken.since(decision.time).as_nanos();
    let lengths = |is: Duration| {
        let is = is.as_nanos();
        let later = is.saturating_add(too_late).next_multiple_of(A_MILLISECOND);
        let sooner = is / 10 - is / 10 % ROUND_NS;
        [Duration::from_nanos(later), Duration::from_nanos(sooner)]
    };
    match &decision.chosen {
        // A late or lost reply would only hide the violation from the client.
        Chosen::Message { sent: Sent { what: Parcel::Reply, .. }, .. } => Vec::new(),
        Chosen::Message { sent, nth, fate } => {
            let message = |fate| Chosen::Message { sent: *sent, nth: *nth, fate };
            match fate {
                ChosenFate::Lost => {
                    let after = Some(Duration::from_millis(1));
                    vec![message(ChosenFate::Arrives { after, copy: None })]
                }
                ChosenFate::Arrives { after, copy } => {
                    let delays = lengths(after.unwrap_or(Duration::ZERO))
                        .map(|after| ChosenFate::Arrives { after: Some(after), copy: *copy });
                    // A lost request would hide the violation, not prevent it.
                    let lost = (sent.what != Parcel::Request).then_some(ChosenFate::Lost);
                    delays.into_iter().chain(lost).map(message).collect()
                }
            }
        }
        Chosen::Timer { seat, timer, nth, is } => {
            let timer = |is| Chosen::Timer { seat: *seat, timer: timer.clone(), nth: *nth, is };
            lengths(*is).map(timer).into()
        }
        Chosen::Sync { seat, nth, is } => {
            let sync = |is| Chosen::Sync { seat: *seat, nth: *nth, is };
            lengths(*is).map(sync).into()
        }
        Chosen::Choice { seat, nth, is } => {
            let others = (0..decision.of.min(MOST_CHOICES)).filter(|other| other != is);
            others.map(|is| Chosen::Choice { seat: *seat, nth: *nth, is }).collect()
        }
        Chosen::Left { .. } | Chosen::Crash { .. } | Chosen::Gap { .. } => Vec::new(),
    }
}

const MOST_CHOICES: u64 = 4;
const A_MILLISECOND: u64 = 1_000_000;

/// The smallest change of a length that still prevents the violation, found by bisection; and whether there is one.
fn least_change(
    workers: &Workers<'_>,
    candidate: &Candidate<'_>,
    how: RunResult,
) -> (Chosen, bool) {
    let as_found = || (candidate.alternative.clone(), false);
    if how != RunResult::Passed {
        return as_found();
    }
    let (Some(mut fails), Some(mut passes)) =
        (length(&candidate.decision.chosen), length(&candidate.alternative))
    else {
        return as_found();
    };
    while fails.abs_diff(passes) > PRECISION_NS {
        let middle = fails.midpoint(passes);
        let chosen = with_length(&candidate.alternative, middle);
        match workers.attempt(&Variation::choosing(chosen)) {
            Some(RunResult::Passed) => passes = middle,
            Some(_) => fails = middle,
            None => return as_found(),
        }
    }
    // A round length is easier to read. If it does not work, the exact one does.
    let rounded = match passes > fails {
        true => passes.next_multiple_of(ROUND_NS),
        false => passes - passes % ROUND_NS,
    };
    let rounded = with_length(&candidate.alternative, rounded);
    match workers.attempt(&Variation::choosing(rounded.clone())) {
        Some(RunResult::Passed) => (rounded, true),
        _ => (with_length(&candidate.alternative, passes), true),
    }
}

const PRECISION_NS: u64 = 1_000;
const ROUND_NS: u64 = 10_000;

/// The length that a decision sets, in nanoseconds.
const fn length(chosen: &Chosen) -> Option<u64> {
    match chosen {
        Chosen::Message { fate: ChosenFate::Arrives { after: Some(after), .. }, .. } => {
            Some(after.as_nanos())
        }
        Chosen::Timer { is, .. } | Chosen::Sync { is, .. } => Some(is.as_nanos()),
        _ => None,
    }
}

fn with_length(chosen: &Chosen, nanos: u64) -> Chosen {
    let mut other = chosen.clone();
    let length = Duration::from_nanos(nanos);
    match &mut other {
        Chosen::Message { fate: ChosenFate::Arrives { after, .. }, .. } => *after = Some(length),
        Chosen::Timer { is, .. } | Chosen::Sync { is, .. } => *is = length,
        _ => {}
    }
    other
}

/// The first event in which two runs differ.
fn parting(run: &Chronicle, other: &Chronicle) -> Option<Parting> {
    let shown = |run: &Chronicle, id: EventId| {
        run.events.get(id.0).map(|event| (event.time, event.place, run.headline(id)))
    };
    let longest = run.events.len().max(other.events.len());
    let parted = (0..longest).map(EventId).find(|id| shown(run, *id) != shown(other, *id))?;
    let link = |run: &Chronicle| (parted.0 < run.events.len()).then(|| Link::of(run, parted));
    Some(Parting { here: link(run), there: link(other) })
}
