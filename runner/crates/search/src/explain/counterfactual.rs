//! Finds the nearest run that does not fail: the same run with one decision changed, as late as possible.
//!
//! A decision only gets values that the scenario can draw for it. Any other value, such as an election timeout outside
//! its range, would prevent many failures and explain none.

use std::collections::{BTreeMap, BTreeSet};

use sim_core::decide::{Sent, TrafficKind};
use sim_core::rng::Key;
use sim_core::schedule::{Chosen, ScheduledFate};
use sim_core::sim::Reseed;
use sim_core::{Duration, Time};

use super::workers::{RunResult, VariationRunner};
use super::{Counterfactual, Divergence, EventSummary, FailingRun};
use crate::threads::in_parallel;
use sim_record::chronicle::lines::Line;
use sim_record::chronicle::{EventId, RunTrace};
use sim_record::variation::{Decision, Variation};

/// The maximum number of instants at which decisions are changed, counting back from the violation.
const MAX_INSTANTS: usize = 200;
/// The number of instants that are prepared at a time.
const BATCH: usize = 10;
/// How often the decisions of an instant are drawn again, to find the values that they can have.
const REDRAWS: u64 = 8;

/// A decision together with an alternative outcome to try.
struct Candidate<'a> {
    decision: &'a Decision,
    alternative: Chosen,
}

