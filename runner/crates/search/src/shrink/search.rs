//! Tracks the best scenario so far, and tries candidates in parallel. The first failing candidate in list order is
//! accepted, regardless of which thread finishes first.

use crate::budget::Deadline;
use crate::progress::Spinner;
use crate::threads::in_parallel;
use sim_record::outcome::Outcome;

use super::budget::ShrinkBudget;
use super::draft::{CandidateScenario, YamlPath};
use super::oracle::{CandidateTester, SeedPolicy, TrialResult};
use super::size::CounterexampleSize;
use super::{Counterexample, SharedBestResult};

/// The state of a shrinking search.
pub(super) struct Shrinker<'a> {
    pub(super) oracle: CandidateTester<'a>,
    pub(super) budget: ShrinkBudget<'a>,
    /// The overall deadline, which also covers rounding the result's numbers and the final checks.
    pub(super) deadline: Deadline<'a>,
    pub(super) progress: &'a Spinner,
    pub(super) known: &'a SharedBestResult,
    /// The size of the original run.
    pub(super) before: CounterexampleSize,
    /// The smallest scenario that any completed strategy has produced.
    pub(super) smallest: Option<Counterexample>,
    /// The latest scenario that has no more requests and faults than the original.
    pub(super) no_larger: Counterexample,
    /// The number of threads.
    pub(super) jobs: usize,
    /// The seeds on which candidates must fail.
    pub(super) seeds: SeedPolicy,
    /// The settings that were originally random ranges. They may become constants, but are not removed.
    pub(super) drawn: Vec<YamlPath>,
    pub(super) best: CandidateScenario,
    /// The outcome of running `best`.
    pub(super) outcome: Outcome,
    /// Whether the generated requests cannot be written as a script.
    pub(super) cannot_write_requests: bool,
    /// Whether the reference implementation is unusable for comparison, because it also fails the original scenario.
    pub(super) is_control_unsuitable: bool,
}

impl Shrinker<'_> {
    /// Whether the search has used up its budget or been interrupted.
    pub(super) fn is_over(&self) -> bool {
        self.budget.is_over()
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

    fn first_on(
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

    /// Tries other seeds of the current scenario, and switches to the failing one with the fewest events.
    pub(super) fn shortest_of(&mut self, others: u64) -> bool {
        let best = self.best.clone();
        let candidate = |number: usize| Some(best.with_seed(number as u64));
        let count = usize::try_from(others).unwrap_or(usize::MAX);
        let trials = self.attempt(SeedPolicy::Own, count, &candidate, false);
        let mut shortest: Option<Outcome> = None;
        for trial in trials {
            if !self.budget.take(trial.runs) {
                break;
            }
            let events = |outcome: &Outcome| outcome.counters.events;
            let than = events(shortest.as_ref().unwrap_or(&self.outcome));
            shortest = trial.failed.filter(|outcome| events(outcome) < than).or(shortest);
        }
        let Some(outcome) = shortest else { return false };
        self.take(best, outcome);
        true
    }

    fn take(&mut self, draft: CandidateScenario, outcome: Outcome) {
        self.best = draft.with_seed(outcome.seed);
        self.outcome = outcome;
        let size = CounterexampleSize::of(&self.best, &self.outcome);
        if size.is_within(&self.before) {
            self.no_larger = Counterexample::of(self);
        }
        self.progress.is_at(|| size.one_line_summary());
    }

    /// Tests candidates in parallel, and returns their results in order, up to the first candidate that was not tested.
    fn attempt(
        &self,
        seeds: SeedPolicy,
        count: usize,
        candidate: &(impl Fn(usize) -> Option<CandidateScenario> + Sync),
        first_only: bool,
    ) -> Vec<TrialResult> {
        self.progress.tried(self.budget.spent(), self.deadline.elapsed());
        self.publish();
        let (oracle, budget) = (&self.oracle, &self.budget);
        let attempt = |number| {
            (!budget.is_over()).then(|| match candidate(number) {
                Some(draft) => oracle.attempt(&draft, seeds),
                None => TrialResult { runs: 0, failed: None },
            })
        };
        let is_enough = |trial: &TrialResult| first_only && trial.failed.is_some();
        let trials = in_parallel(self.jobs, count, || attempt, is_enough);
        trials.into_iter().map_while(|trial| trial).collect()
    }
}
