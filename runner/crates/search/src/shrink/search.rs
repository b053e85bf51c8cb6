//! Tracks the smallest failing scenario found so far, and tests smaller candidates in parallel. If several candidates
//! reproduce the failure, the earliest in the list is accepted, regardless of which thread finishes first.

use sim_run::report::RunReport;
use sim_scenario::regression::RegressionSettings;
use sim_yaml::Node;

use super::budget::ShrinkBudget;
use super::draft::{CandidateScenario, YamlPath};
use super::fault_model::ModelLimits;
use super::oracle::{CandidateTester, SeedPolicy, TrialResult};
use super::outages::OutageLimits;
use super::size::CounterexampleSize;
use super::{Counterexample, SharedBestResult};
use crate::budget::Deadline;
use crate::progress::Spinner;
use crate::threads::in_parallel;

/// The state of a shrinking search.
pub(super) struct Shrinker<'a> {
    pub(super) oracle: CandidateTester<'a>,
    pub(super) budget: ShrinkBudget<'a>,
    /// The deadline for the whole shrinking process, including the final stages that round the scenario's numbers and
    /// verify the result.
    pub(super) deadline: Deadline<'a>,
    pub(super) progress: &'a Spinner,
    pub(super) known: &'a SharedBestResult,
    /// The size of the original run.
    pub(super) before: CounterexampleSize,
    /// The smallest scenario that any completed strategy has produced.
    pub(super) smallest: Option<Counterexample>,
    /// The most recently accepted scenario that has no more requests or faults than the original run.
    pub(super) no_larger: Counterexample,
    /// The number of threads.
    pub(super) jobs: usize,
    /// Determines which seeds are used to test whether a candidate scenario still fails.
    pub(super) seeds: SeedPolicy,
    /// The settings whose values were drawn from a random range in the original scenario. Shrinking may replace them
    /// with constants, but never removes them.
    pub(super) drawn: Vec<YamlPath>,
    pub(super) best: CandidateScenario,
    /// The outcome of running `best`.
    pub(super) outcome: RunReport,
    /// Set if the randomly generated client requests cannot be converted into an explicit `script` section.
    pub(super) cannot_write_requests: bool,
    /// Set if the reference implementation also fails the original scenario, and so cannot be used as a baseline for
    /// comparison.
    pub(super) is_control_unsuitable: bool,
    /// The limits within which network faults may be rearranged. `None` if nothing may be rearranged, because the user
    /// chose the faults or their times, or because the budget is too small.
    pub(super) outage_limits: Option<OutageLimits>,
    pub(super) model_limits: ModelLimits,
    /// The `regression` section of the original scenario, if that has been shrunk before.
    pub(super) earlier_regression: Option<RegressionSettings>,
    /// The `run.ending` of the original scenario, if its runs have an ending.
    pub(super) original_ending: Option<Node>,
    /// The `clients` of the original scenario.
    pub(super) original_clients: Option<Node>,
    /// Whether the user has listed the test commands, including a final one that may depend on any of the others.
    pub(super) keeps_test_commands: bool,
    /// The script of the original scenario, unless a swarm has added to it.
    pub(super) written_script: Vec<Node>,
}

