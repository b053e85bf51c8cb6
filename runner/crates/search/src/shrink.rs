//! Shrinks a failing run to the smallest scenario that fails in the same way.
//!
//! Each smaller candidate is written out as scenario text, loaded like any other scenario, and run. The shrinker is
//! therefore independent of any protocol, and every result can be saved to a file. A candidate is accepted if it
//! violates the same property as the original, and if a correct implementation would still pass it. The `control`,
//! `fault_model` and `preconditions` modules check the second condition.
//!
//! Shrinking has three phases:
//! 1. Remove large parts of the scenario at once, which takes only a few runs.
//! 2. Remove everything else that is not needed. A removal may change the remaining random choices, so each candidate
//!    is also tried with a few other seeds. If a swarm generated the run and too much remains, search for the same
//!    failure in scenarios that are arranged differently, or in all interleavings of a few requests.
//! 3. Replace the random choices with a fixed schedule, so that the run fails on every seed, and try all removals
//!    again.
//!
//! Finally, `regression_plan` chooses the variations with which the result keeps finding its bug after the code changes.

mod batches;
mod budget;
mod coarse;
mod control;
mod crash_steps;
mod draft;
mod ending;
mod exhaustive;
mod fault_model;
mod header;
mod lists;
mod losses;
mod mutations;
mod nodes;
mod oracle;
mod outages;
mod pauses;
mod pins;
mod preconditions;
mod recovery;
mod regression;
mod regression_plan;
mod requests;
mod search;
mod server_ending;
mod servers;
mod settings;
mod signature;
mod size;
mod strategies;
mod test_commands;
#[cfg(test)]
mod testing;
mod times;
mod tournament;
mod variation;
mod walk;

use std::sync::atomic::AtomicBool;
use std::sync::{Mutex, PoisonError};

use sim_core::Duration;
use sim_core::internal::check::builtin;
use sim_core::internal::plan::ClientSettings;
use sim_run::catalogue::Catalogue;
use sim_run::report::RunReport;
use sim_scenario::NodeKind;
use sim_scenario::ending::STAYS_UP;
use sim_yaml::{Node, list, map, scalar};

use self::batches::BatchSearch;
use self::budget::ShrinkBudget;
use self::draft::CandidateScenario;
use self::fault_model::ModelLimits;
use self::oracle::{CandidateTester, SeedPolicy};
use self::outages::OutageLimits;
use self::preconditions::ShrinkConstraints;
use self::search::Shrinker;
use self::signature::{FailureFingerprint, MatchStrictness};
use crate::budget::Deadline;
use crate::progress::Spinner;

pub use self::control::{ReferenceImplementation, ReferenceRunResult};
pub use self::header::{FailureOrigin, ScenarioHeader};
pub(crate) use self::pauses::{FEW_PAUSES, without_pauses};
pub use self::regression::{
    EvidenceSource, RegressionResult, RegressionSweep, Variation, obstacle,
};
pub use self::regression_plan::RegressionPlan;
pub use self::size::CounterexampleSize;

/// The run to shrink, and the resources that the search may use.
pub struct ShrinkOptions<'a> {
    /// The protocols with which candidate scenarios are compiled.
    pub catalogue: &'a Catalogue,
    /// The text of a scenario that reproduces the failing run. It explicitly lists the settings and faults that were
    /// generated from the seed.
    pub text: String,
    /// The seed of the failing run.
    pub seed: u64,
    /// The outcome of the failing run.
    pub outcome: RunReport,
    /// The violated property.
    pub property: &'a str,
    /// Whether the faults were generated from the seed rather than written by the user.
    pub has_drawn_faults: bool,
    /// The cluster sizes that the scenario's swarm could have drawn, if it has one.
    pub drawn_sizes: Option<Vec<u32>>,
    /// Whether the result is meant to be a regression test, and therefore needs variations.
    pub is_regression: bool,
    /// A correct implementation of the protocol, which must still pass the shrunk scenario.
    pub control: &'a ReferenceImplementation,
    /// The number of threads.
    pub jobs: usize,
    /// Whether the failure must keep depending on faults. If this is set and the original scenario passes without its
    /// faults, the shrunk scenario must also pass without its faults.
    pub needs_faults: bool,
    /// The wall-clock time limit.
    pub time: Duration,
    /// The maximum number of runs to try.
    pub runs: u64,
    /// A flag that the caller can set to stop shrinking early.
    pub stop: &'a AtomicBool,
    /// The progress indicator.
    pub progress: &'a Spinner,
    /// Receives the best result so far while the search runs.
    pub known: &'a SharedBestResult,
}

