//! Tests whether a candidate scenario reproduces the failure that is being shrunk. The candidate must violate the same
//! property as the original, and must pass when it is run with a correct implementation.

use std::cell::OnceCell;

use sim_core::Duration;
use sim_core::internal::check::builtin;
use sim_run::catalogue::Catalogue;
use sim_run::report::RunReport;
use sim_run::scenario::RunnableScenario;
use sim_run::seed::seed_runner::{SeedRunner, WorkerOptions};
use sim_yaml::{list, map, scalar};

use super::control::{ReferenceImplementation, ReferenceRunResult};
use super::draft::CandidateScenario;
use super::pauses;
use super::preconditions::ShrinkConstraints;
use super::recovery;
use super::signature::{FailureFingerprint, MatchStrictness};
use crate::budget::Deadline;
use crate::verdict::single_run;

/// The seeds on which a candidate must fail.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum SeedPolicy {
    /// The candidate must fail on its own seed.
    Own,
    /// The candidate may fail on either its own seed or an alternative seed. Alternatives are tried because removing
    /// part of a scenario can change the random choices in the rest of the run.
    Any {
        /// The first alternative seed.
        from: u64,
        /// The number of alternative seeds.
        others: u64,
    },
    /// The candidate must fail on each of this many seeds, which shows that the failure does not depend on random
    /// choices.
    Every(u64),
}

/// The maximum number of seeds to try when testing that a scenario passes without its faults. A single seed is not
/// enough, because even a fault-free run can miss a deadline by chance.
const MAX_FAULT_FREE_SEEDS: u64 = 8;

/// Decides whether a candidate scenario reproduces the original failure.
#[derive(Clone, Copy)]
pub(super) struct CandidateTester<'a> {
    pub(super) catalogue: &'a Catalogue,
    /// The property that a candidate must violate.
    pub(super) property: &'a str,
    /// Describes how the original run failed. A candidate must fail in the same way.
    pub(super) signature: FailureFingerprint,
    /// The correct implementation that must pass each candidate.
    pub(super) control: &'a ReferenceImplementation,
    pub(super) preconditions: ShrinkConstraints<'a>,
    /// The number of seeds on which a candidate is rerun with its faults removed. At least one of these runs must pass.
    /// Zero disables the check, which is needed if, for example, the original scenario also fails without faults.
    pub(super) fault_free_attempts: u64,
    /// Whether a candidate must pass when its faults are removed, which shows that the bug depends on them.
    pub(super) needs_faults: bool,
    /// Whether a candidate that sends requests must get at least one reply. A sweep with no replies is inconclusive, so
    /// not even a correct system could pass a candidate that gets none.
    pub(super) needs_a_reply: bool,
    /// The run duration of the original scenario.
    pub(super) original_length: Duration,
    /// The maximum number of events in a candidate's run. A candidate that runs much longer than the original would not
    /// be an improvement.
    pub(super) max_events: u64,
    /// No new run is started after this deadline. A candidate that has not been fully tested by then is rejected.
    pub(super) deadline: Deadline<'a>,
}

/// The result of testing one candidate.
pub(super) struct TrialResult {
    /// The number of runs that the test took.
    pub(super) runs: u64,
    /// The run that reproduced the failure, if any.
    pub(super) failed: Option<RunReport>,
}

/// A copy of a candidate scenario with either the bug or the faults removed. The candidate is only accepted if this
/// copy passes.
struct ControlScenario {
    draft: CandidateScenario,
    /// The number of seeds to try. The scenario must pass on at least one of them.
    tries: u64,
    /// The compiled form of `draft`. It is compiled on first use, because it is only needed if the candidate fails, and
    /// most candidates do not.
    scenario: OnceCell<Option<RunnableScenario>>,
}

impl ControlScenario {
    fn passes(&self, oracle: &CandidateTester<'_>, seed: u64, runs: &mut u64) -> bool {
        let scenario = self.scenario.get_or_init(|| oracle.load(&self.draft));
        let Some(scenario) = scenario else { return false };
        let mut worker = scenario.worker();
        (0..self.tries).take_while(|_| !oracle.deadline.is_over()).any(|further| {
            *runs += 1;
            oracle.passes_as_control(&self.draft, &worker.run(seed.wrapping_add(further)))
        })
    }
}

