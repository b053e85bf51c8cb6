//! Writes a run's random choices into the scenario's `schedule`, so that they stay the same while the shrinker changes
//! other parts of the scenario. Most of these schedule entries can be removed again later.

use std::collections::BTreeMap;

use sim_core::internal::process::host::TASK_DELAY;
use sim_core::{Duration, Time};
use sim_run::choices::explicit::InterruptedStep;
use sim_run::seed::options::RunOptions;
use sim_run::trace::run_trace::{EventKind, RunTrace, TraceCaptureOptions};
use sim_scenario::schedule_entry::{ScheduleEntryFields, as_node, mid_step_crash};
use sim_text::names;
use sim_yaml::Node;

use super::draft::{CandidateScenario, length};
use super::oracle::SeedPolicy;
use super::search::Shrinker;
use super::settings::{usable_lengths, without_randomness};

/// Requires a scenario to fail with each of 32 seeds. If it does, the failure is assumed not to depend on random
/// choices.
pub(super) const EVERY: SeedPolicy = SeedPolicy::Every(32);

/// Replaces event-triggered faults with fixed-time faults and schedule entries that reproduce what they did in the
/// failing run.
pub(super) fn resolve_triggers(search: &mut Shrinker<'_>) -> bool {
    with_resolved_triggers(search, &search.best)
        .is_some_and(|explicit| search.try_candidate(explicit))
}

/// Returns the candidate of [`resolve_triggers`], or `None` if no fault is triggered by an event. The faults are taken
/// from a run of `observed`, which is the current scenario or a beginning of it.
pub(super) fn with_resolved_triggers(
    search: &Shrinker<'_>,
    observed: &CandidateScenario,
) -> Option<CandidateScenario> {
    let best = &search.best;
    // An upgrade keeps its trigger, because the run does not record its config.
    let waits = |fault: &Node| fault.get("when").is_some() && fault.get("upgrade").is_none();
    if !best.list("faults").iter().any(waits) {
        return None;
    }
    let explicit = search.oracle.load(observed)?.spell_out(best.seed);
    let mut faults = best.list("faults").to_vec();
    faults.retain(|fault| !waits(fault));
    faults.extend(explicit.sprung);
    let mut schedule = best.list("schedule").to_vec();
    schedule.extend(explicit.tampered.iter().map(|entry| as_node(entry)));
    schedule.extend(explicit.triggered.iter().map(|(cut, lasting)| crash(cut, *lasting)));
    Some(best.with_list("faults", faults).with_list("schedule", schedule))
}

/// Replaces random mid-step crashes with scheduled crashes at the same steps.
pub(super) fn pin_crashes(search: &mut Shrinker<'_>) -> bool {
    let best = search.best.clone();
    let mid_step = |fault: &Node| fault.get("mid_step").is_some();
    if !best.list("faults").iter().any(mid_step) {
        return false;
    }
    let Some(scenario) = search.oracle.load(&best) else { return false };
    let cuts = scenario.spell_out(best.seed).cuts;
    let mut faults = best.list("faults").to_vec();
    let mut schedule = best.list("schedule").to_vec();
    for cut in cuts {
        let place = faults.iter().rposition(|fault| mid_step(fault) && is_cause(fault, &cut));
        if let Some(place) = place {
            let fault = faults.remove(place);
            let until = time(fault.get("until"));
            schedule.push(crash(&cut, until.map(|until| until.since(cut.at))));
        }
    }
    let pinned = best.with_list("faults", faults).with_list("schedule", schedule);
    search.first_of(SeedPolicy::Own, &[pinned]).is_some()
}

/// Tries to make the scenario fail regardless of the seed, if necessary by writing all of its random choices into the
/// schedule. If this succeeds, the shrinker only accepts further changes that still fail on every seed.
pub(super) fn pin_decisions(search: &mut Shrinker<'_>) -> bool {
    let best = search.best.clone();
    let mut candidates = vec![best.clone()];
    candidates.extend(pinned(search, &best));
    let is_pinned = search.first_of(EVERY, &candidates).is_some();
    if is_pinned {
        search.seeds = EVERY;
    }
    is_pinned
}