/// The best result so far, which a caller can take without waiting for the search to end.
#[derive(Default)]
pub struct SharedBestResult(Mutex<Option<ShrinkResult>>);

impl SharedBestResult {
    /// Removes and returns the best result that the shrinker has published, or `None` if it has published nothing since
    /// the last call.
    pub fn take(&self) -> Option<ShrinkResult> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).take()
    }
}

/// The result of shrinking.
pub struct ShrinkResult {
    found: Counterexample,
    /// The size of the original run.
    pub before: CounterexampleSize,
    /// The number of runs that the search took.
    pub runs: u64,
    /// The wall-clock time that the search took.
    pub elapsed: Duration,
    /// Why the search ended.
    pub ending: StopReason,
    /// The number of seeds, out of the first [`SAMPLE`], on which the shrunk scenario fails. `None` if the failure does
    /// not depend on random choices, or if there was no time left to run those seeds.
    pub failing_seeds: Option<u64>,
    /// The result of running the shrunk scenario against a correct implementation (the control).
    pub control: ReferenceRunResult,
    /// Whether the shrunk scenario still uses randomly generated client requests. This happens when the requests cannot
    /// be written as a script.
    pub has_unwritten_requests: bool,
    /// The variations of the shrunk scenario, if it has any.
    pub regression: Option<RegressionPlan>,
}

/// The number of seeds sampled to estimate how often a shrunk scenario fails.
pub const SAMPLE: u64 = 40;

/// The number of seeds on which the final scenario is tested against a correct implementation.
const CONTROL_SEEDS: u64 = 20;

/// Deadlines for the phases of shrinking, as percentages of the time limit. The search runs until `SEARCH_ENDS`. The
/// numbers in the resulting scenario are then rounded until `ROUNDING_ENDS`, which leaves the remaining time for the
/// final checks and the variations.
const SEARCH_ENDS: u64 = 80;
const ROUNDING_ENDS: u64 = 88;

/// A failing scenario that the search has produced.
#[derive(Clone)]
struct Counterexample {
    draft: CandidateScenario,
    /// The outcome of the scenario's failing run.
    outcome: RunReport,
    size: CounterexampleSize,
    /// Whether the scenario failed on every seed that was tried.
    fails_on_every_seed: bool,
}

/// Why a search ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum StopReason {
    /// Nothing more can be removed.
    Smallest,
    /// The search reached its time limit or its maximum number of runs.
    BudgetSpent,
    /// The user interrupted the search.
    Interrupted,
}

/// Shrinks a failing run. Tries each strategy in turn until one produces a small enough scenario, and returns the
/// smallest scenario found.
pub fn shrink(options: &ShrinkOptions<'_>) -> ShrinkResult {
    let mut search = Shrinker::of(options);
    let deadline = search.deadline.after_percent(ROUNDING_ENDS);
    let mut original = search.best.clone();
    let found = deadline.run(|| {
        if search.best.kind.is_linux() {
            servers::shrink(&mut search, options.has_drawn_faults);
            return Counterexample::of(&search);
        }
        prepare(&mut search, options.has_drawn_faults);
        original = search.best.clone();
        smallest(&mut search, options)
    });
    // A pass that was stopped in the middle of a run may have left an untested scenario in `search`.
    let found = found.or_else(|| Some(options.known.take()?.found));
    let mut result = search.end(found.unwrap_or_else(|| search.no_larger.clone()));
    if options.is_regression && result.ending != StopReason::Interrupted {
        result.regression = regression_plan::plan(&search, options, &original, &result.found);
        if let Some(plan) = &mut result.regression {
            plan.settings.stopped_early = result.ending == StopReason::BudgetSpent;
        }
        result.elapsed = search.deadline.elapsed();
    }
    result
}