/// Finds the most similar run that passes or, if none does, the one that violates the property latest. Also returns the
/// source lines that it executes.
pub(super) fn nearest(case: &FailingRun<'_>) -> Option<(Counterfactual, BTreeSet<Line>)> {
    let FailingRun { ref workers, run, violated_at, .. } = *case;
    workers.progress.is_at(|| String::from("looking for a change that prevents the violation"));
    let mut instants: BTreeMap<Time, Vec<&Decision>> = BTreeMap::new();
    for decision in case.relevant_decisions().rev().filter(|it| it.time <= violated_at) {
        instants.entry(decision.time).or_default().push(decision);
    }
    let instants: Vec<Vec<&Decision>> = instants.into_values().rev().take(MAX_INSTANTS).collect();
    let (mut candidates, mut results) = (Vec::new(), Vec::new());
    for batch in instants.chunks(BATCH) {
        let redraw = |number: usize| Some(redrawn(workers, &batch[number]));
        let drawn = in_parallel(workers.jobs, batch.len(), || redraw, |_| false);
        let drawn: Vec<Candidate<'_>> = drawn.into_iter().flatten().flatten().collect();
        let variations: Vec<Variation> =
            drawn.iter().map(|it| Variation::choosing(it.alternative.clone())).collect();
        results.extend(attempt_until_prevented(case, &variations));
        candidates.extend(drawn);
        if results.last() == Some(&RunResult::Passed) || workers.deadline.is_over() {
            break;
        }
    }
    let passed = results.iter().position(|result| *result == RunResult::Passed);
    let postponed = || {
        let later = results.iter().enumerate().filter_map(|(place, result)| match result {
            RunResult::Violated(time) if *time > violated_at => {
                Some((*time, std::cmp::Reverse(place)))
            }
            _ => None,
        });
        later.max().map(|(_, place)| place.0)
    };
    let place = passed.or_else(postponed)?;
    let result = results[place];
    let candidate = &candidates[place];
    let (chosen, is_threshold) = least_change(workers, candidate, result);
    let breaks = match result {
        RunResult::Violated(time) => Some(time.as_nanos()),
        RunResult::Passed | RunResult::Other => None,
    };
    let variation = Variation::choosing(chosen.clone());
    let (other, lines) = workers.scenario.chronicle_with_lines(workers.seed, &variation, false);
    let number = candidate.decision.event;
    let event = run.events.iter().position(|event| event.number == number);
    let event = event.expect("relevant events are recorded");
    let sibling = Counterfactual {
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
fn attempt_until_prevented(case: &FailingRun<'_>, variations: &[Variation]) -> Vec<RunResult> {
    let mut results: Vec<RunResult> = Vec::new();
    loop {
        let tried = case
            .workers
            .attempt_all(&variations[results.len()..], |result| result == RunResult::Passed);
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

/// Whether a passing variation still answers the operations that the violation names. If one of them gets no reply, the
/// variation only hides the violation.
fn prevents(case: &FailingRun<'_>, variation: &Variation) -> bool {
    let mut blamed = case.run.operations.iter().filter(|it| it.is_blamed && it.is_ok).peekable();
    if blamed.peek().is_none() {
        return true;
    }
    let (other, _) =
        case.workers.scenario.chronicle_with_lines(case.workers.seed, variation, false);
    blamed.all(|one| other.operations.iter().any(|it| it.id == one.id && it.is_ok))
}

/// Finds alternative outcomes for the decisions of one instant, by drawing them again from other seeds.
fn redrawn<'a>(workers: &VariationRunner<'_>, decisions: &[&'a Decision]) -> Vec<Candidate<'a>> {
    let at = decisions[0].time;
    let mut drawn: Vec<Chosen> = Vec::new();
    for number in (0..REDRAWS).take_while(|_| !workers.deadline.is_over()) {
        let reseeds = vec![Reseed { at, seed: Key::new(workers.seed).about(number).word() }];
        let until = Some(at.saturating_add(Duration::from_nanos(1)));
        let variation = Variation { reseeds, until, ..Variation::default() };
        let made = workers.scenario.decisions(workers.seed, &variation).into_iter();
        drawn.extend(made.filter(|it| it.time == at).map(|it| it.chosen));
    }
    let candidates = |&decision: &&'a Decision| {
        let others = alternatives(&decision.chosen, &drawn).into_iter();
        others.map(move |alternative| Candidate { decision, alternative })
    };
    decisions.iter().flat_map(candidates).collect()
}

/// Selects the drawn outcomes that differ most from the original: the longest and shortest durations, and all outcomes
/// that are not durations.
fn alternatives(original: &Chosen, drawn: &[Chosen]) -> Vec<Chosen> {
    let others = drawn.iter().filter(|it| *it != original && is_same_decision(it, original));
    let others: Vec<&Chosen> = others.filter(|it| !hides_the_violation(it)).collect();
    let lengths = || others.iter().copied().filter(|it| length(it).is_some());
    let extremes = [lengths().max_by_key(|it| length(it)), lengths().min_by_key(|it| length(it))];
    let without_length = others.iter().copied().filter(|it| length(it).is_none());
    let mut alternatives: Vec<Chosen> = Vec::new();
    for other in extremes.into_iter().flatten().chain(without_length) {
        if !alternatives.contains(other) {
            alternatives.push(other.clone());
        }
    }
    alternatives
}

fn is_same_decision(one: &Chosen, other: &Chosen) -> bool {
    use Chosen::{Choice, Message, Sync, Timer};
    match (one, other) {
        (Message { sent, nth, .. }, Message { sent: same, nth: n, .. }) => (sent, nth) == (same, n),
        (Timer { seat, timer, nth, .. }, Timer { seat: s, timer: t, nth: n, .. }) => {
            (seat, timer, nth) == (s, t, n)
        }
        (Sync { seat, nth, .. }, Sync { seat: s, nth: n, .. })
        | (Choice { seat, nth, .. }, Choice { seat: s, nth: n, .. }) => (seat, nth) == (s, n),
        _ => false,
    }
}

/// A late or lost reply, or a lost request, would only keep the client from seeing the violation.
const fn hides_the_violation(chosen: &Chosen) -> bool {
    matches!(
        chosen,
        Chosen::Message { sent: Sent { what: TrafficKind::Reply, .. }, .. }
            | Chosen::Message {
                sent: Sent { what: TrafficKind::Request, .. },
                fate: ScheduledFate::Lost,
                ..
            }
    )
}

/// Bisects for the smallest change of a duration that still prevents the violation. The flag says whether such a
/// threshold was found.
fn least_change(
    workers: &VariationRunner<'_>,
    candidate: &Candidate<'_>,
    result: RunResult,
) -> (Chosen, bool) {
    let as_found = || (candidate.alternative.clone(), false);
    if result != RunResult::Passed {
        return as_found();
    }
    let (Some(mut fails), Some(mut passes)) =
        (length(&candidate.decision.chosen), length(&candidate.alternative))
    else {
        return as_found();
    };
    let drawn = passes;
    while fails.abs_diff(passes) > PRECISION_NS {
        let middle = fails.midpoint(passes);
        let chosen = with_length(&candidate.alternative, middle);
        match workers.attempt(&Variation::choosing(chosen)) {
            Some(RunResult::Passed) => passes = middle,
            Some(_) => fails = middle,
            None => return as_found(),
        }
    }
    // Prefer a round duration, which is easier to read, and fall back to the exact one.
    let rounded = match passes > fails {
        true => passes.next_multiple_of(ROUND_NS),
        false => passes - passes % ROUND_NS,
    };
    // Do not round past the drawn value, because that could leave the configured range.
    let rounded = rounded.clamp(drawn.min(passes), drawn.max(passes));
    let rounded = with_length(&candidate.alternative, rounded);
    match workers.attempt(&Variation::choosing(rounded.clone())) {
        Some(RunResult::Passed) => (rounded, true),
        _ => (with_length(&candidate.alternative, passes), true),
    }
}

const PRECISION_NS: u64 = 1_000;
const ROUND_NS: u64 = 10_000;

/// The duration that a decision sets, in nanoseconds.
const fn length(chosen: &Chosen) -> Option<u64> {
    match chosen {
        Chosen::Message { fate: ScheduledFate::Arrives { after: Some(after), .. }, .. } => {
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
        Chosen::Message { fate: ScheduledFate::Arrives { after, .. }, .. } => *after = Some(length),
        Chosen::Timer { is, .. } | Chosen::Sync { is, .. } => *is = length,
        _ => {}
    }
    other
}

/// The first event in which two runs differ.
fn parting(run: &RunTrace, other: &RunTrace) -> Option<Divergence> {
    let shown = |run: &RunTrace, id: EventId| {
        run.events.get(id.0).map(|event| (event.time, event.place, run.headline(id)))
    };
    let longest = run.events.len().max(other.events.len());
    let parted = (0..longest).map(EventId).find(|id| shown(run, *id) != shown(other, *id))?;
    let link =
        |run: &RunTrace| (parted.0 < run.events.len()).then(|| EventSummary::of(run, parted));
    Some(Divergence { here: link(run), there: link(other) })
}