/// Returns candidate scenarios that reproduce the run without randomness. Each random range is replaced with a
/// constant, and schedule entries are added to restore the values from the original run.
fn pinned(search: &Shrinker<'_>, draft: &CandidateScenario) -> Vec<CandidateScenario> {
    let Some(scenario) = search.oracle.load(draft) else { return Vec::new() };
    let recording = scenario.record(draft.seed);
    // The duration of the timer that led to the violation may be the bug. If the schedule contained that duration, the
    // corrected code would fail too. Without a control, the shrinker would not notice.
    let trace = search.oracle.preconditions.are_enforced.then(|| {
        scenario.run(draft.seed, RunOptions::capturing(TraceCaptureOptions::default())).captured
    });
    let suspect = trace.as_ref().and_then(violating_timer);
    let fixed_to = |which: usize| {
        let fixed = without_randomness(draft, which, &search.oracle.preconditions);
        let scenario = search.oracle.load(&fixed)?;
        // Replay with several other seeds to find out which choices still depend on the seed. A single seed is not
        // enough, because it could produce the same choice by coincidence.
        let mut drawn: BTreeMap<(&str, String), Vec<(&str, String)>> = BTreeMap::new();
        for other in (0..COMPARED_SEEDS).filter(|other| *other != draft.seed) {
            if search.is_over() {
                return None;
            }
            let retraced = scenario.retrace(other, &recording).ok()?;
            let is_fair = |entry: &_| suspect.is_none() || scheduled_timer(entry) != suspect;
            let entries = retraced.entries.into_iter().filter(is_fair);
            drawn.extend(entries.filter_map(|entry| Some((entry.first()?.clone(), entry))));
        }
        let mut schedule = fixed.list("schedule").to_vec();
        schedule.extend(drawn.values().map(|entry| as_node(entry)));
        Some(fixed.with_list("schedule", schedule))
    };
    (0..usable_lengths(&search.oracle.preconditions)).filter_map(fixed_to).collect()
}

/// Returns the kind of timer that a node was handling when it violated a property, if it was handling one.
fn violating_timer(trace: &RunTrace) -> Option<String> {
    let step = trace.event(trace.causes(trace.violation?).next()?);
    let EventKind::Timer(timer) = &step.what else { return None };
    kind_of_timer(timer)
}

/// Returns the kind of timer whose duration a schedule entry sets, such as `Retry` for `choice: A Retry(7)#2`.
fn scheduled_timer(entry: &ScheduleEntryFields) -> Option<String> {
    let (_, choice) = entry.iter().find(|(key, _)| *key == "choice")?;
    let (_node, numbered) = choice.split_once(' ')?;
    kind_of_timer(numbered.rsplit_once('#')?.0)
}

/// Returns the name of a timer without its arguments. Returns `None` for the delay of an async task, because the
/// simulator chooses that duration, not the code under test.
fn kind_of_timer(timer: &str) -> Option<String> {
    (timer != TASK_DELAY).then(|| names::timer(&format_args!("{timer}")))
}

/// The number of seeds to compare when testing whether a choice depends on the seed. With this many, they are unlikely
/// to all produce the same choice by coincidence.
const COMPARED_SEEDS: u64 = 8;

/// Returns whether the scenario entry `fault` is responsible for the mid-step crash `cut`.
fn is_cause(fault: &Node, cut: &InterruptedStep) -> bool {
    let names = fault.get("crash").and_then(Node::text).unwrap_or_default();
    let begins = time(fault.get("at")).unwrap_or(Time::MAX);
    let ends = time(fault.get("until")).unwrap_or(Time::MAX);
    names == cut.node && begins <= cut.at && cut.at < ends
}

/// Builds the schedule entry that reproduces a mid-step crash.
fn crash(cut: &InterruptedStep, lasting: Option<Duration>) -> Node {
    mid_step_crash(&cut.node, &cut.step, cut.after, lasting)
}

fn time(node: Option<&Node>) -> Option<Time> {
    Some(Time::ZERO + length(node)?)
}