fn smallest(search: &mut Shrinker<'_>, options: &ShrinkOptions<'_>) -> Counterexample {
    pauses::shrink(&mut BatchSearch::new(search));
    if options.has_drawn_faults
        && options.runs >= walk::MIN_BUDGET
        && !search.oracle.preconditions.keeps_times()
    {
        search.outage_limits = Some(OutageLimits::of(&search.best));
    }
    strategies::try_each(search)
}

/// Starts a search that requires a failure on every seed, if the original scenario has one.
fn on_every_seed<'a>(options: &ShrinkOptions<'a>) -> Shrinker<'a> {
    let mut search = Shrinker::of(options);
    let whole = search.best.clone();
    if search.first_of(pins::EVERY, &[whole]).is_some() {
        search.seeds = pins::EVERY;
    }
    search
}

/// Like [`tidy`], but removes nothing.
pub fn unchanged(options: &ShrinkOptions<'_>) -> ShrinkResult {
    let mut search = on_every_seed(options);
    let found = Counterexample::of(&search);
    search.end(found)
}

/// Simplifies a run that is already as short as possible. Removes the settings and decisions that the failure does not
/// need, but keeps all requests and faults.
pub fn tidy(options: &ShrinkOptions<'_>) -> ShrinkResult {
    let mut search = on_every_seed(options);
    loop {
        let mut changed = lists::drop_entries(&mut search, "schedule");
        changed |= settings::drop_settings(&mut search);
        changed |= settings::fix_ranges(&mut search);
        if !changed || search.is_over() {
            break;
        }
    }
    let found = Counterexample::of(&search);
    search.end(found)
}

impl<'a> Shrinker<'a> {
    fn of(options: &ShrinkOptions<'a>) -> Self {
        let mut original = CandidateScenario::new(&options.text, options.seed);
        let scenario = original.prepare(options.catalogue);
        if let Some(scenario) = &scenario {
            original = original.with_kind_of(scenario);
        }
        let earlier_regression = scenario.as_ref().and_then(|it| it.regression().cloned());
        let original_ending = scenario.as_ref().and_then(|it| it.compiled().ending_section());
        let original = server_ending::with_written_mix(original, scenario.as_ref());
        let bare = without_rules(original.with("regression", None), options.catalogue);
        let mut first = ending::for_candidates(&bare, options);
        let ShrinkOptions { property, has_drawn_faults, .. } = *options;
        // Preconditions stop the shrinker from producing a scenario that even a correct system would fail. Skip them if
        // candidates can instead be tested against the same code with the bug disabled. Always keep them for real
        // servers, whose config must not be simplified.
        let mut preconditions = match options.control.is_same_code() && !first.kind.is_linux() {
            true => ShrinkConstraints::waived(property),
            false => {
                ShrinkConstraints::of(&mut first, property, options.outcome.ended, has_drawn_faults)
            }
        };
        // A regression no longer tells which sizes its swarm could draw, so it keeps its nodes.
        let sizes =
            options.drawn_sizes.as_deref().or_else(|| earlier_regression.as_ref().map(|_| &[][..]));
        // A control of the same code can vouch for any cluster, unless the scenario lists the sizes that matter.
        let model_limits = scenario
            .filter(|_| preconditions.are_enforced || sizes.is_some_and(|it| !it.is_empty()))
            .map(|it| ModelLimits::new(&first, &it.configured_fault_model(), sizes))
            .unwrap_or_default();
        let mut events = options.outcome.counters.events;
        if options.outcome.ending.has_failed {
            preconditions = preconditions.keeping_ending(&first);
            // The counters stop at the scheduled end.
            events = options.outcome.violation().map_or(events, |it| it.event.max(events));
        }
        let is_liveness =
            first.has_liveness_property(options.property) && options.property != builtin::REPLY;
        let strictness = if preconditions.are_enforced && is_liveness {
            MatchStrictness::Obstacle
        } else {
            MatchStrictness::Kind
        };
        let deadline = Deadline::new(options.time, options.stop);
        let oracle = CandidateTester {
            catalogue: options.catalogue,
            property: options.property,
            signature: FailureFingerprint::of(&options.outcome, strictness),
            control: options.control,
            preconditions,
            fault_free_attempts: 0,
            needs_faults: false,
            needs_a_reply: false,
            original_length: first.duration(),
            max_events: 4 * events + 10_000,
            deadline: deadline.after_percent(SEARCH_ENDS),
        };
        let mut search = Self {
            oracle,
            budget: ShrinkBudget::new(oracle.deadline, options.runs),
            deadline,
            progress: options.progress,
            known: options.known,
            before: CounterexampleSize::of(&first, &options.outcome),
            smallest: None,
            no_larger: Counterexample::new(&first, &options.outcome, SeedPolicy::Own),
            jobs: options.jobs,
            seeds: SeedPolicy::Own,
            drawn: settings::ranges(&first).into_iter().map(|(path, _)| path).collect(),
            best: first,
            outcome: options.outcome.clone(),
            cannot_write_requests: false,
            is_control_unsuitable: false,
            outage_limits: None,
            model_limits,
            keeps_test_commands: earlier_regression.is_none()
                && test_commands::lists_final_command(&original),
            earlier_regression,
            original_ending,
            original_clients: original.get("clients").cloned(),
            written_script: if has_drawn_faults {
                Vec::new()
            } else {
                original.list("script").to_vec()
            },
        };
        // Publish an initial result now, because running the correct implementation for comparison may take a long
        // time.
        search.publish();
        // If this is cut short, there is no time left to accept a candidate under incomplete rules.
        deadline.run(|| search.calibrate(options));
        search
    }

