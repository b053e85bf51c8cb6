//! Searches for a known bug by running consecutive seeds until one violates a property.

use std::ops::Range;
use std::sync::atomic::{AtomicBool, Ordering};

use sim_core::subject::Flaw;
use sim_core::{Duration, Time};
use sim_run::report::RunReport;
use sim_run::scenario::RunnableScenario;

/// The result of one search.
#[derive(Clone, Debug)]
pub struct SearchResult {
    /// The first seed of the search.
    pub from: u64,
    /// The number of seeds that ran, including the one that failed.
    pub seeds: u64,
    /// The total simulated time across all runs, in nanoseconds.
    pub simulated_ns: u128,
    /// The total number of events in all runs.
    pub events: u64,
    /// The violation, if there was one.
    pub found: Option<DetectedViolation>,
    /// The number of seeds for which a run with the bug disabled reached the situation that would trigger the bug.
    pub triggered: u64,
    /// The first seed that failed even with the bug switched off, and the property that it violated.
    pub innocent_failed: Option<(u64, &'static str)>,
}

/// The violation that ended a search.
#[derive(Clone, Debug)]
pub struct DetectedViolation {
    /// The seed that failed.
    pub seed: u64,
    /// The first property that the run violated.
    pub property: &'static str,
}

/// Runs the `flawed` scenario with consecutive seeds until a run fails. If a `correct` scenario is given, it is also
/// run with each of those seeds.
pub(super) fn search(
    flawed: &RunnableScenario,
    correct: Option<&RunnableScenario>,
    flaw: &Flaw,
    seeds: Range<u64>,
    stop: &AtomicBool,
) -> Option<SearchResult> {
    let trigger = flaw.trigger;
    let messages = flawed.expectations().words.messages;
    let kind = messages.iter().position(|message| *message == trigger);
    let is_triggered = |outcome: &RunReport| {
        let counters = &outcome.counters;
        let sent = kind.and_then(|kind| counters.kinds.get(kind)).copied().unwrap_or(0);
        sent > 0 || counters.reached.iter().any(|(point, _)| *point == trigger)
    };
    let mut search = SearchResult {
        from: seeds.start,
        seeds: 0,
        simulated_ns: 0,
        events: 0,
        found: None,
        triggered: 0,
        innocent_failed: None,
    };
    let (mut flawed, mut correct) = (flawed.worker(), correct.map(RunnableScenario::worker));
    for seed in seeds {
        if stop.load(Ordering::Relaxed) {
            return None;
        }
        let outcome = flawed.run(seed);
        search.seeds += 1;
        search.simulated_ns += u128::from(outcome.ended.since(Time::ZERO).as_nanos());
        search.events += outcome.counters.events;
        if let Some(correct) = &mut correct {
            let outcome = correct.run(seed);
            search.triggered += u64::from(is_triggered(&outcome));
            let failed = failure(&outcome).map(|property| (seed, property));
            search.innocent_failed = search.innocent_failed.or(failed);
        }
        // A flaw's own scenario must show the property that it names, although the ending may notice other damage on an
        // earlier seed.
        let counts = |property: &str| {
            let is_named = property == flaw.breaks || flaw.or_breaks.contains(&property);
            is_named || correct.is_none() || !outcome.ending.has_failed
        };
        if let Some((property, _)) = outcome.violated().filter(|(property, _)| counts(property)) {
            search.found = Some(DetectedViolation { seed, property });
            break;
        }
    }
    Some(search)
}

/// Returns the name of the property that the run violated or whose check was inconclusive. Returns `None` if the run
/// passed.
fn failure(outcome: &RunReport) -> Option<&'static str> {
    let violated = outcome.violated().map(|(property, _)| property);
    violated.or_else(|| outcome.undecided().map(|(property, _)| property))
}

impl SearchResult {
    /// Returns the total simulated time across all runs.
    pub fn simulated(&self) -> Duration {
        Duration::from_nanos(u64::try_from(self.simulated_ns).unwrap_or(u64::MAX))
    }
}