impl CandidateTester<'_> {
    /// Runs a candidate on the seeds that `seeds` selects, and reports whether it reproduces the failure.
    pub(super) fn attempt(&self, draft: &CandidateScenario, seeds: SeedPolicy) -> TrialResult {
        let mut trial = TrialResult { runs: 1, failed: None };
        let Some(scenario) = self.load(draft) else { return trial };
        if self.must_recover() && !scenario.settings().quorum_remains {
            return trial;
        }
        let comparisons = self.comparisons(draft);
        let mut worker = self.worker(&scenario);
        let mut fails = |seed: u64, trial: &mut TrialResult| {
            let outcome = worker.run(seed);
            if !self.has_failed(&outcome) {
                return None;
            }
            // Reject the candidate if it also fails without the bug or the faults, since its failure then has another
            // cause.
            let counts =
                comparisons.iter().all(|comparison| comparison.passes(self, seed, &mut trial.runs))
                    && (!self.needs_a_reply || self.gets_a_reply(draft, &outcome, &mut trial.runs));
            counts.then_some(outcome)
        };
        match seeds {
            SeedPolicy::Own => trial.failed = fails(draft.seed, &mut trial),
            SeedPolicy::Any { from, others } => {
                let others = (from..from + others).filter(|seed| *seed != draft.seed);
                for (tried, seed) in [draft.seed].into_iter().chain(others).enumerate() {
                    if self.deadline.is_over() {
                        break;
                    }
                    trial.runs += u64::from(tried > 0);
                    trial.failed = fails(seed, &mut trial);
                    if trial.failed.is_some() {
                        break;
                    }
                }
            }
            SeedPolicy::Every(number) => {
                for seed in (0..number).rev() {
                    trial.runs += u64::from(seed > 0);
                    trial.failed = None;
                    if !self.deadline.is_over() {
                        trial.failed = fails(seed, &mut trial);
                    }
                    if trial.failed.is_none() {
                        break;
                    }
                }
            }
        }
        trial
    }

    /// Returns the seeds on which a candidate fails like the original. This does not check that the candidate is fair.
    pub(super) fn reproducing_seeds(&self, draft: &CandidateScenario, seeds: Vec<u64>) -> Vec<u64> {
        let Some(scenario) = self.load(draft) else { return Vec::new() };
        let mut worker = self.worker(&scenario);
        let seeds = seeds.into_iter().take_while(|_| !self.deadline.is_over());
        seeds.filter(|seed| self.has_failed(&worker.run(*seed))).collect()
    }

    /// Counts the seeds in `0..of` on which a scenario fails. Returns `None` if the time runs out.
    pub(super) fn failing_seeds(
        &self,
        draft: &CandidateScenario,
        of: u64,
        deadline: &Deadline<'_>,
    ) -> Option<u64> {
        let Some(scenario) = self.load(draft) else { return Some(0) };
        let mut worker = scenario.worker();
        worker.seek_only_violations();
        let mut fails = |seed| u64::from(self.violates_property(&worker.run(seed)));
        (0..of).map(|seed| deadline.run(|| fails(seed))).sum()
    }

    /// Returns how many seeds must be tried before the scenario passes with its faults removed. More than one may be
    /// needed, because a run can also miss a deadline by chance.
    ///
    /// This check only applies to liveness violations, failures in the ending and unexpected results of the script.
    /// Returns 0 for any other kind of failure, or if the failure is not caused by the faults.
    pub(super) fn fault_free_attempts(&self, draft: &CandidateScenario) -> u64 {
        let control = self.fault_free(draft);
        let recovers =
            || self.load(draft).is_some_and(|scenario| scenario.settings().quorum_remains);
        let is_missed = self.is_scripted() || (self.checks_recovery(draft) && recovers());
        if self.control.is_same_code() || !is_missed {
            return 0;
        }
        let Some(scenario) = self.load(&control) else { return 0 };
        let mut worker = scenario.worker();
        let mut reaches = |tries: &u64| {
            self.passes_as_control(&control, &worker.run(draft.seed.wrapping_add(tries - 1)))
        };
        let mut tries = (1..=MAX_FAULT_FREE_SEEDS).take_while(|_| !self.deadline.is_over());
        tries.find(|tries| reaches(tries)).unwrap_or(0)
    }

    /// Returns a copy without faults. The pauses of threads count as faults, or else no candidate that lists them could
    /// differ from its copy.
    fn fault_free(&self, draft: &CandidateScenario) -> CandidateScenario {
        let copy = draft.without_faults();
        if pauses::are_used_by(self, draft) { pauses::switched_off(&copy) } else { copy }
    }

    /// Whether a system must recover from the faults in order to pass.
    pub(super) fn checks_recovery(&self, draft: &CandidateScenario) -> bool {
        self.preconditions.keeps_ending || draft.has_liveness_property(self.property)
    }

    /// Whether at least one request is answered, either before the violation or in an [added recovery
    /// period](recovery::with_time_to_recover). Also true if the scenario has no requests.
    pub(super) fn gets_a_reply(
        &self,
        draft: &CandidateScenario,
        failed: &RunReport,
        runs: &mut u64,
    ) -> bool {
        let is_answered = |outcome: &RunReport| !outcome.operations.latencies.is_empty();
        if is_answered(failed) || !(draft.has("script") || draft.has("clients")) {
            return true;
        }
        // No recovery period can be added after a failure in the ending.
        if self.preconditions.keeps_ending {
            return false;
        }
        *runs += 1;
        let unchecked = map([("always", list(vec![scalar(builtin::NO_PANIC)]))]);
        let continued = recovery::with_time_to_recover(draft, failed, self.original_length);
        let continued = self.load(&continued.with("expect", Some(unchecked)));
        continued.is_some_and(|scenario| is_answered(&scenario.worker().run(failed.seed)))
    }

    /// Whether a failing scenario passes when its faults are removed.
    pub(super) fn needs_faults(&self, draft: &CandidateScenario) -> bool {
        let control = self.fault_free(draft);
        let run = |scenario: RunnableScenario| scenario.worker().run(control.seed);
        self.load(&control).is_some_and(|scenario| self.passes_as_control(&control, &run(scenario)))
    }

    /// Whether a candidate's faults must end and leave a quorum of nodes running. Otherwise even a correct system could
    /// fail to make progress.
    pub(super) fn must_recover(&self) -> bool {
        self.fault_free_attempts > 0 && !self.is_scripted()
    }

    /// Returns whether the failure is that a scripted request did not get its expected result. Such failures need extra
    /// checks, because they also occur when a run simply ends before the reply arrives.
    fn is_scripted(&self) -> bool {
        self.property == builtin::SCRIPT
    }

    /// Returns the variants of a candidate that must pass for it to be accepted. The first variant runs the correct
    /// implementation. If the failure depends on faults, another variant has the faults removed.
    fn comparisons(&self, draft: &CandidateScenario) -> Vec<ControlScenario> {
        let comparison = |draft, tries| ControlScenario { draft, tries, scenario: OnceCell::new() };
        let with_control = self.control.replacing(draft).map(|control| comparison(control, 1));
        let without_faults = (self.needs_faults || self.fault_free_attempts > 0)
            .then(|| comparison(self.fault_free(draft), self.fault_free_attempts.max(1)));
        with_control.into_iter().chain(without_faults).collect()
    }

    /// Runs the correct implementation on up to `seeds` seeds, starting with the scenario's own seed. Stops early if
    /// the deadline is reached.
    pub(super) fn try_control(
        &self,
        draft: &CandidateScenario,
        seeds: u64,
        deadline: &Deadline<'_>,
    ) -> ReferenceRunResult {
        let Some(control) = self.control.replacing(draft) else {
            return ReferenceRunResult::Absent;
        };
        let Some(scenario) = self.load(&control) else {
            return ReferenceRunResult::Failed(draft.seed);
        };
        let mut worker = scenario.worker();
        let others = (0..).filter(|seed| *seed != draft.seed);
        let mut passed = 0;
        for seed in [draft.seed].into_iter().chain(others) {
            if passed == seeds {
                break;
            }
            let Some(outcome) = deadline.run(|| worker.run(seed)) else { break };
            if !self.passes_as_control(&control, &outcome) {
                return ReferenceRunResult::Failed(seed);
            }
            // The run with the scenario's own seed must also be conclusive, because the verdict of the saved scenario
            // rests on it.
            if seed == draft.seed
                && let Some(why) = single_run::doubts(&scenario, &outcome).into_iter().next()
            {
                return ReferenceRunResult::Inconclusive(why);
            }
            passed += 1;
        }
        ReferenceRunResult::Passed(passed)
    }

    /// Compiles a candidate. Returns `None` if the loader rejects it.
    pub(super) fn load(&self, draft: &CandidateScenario) -> Option<RunnableScenario> {
        let bounded = self.bounds(draft).then(|| self.bounded(draft));
        bounded.as_ref().unwrap_or(draft).prepare(self.catalogue)
    }

    /// Returns whether the shrinker should add its event limit to the candidate. Candidates that set their own event
    /// limits are left unchanged.
    fn bounds(&self, draft: &CandidateScenario) -> bool {
        let limits = draft.get("limits").map_or(&[][..], |limits| limits.entries());
        limits.iter().all(|(key, _)| key.text() == Some("search"))
            && self.property != builtin::NO_RUNAWAY
    }

    fn bounded(&self, draft: &CandidateScenario) -> CandidateScenario {
        let most = || scalar(self.max_events.to_string());
        let mut limits = map([("events", most()), ("events_at_one_instant", most())]);
        limits.set("search", draft.get("limits").and_then(|own| own.get("search")).cloned());
        draft.with("limits", Some(limits))
    }

    /// Creates a worker that records the data needed to compare a failure with the original.
    fn worker<'s>(&self, scenario: &'s RunnableScenario) -> SeedRunner<'s> {
        let signatures = self.signature.strictness == MatchStrictness::Moment;
        let mut worker = scenario
            .worker()
            .with_options(WorkerOptions { signatures, ..WorkerOptions::default() });
        worker.seek_only_violations();
        worker
    }

    /// Requires failures to match the original more closely if a scripted request fails both with and without the
    /// faults. Otherwise the shrinker would accept unrelated failures, such as a request that fails because the cluster
    /// is still starting up.
    pub(super) fn with_stricter_matching(
        self,
        draft: &CandidateScenario,
        outcome: &RunReport,
    ) -> Self {
        if !self.is_scripted() || self.fault_free_attempts > 0 || self.control.is_same_code() {
            return self;
        }
        let strict =
            Self { signature: FailureFingerprint::of(outcome, MatchStrictness::Result), ..self };
        let fault_free_attempts = strict.fault_free_attempts(draft);
        if fault_free_attempts > 0 {
            return Self { fault_free_attempts, ..strict };
        }
        let noting =
            Self { signature: FailureFingerprint::of(outcome, MatchStrictness::Moment), ..self };
        let Some(scenario) = self.load(draft) else { return strict };
        let outcome = noting.worker(&scenario).run(draft.seed);
        Self { signature: FailureFingerprint::of(&outcome, MatchStrictness::Moment), ..self }
    }

    /// If the script fails in the same way with `config.flaw` removed, returns that simpler scenario and its outcome.
    pub(super) fn without_irrelevant_flaw(
        &self,
        draft: &CandidateScenario,
    ) -> Option<(CandidateScenario, RunReport)> {
        let correct =
            draft.without_flaw().filter(|_| self.is_scripted() && self.control.is_same_code())?;
        let outcome = self.load(&correct)?.worker().run(correct.seed);
        self.has_failed(&outcome).then_some((correct, outcome))
    }

    /// Whether a run violated the same property as the original, in the same way.
    pub(super) fn has_failed(&self, outcome: &RunReport) -> bool {
        self.violates_property(outcome) && self.signature.matches(outcome)
    }

    pub(super) fn violates_property(&self, outcome: &RunReport) -> bool {
        outcome.violated().is_some_and(|(property, _)| property == self.property)
    }

    /// Returns whether a run with the bug or the faults removed counts as a pass. Reaching the event limit that the
    /// shrinker added also counts, because the original run may only have been short because the bug ended it early.
    pub(super) fn passes_as_control(
        &self,
        control: &CandidateScenario,
        outcome: &RunReport,
    ) -> bool {
        match outcome.violated() {
            None => outcome.has_passed(),
            Some((builtin::NO_RUNAWAY, _)) => self.bounds(control),
            // If the original scenario also fails without its faults, it is enough that this run fails in a different
            // way.
            Some(_) => {
                self.signature.strictness == MatchStrictness::Result
                    && !self.signature.matches(outcome)
            }
        }
    }
}