    /// Runs variants of the original scenario, to learn which comparisons a candidate has to pass.
    fn calibrate(&mut self, options: &ShrinkOptions<'a>) {
        let (oracle, deadline, preconditions) =
            (self.oracle, self.deadline, self.oracle.preconditions);
        if let Some((correct, outcome)) = oracle.without_irrelevant_flaw(&self.best) {
            (self.best, self.outcome) = (correct, outcome);
            self.oracle.control = &ReferenceImplementation::None;
        }
        if *options.control == ReferenceImplementation::BuiltInSolution
            && let ReferenceRunResult::Failed(_) = oracle.try_control(&self.best, 1, &deadline)
        {
            (self.oracle.control, self.is_control_unsuitable) =
                (&ReferenceImplementation::None, true);
        }
        let oracle = self.oracle;
        self.oracle.fault_free_attempts = oracle.fault_free_attempts(&self.best);
        let may_lose_replies = preconditions.keeps_ending
            || (preconditions.are_enforced && !preconditions.needs_progress());
        self.oracle.needs_a_reply =
            may_lose_replies && oracle.gets_a_reply(&self.best, &self.outcome, &mut 0);
        self.oracle.needs_faults = options.needs_faults && oracle.needs_faults(&self.best);
        self.oracle = self.oracle.with_stricter_matching(&self.best, &self.outcome);
    }

    /// Returns `found` or the best result of the earlier strategies, whichever is smaller.
    fn smaller_of(&self, found: Counterexample) -> Counterexample {
        let known = self.smallest.as_ref().filter(|known| known.weight() <= found.weight());
        known.cloned().unwrap_or(found)
    }

    /// Chooses the result of a search that ended early. This is normally `found`. However, the search may have switched
    /// to a seed with more requests than the original run, in which case an earlier scenario that is no larger than the
    /// original is returned.
    fn unfinished(&self, found: Counterexample) -> Counterexample {
        if found.size.is_within(&self.before) { found } else { self.no_larger.clone() }
    }

