//! The best scenario so far, and the search for a better one. All cores try candidates, and the first failing one in
//! order is taken, whichever thread ends first.

use crate::budget::Deadline;
use crate::progress::Spinner;
use crate::threads::in_parallel;
use sim_record::outcome::Outcome;

use super::budget::Budget;
use super::draft::{Draft, Path};
use super::size::Size;
use super::trial::{Judge, Seeds, Trial};
use super::{Found, Known};

/// The best scenario so far, and the means to find a better one.
pub(super) struct Search<'a> {
    pub(super) judge: Judge<'a>,
    pub(super) budget: Budget<'a>,
    /// The end of everything, including what follows the search.
    pub(super) deadline: Deadline<'a>,
    pub(super) progress: &'a Spinner,
    pub(super) known: &'a Known,
    /// The size of the original run.
    pub(super) before: Size,
    /// The smallest result of the strategies so far.
    pub(super) smallest: Option<Found>,
    /// The latest scenario that has no more requests and faults than the original.
    pub(super) no_larger: Found,
    /// The number of threads.
    pub(super) jobs: usize,
    /// The seeds on which candidates must fail.
    pub(super) seeds: Seeds,
    /// The settings that were ranges at first. They may get a fixed length, but are not removed.
    pub(super) drawn: Vec<Path>,
    pub(super) best: Draft,
    /// The result of its run.
    pub(super) outcome: Outcome,
    /// Whether a script cannot express the requests that clients draw.
    pub(super) cannot_write_requests: bool,
    /// Whether the control was set aside because it does not pass the original run.
    pub(super) is_control_unsuitable: bool,
}

impl Search<'_> {
    /// Whether the search must end.
    pub(super) fn is_over(&self) -> bool {
        self.budget.is_over()
    }

    /// Takes the first candidate that fails as it must; returns its number.
    pub(super) fn first(
        &mut self,
        count: usize,
        candidate: impl Fn(usize) -> Option<Draft> + Sync,
    ) -> Option<usize> {
        self.first_on(self.seeds, count, candidate)
    }

    /// Takes a single candidate, if it fails as it must.
    pub(super) fn takes(&mut self, candidate: Draft) -> bool {
        self.first_of(self.seeds, &[candidate]).is_some()
    }

    /// Takes the first of these candidates that fails as it must, on these seeds.
    pub(super) fn first_of(&mut self, seeds: Seeds, candidates: &[Draft]) -> Option<usize> {
        self.first_on(seeds, candidates.len(), |number| Some(candidates[number].clone()))
    }

    fn first_on(
        &mut self,
        seeds: Seeds,
        count: usize,
        candidate: impl Fn(usize) -> Option<Draft> + Sync,
    ) -> Option<usize> {
        let preconditions = self.judge.preconditions;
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

    /// Takes the seed of the same scenario whose run has the fewest events.
    pub(super) fn shortest_of(&mut self, others: u64) -> bool {
        let best = self.best.clone();
        let candidate = |number: usize| Some(best.with_seed(number as u64));
        let count = usize::try_from(others).unwrap_or(usize::MAX);
        let trials = self.attempt(Seeds::Own, count, &candidate, false);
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

    fn take(&mut self, draft: Draft, outcome: Outcome) {
        self.best = draft.with_seed(outcome.seed);
        self.outcome = outcome;
        let size = Size::of(&self.best, &self.outcome);
        if size.is_within(&self.before) {
            self.no_larger = Found::of(self);
        }
        self.progress.is_at(|| size.in_a_line());
    }

    /// Tries candidates in parallel. No candidate is skipped before one that was tried.
    fn attempt(
        &self,
        seeds: Seeds,
        count: usize,
        candidate: &(impl Fn(usize) -> Option<Draft> + Sync),
        first_only: bool,
    ) -> Vec<Trial> {
        self.progress.tried(self.budget.spent(), self.deadline.elapsed());
        self.note();
        let (judge, budget) = (&self.judge, &self.budget);
        let attempt = |number| {
            (!budget.is_over()).then(|| match candidate(number) {
                Some(draft) => judge.attempt(&draft, seeds),
                None => Trial { runs: 0, failed: None },
            })
        };
        let is_enough = |trial: &Trial| first_only && trial.failed.is_some();
        let trials = in_parallel(self.jobs, count, || attempt, is_enough);
        trials.into_iter().map_while(|trial| trial).collect()
    }
}