impl Shrinker<'_> {
    /// Whether the search has used up its budget or been interrupted.
    pub(super) fn is_over(&self) -> bool {
        self.budget.is_over()
    }

    /// Runs `pass`, and stops it after about `runs` runs.
    pub(super) fn with_run_limit(&mut self, runs: u64, pass: impl FnOnce(&mut Self)) {
        self.budget.limit_pass(Some(runs));
        pass(self);
        self.budget.limit_pass(None);
    }

    /// Accepts the first candidate that reproduces the failure, and returns its index.
    pub(super) fn first(
        &mut self,
        count: usize,
        candidate: impl Fn(usize) -> Option<CandidateScenario> + Sync,
    ) -> Option<usize> {
        self.first_on(self.seeds, count, candidate)
    }

    /// Accepts the candidate if it reproduces the failure, and returns whether it did.
    pub(super) fn try_candidate(&mut self, candidate: CandidateScenario) -> bool {
        self.first_of(self.seeds, &[candidate]).is_some()
    }

    /// Accepts the first candidate that reproduces the failure on `seeds`, and returns its index.
    pub(super) fn first_of(
        &mut self,
        seeds: SeedPolicy,
        candidates: &[CandidateScenario],
    ) -> Option<usize> {
        self.first_on(seeds, candidates.len(), |number| Some(candidates[number].clone()))
    }

    /// Like [`first`](Self::first), but tests the candidates on `seeds`.
    pub(super) fn first_on(
        &mut self,
        seeds: SeedPolicy,
        count: usize,
        candidate: impl Fn(usize) -> Option<CandidateScenario> + Sync,
    ) -> Option<usize> {
        let preconditions = self.oracle.preconditions;
        let candidate = |number| preconditions.apply(candidate(number)?);
        let trials = self.attempt(seeds, count, &candidate, true);
        for (number, trial) in trials.into_iter().enumerate() {
            if !self.budget.take(trial.runs) {
                break;
            }
            if let Some(outcome) = trial.failed {
                self.take(candidate(number)?, outcome);
                return Some(number);
            }
        }
        None
    }

    /// Runs the current scenario with other seeds, and switches to the seed whose failing run has the fewest events.
    pub(super) fn shortest_of(&mut self, others: u64) -> bool {
        let best = self.best.clone();
        let candidate = |number: usize| Some(best.with_seed(number as u64));
        let count = usize::try_from(others).unwrap_or(usize::MAX);
        let trials = self.attempt(SeedPolicy::Own, count, &candidate, false);
        let mut shortest: Option<RunReport> = None;
        for trial in trials {
            if !self.budget.take(trial.runs) {
                break;
            }
            let events = |outcome: &RunReport| outcome.counters.events;
            let than = events(shortest.as_ref().unwrap_or(&self.outcome));
            shortest = trial.failed.filter(|outcome| events(outcome) < than).or(shortest);
        }
        let Some(outcome) = shortest else { return false };
        self.take(best, outcome);
        true
    }

    /// Continues from a scenario that was accepted earlier.
    pub(super) fn return_to(&mut self, earlier: Counterexample) {
        (self.best, self.outcome) = (earlier.draft, earlier.outcome);
    }

    fn take(&mut self, draft: CandidateScenario, outcome: RunReport) {
        self.best = draft.with_seed(outcome.seed);
        self.outcome = outcome;
        let size = CounterexampleSize::of(&self.best, &self.outcome);
        if size.is_within(&self.before) {
            self.no_larger = Counterexample::of(self);
        }
        self.progress.is_at(|| size.one_line_summary());
        self.publish();
    }

    /// Tests candidates in parallel, and returns their results in list order. If testing stops early, the results end
    /// just before the first untested candidate.
    fn attempt(
        &self,
        seeds: SeedPolicy,
        count: usize,
        candidate: &(impl Fn(usize) -> Option<CandidateScenario> + Sync),
        first_only: bool,
    ) -> Vec<TrialResult> {
        self.progress.tried(self.budget.spent(), self.deadline.elapsed());
        self.publish();
        let (oracle, budget, limits) = (&self.oracle, &self.budget, &self.model_limits);
        let attempt = |number| {
            if budget.is_over() {
                return None;
            }
            budget.deadline.run(|| match candidate(number).filter(|it| limits.allow(it)) {
                Some(draft) => oracle.attempt(&draft, seeds),
                None => TrialResult { runs: 0, failed: None },
            })
        };
        let is_enough = |trial: &TrialResult| first_only && trial.failed.is_some();
        let trials = in_parallel(self.jobs, count, || attempt, is_enough);
        trials.into_iter().map_while(|trial| trial).collect()
    }
}