    /// Publishes the smallest scenario so far to the caller.
    fn publish(&self) {
        let mut found = self.unfinished(self.smaller_of(Counterexample::of(self)));
        found.draft = server_ending::restore(self, &found.draft).unwrap_or(found.draft);
        let known = ShrinkResult {
            found,
            before: self.before,
            runs: self.budget.spent(),
            elapsed: self.deadline.elapsed(),
            ending: StopReason::Interrupted,
            failing_seeds: None,
            control: match self.oracle.control {
                ReferenceImplementation::None => ReferenceRunResult::Absent,
                _ => ReferenceRunResult::Passed(0),
            },
            has_unwritten_requests: false,
            regression: None,
        };
        *self.known.0.lock().unwrap_or_else(PoisonError::into_inner) = Some(known);
    }

    /// Finishes the search, and builds its final result from `found`.
    fn end(&mut self, found: Counterexample) -> ShrinkResult {
        let ending = match (self.deadline.is_interrupted(), self.is_over()) {
            (true, _) => StopReason::Interrupted,
            (false, true) => StopReason::BudgetSpent,
            (false, false) => StopReason::Smallest,
        };
        let found = match ending {
            StopReason::Smallest => found,
            StopReason::BudgetSpent => self.rounded(self.unfinished(found)),
            StopReason::Interrupted => self.unfinished(found),
        };
        self.progress.over();
        // The drawn value that needed the rules may be gone by now.
        let catalogue = self.oracle.catalogue;
        let draft = with_explicit_retry(without_rules(found.draft, catalogue), catalogue);
        let draft = ending::for_regression(self, self.as_regression_test(draft), &found.outcome);
        let found = Counterexample { draft, ..found };
        let control = match self.is_control_unsuitable {
            true => ReferenceRunResult::Unsuitable,
            false => self.oracle.try_control(&found.draft, CONTROL_SEEDS, &self.deadline),
        };
        // Estimate how many seeds fail the shrunk scenario. Skip this for real servers, because it would take as long
        // as the search itself.
        let failing_seeds = match found.fails_on_every_seed || found.draft.kind.is_linux() {
            true => None,
            false => self.oracle.failing_seeds(&found.draft, SAMPLE, &self.deadline),
        };
        let (runs, elapsed) = (self.budget.spent(), self.deadline.elapsed());
        let has_unwritten_requests = self.cannot_write_requests && found.draft.has("clients");
        let before = self.before;
        ShrinkResult {
            found,
            before,
            runs,
            elapsed,
            ending,
            failing_seeds,
            control,
            has_unwritten_requests,
            regression: None,
        }
    }

    /// Marks the scenario's schedule as optional, so that the scenario can pass once the bug is fixed. This is needed
    /// because the fixed code may no longer send a message that the schedule delays or uses to trigger a fault. The
    /// schedule is left unchanged if the fixed code is available and is known to use all of it.
    fn as_regression_test(&self, draft: CandidateScenario) -> CandidateScenario {
        let is_applied = || {
            let result = self.oracle.try_control(&draft, 1, &self.deadline);
            self.oracle.control.is_same_code() && result == ReferenceRunResult::Passed(1)
        };
        let has_trigger = draft.has_triggers();
        let depends_on_events = has_trigger || draft.has("schedule");
        let optional = (depends_on_events && !is_applied()).then(|| scalar("optional"));
        draft.with_at(&draft::path(&["expect", "schedule"]), optional)
    }

    /// Rounds the times and quantities in `found` if its strategy was abandoned or ran out of budget. A few runs are
    /// held in reserve for this step.
    fn rounded(&mut self, found: Counterexample) -> Counterexample {
        self.oracle.deadline = self.deadline.after_percent(ROUNDING_ENDS);
        self.budget.release_reserve(self.oracle.deadline);
        self.seeds = if found.fails_on_every_seed { pins::EVERY } else { SeedPolicy::Own };
        (self.best, self.outcome) = (found.draft.clone(), found.outcome.clone());
        recovery::leave_time(self);
        self.try_candidate(times::with_whole_milliseconds(&self.best));
        self.try_candidate(settings::with_short_quantities(&self.best, &self.oracle.preconditions));
        times::round(self);
        settings::round_lengths(self);
        let rounded = Counterexample::of(self);
        if rounded.size.is_within(&self.before) { rounded } else { found }
    }
}

impl Counterexample {
    fn of(search: &Shrinker<'_>) -> Self {
        Self::new(&search.best, &search.outcome, search.seeds)
    }

    fn new(draft: &CandidateScenario, outcome: &RunReport, seeds: SeedPolicy) -> Self {
        Self {
            draft: draft.clone(),
            outcome: outcome.clone(),
            size: CounterexampleSize::of(draft, outcome),
            fails_on_every_seed: matches!(seeds, SeedPolicy::Every(_)),
        }
    }

    /// Returns a sort key for comparing counterexamples, where lower is better. Scenarios that fail on every seed come
    /// first, and ties are broken by size.
    const fn weight(&self) -> (bool, u64) {
        (!self.fails_on_every_seed, self.size.weight())
    }
}

impl ShrinkResult {
    /// The seed on which the shrunk scenario fails.
    pub const fn seed(&self) -> u64 {
        self.found.draft.seed
    }

    /// The outcome of the shrunk run.
    pub const fn outcome(&self) -> &RunReport {
        &self.found.outcome
    }

    /// The size of the shrunk run.
    pub const fn after(&self) -> &CounterexampleSize {
        &self.found.size
    }

    /// Whether the shrunk scenario failed on every seed that was tried.
    pub const fn fails_on_every_seed(&self) -> bool {
        self.found.fails_on_every_seed
    }

    /// Whether the shrunk run is enough of an improvement to be shown instead of the original.
    pub const fn is_much_smaller(&self) -> bool {
        let (before, after) = (&self.before, &self.found.size);
        after.faults + after.requests < before.faults + before.requests
            || after.pauses < before.pauses
            || after.commands < before.commands
            || 2 * after.events <= before.events
    }

    /// Whether the shrunk scenario switches on a known bug with `config.flaw`.
    pub fn has_flaw(&self) -> bool {
        self.found.draft.flaw().is_some()
    }

    /// Returns the shrunk scenario as YAML. If `is_lesson` is set, the scenario expects the property to be violated.
    /// Otherwise, it expects the property to hold.
    pub fn text(&self, about: &str, is_lesson: bool) -> String {
        let mut draft = self.found.draft.with("about", Some(scalar(about)));
        if is_lesson && let Some((property, _)) = self.found.outcome.violated() {
            let mut expect = draft.get("expect").cloned().unwrap_or_else(|| map([]));
            // A lesson only shows its own property, and needs no guard against a correction that crashes.
            let mut always = expect.get("always").map_or(&[][..], Node::items).to_vec();
            if always.pop_if(|last| last.text() == Some(STAYS_UP)).is_some() {
                expect.set("always", (!always.is_empty()).then(|| list(always)));
            }
            let ending = draft.at(&draft::path(&["run", "ending"]));
            if ending.is_none_or(|section| section.get("enabled").is_some()) {
                // With `violated`, there is no ending to disable. Only an ending relies on the other invariants.
                draft = draft.with_ending(None);
                expect.set("always", None);
            }
            draft = draft.with("expect", Some(ending::expecting_violation(&expect, property)));
        }
        let settings = self.regression.as_ref().map(|plan| plan.settings.clone());
        // The migration recognises the oldest regressions of programs by the lack of this section.
        let settings =
            settings.or_else(|| (draft.kind != NodeKind::InProcess).then(Default::default));
        let draft =
            draft.with("regression", settings.filter(|_| !is_lesson).map(|it| it.section()));
        draft.tidied().text()
    }
}

/// Removes `rules`, which cannot affect a violation, so that candidates are validated like scenarios that a user has written.
/// If the seed has drawn something that a user may not write, the key that allows it stays.
fn without_rules(draft: CandidateScenario, catalogue: &Catalogue) -> CandidateScenario {
    let bare = draft.with("rules", None);
    match !draft.has("rules") || bare.prepare(catalogue).is_some() {
        true => bare,
        false => draft.with("rules", Some(map([("required_faults", scalar("0"))]))),
    }
}

/// Writes out a default `retry` that a short timeout has lowered, so that a regression keeps it if the timeout is edited.
fn with_explicit_retry(draft: CandidateScenario, catalogue: &Catalogue) -> CandidateScenario {
    let path = draft::path(&["clients", "retry"]);
    let is_lowered = |retry: &Duration| *retry < ClientSettings::none().retry;
    let is_default = draft.at(&path).is_none() && !draft.has("swarm");
    let prepared = is_default.then(|| draft.prepare(catalogue)).flatten();
    let retry =
        prepared.filter(|it| !it.metadata.runs_programs).map(|it| it.settings().plan.clients.retry);
    match retry.filter(is_lowered) {
        Some(retry) => draft.with_text(&path, retry.to_string()),
        None => draft,
    }
}

/// Applies the initial simplifications that all strategies share.
fn prepare(search: &mut Shrinker<'_>, has_drawn_faults: bool) {
    if search.best.has("expect") {
        search.try_candidate(expecting_only_the_property(&search.oracle, &search.best));
    }
    if search.oracle.preconditions.are_enforced
        && let Some(patient) = preconditions::with_longer_client_timeout(&search.best)
    {
        search.try_candidate(patient);
    }
    if pins::resolve_triggers(search) && has_drawn_faults {
        // A swarm's triggered fault may have occurred many times. Unless each occurrence counts, a search that removes
        // most of them would seem to have made the scenario larger.
        search.before.faults = search.before.faults.max(Counterexample::of(search).size.faults);
    }
}

/// Removes all expectations except for the violated property. Otherwise, a smaller scenario might violate a different
/// property first.
fn expecting_only_the_property(
    oracle: &CandidateTester<'_>,
    draft: &CandidateScenario,
) -> CandidateScenario {
    let property = oracle.property;
    let Some(expect) = draft.get("expect").cloned() else { return draft.clone() };
    let liveness =
        expect.get("eventually").and_then(|liveness_checks| liveness_checks.get(property)).cloned();
    let mut alone = match liveness {
        Some(within) => map([("eventually", map([(property, within)]))]),
        None if property == builtin::ANSWERED_WITHIN => {
            let within = expect.get(property).cloned().expect("a violated deadline is in `expect`");
            map([(property, within)])
        }
        None if oracle.preconditions.keeps_ending => {
            map([("always", ending::reduced_always(&expect, property))])
        }
        None => map([("always", list(vec![scalar(property)]))]),
    };
    if property == builtin::STATE_IS_RESTORED {
        alone.set("may_lose", expect.get("may_lose").cloned());
    }
    alone.set("schedule", expect.get("schedule").cloned());
    if oracle.preconditions.keeps_ending {
        alone.set("evidence", expect.get("evidence").cloned());
    }
    let mut alone = draft.with("expect", Some(alone));
    // Remove the expected results from the script, because they may depend on a request that the shrinker removes
    // later. There are two exceptions. Keep them if the failure is itself an unexpected result. Also keep them for
    // `reply` and `answered_within`, where an expected result exempts a request from the deadline.
    if ![builtin::SCRIPT, builtin::REPLY, builtin::ANSWERED_WITHIN].contains(&property) {
        let mut script = alone.list("script").to_vec();
        script.iter_mut().for_each(|line| line.set("expect", None));
        alone = alone.with_list("script", script);
    }
    // A scenario that exceeds what the protocol tolerates is only valid while it expects its violation.
    if ending::entries(&expect, "violated").contains(&property) && oracle.load(&alone).is_none() {
        let lesson = alone.get("expect").map(|it| ending::expecting_violation(it, property));
        alone = alone.with("expect", lesson);
        alone =
            alone.with_at(&draft::path(&["expect", "schedule"]), expect.get("schedule").cloned());
    }
    alone
}
