//! Runs slightly modified versions of a failing run in parallel.

use std::sync::atomic::{AtomicU64, Ordering};

use sim_core::Time;
use sim_run::choices::variation::RunVariation;
use sim_run::scenario::RunnableScenario;
use sim_run::seed::seed_runner::SeedRunner;

use super::ExplainOptions;
use crate::budget::Deadline;
use crate::progress::Spinner;
use crate::threads::in_parallel;

/// Reruns the failing seed with small changes, such as a different message delay.
pub(super) struct VariationRunner<'a> {
    pub(super) scenario: &'a RunnableScenario,
    pub(super) seed: u64,
    /// The name of the property that the original run violates.
    property: &'static str,
    /// Whether the original run failed in its ending.
    pub(super) needs_ending: bool,
    pub(super) jobs: usize,
    pub(super) deadline: Deadline<'a>,
    /// The later deadline for recording the failing run, and for the few runs that it is compared with.
    pub(super) evidence_deadline: Deadline<'a>,
    /// The number of runs so far.
    runs: AtomicU64,
    pub(super) progress: &'a Spinner,
}

/// How a modified run ended, compared with the original failure.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum RerunOutcome {
    /// The run passed.
    Passed,
    /// The modified run violated the same property as the original. Contains the time of the violation.
    Violated(Time),
    /// The run violated another property, or was inconclusive.
    Other,
}

impl<'a> VariationRunner<'a> {
    pub(super) fn new(options: &ExplainOptions<'a>) -> Self {
        let ExplainOptions { scenario, seed, property, jobs, progress, .. } = *options;
        let deadline = Deadline::new(options.time, options.stop);
        let needs_ending = options.outcome.ending.has_failed;
        Self {
            scenario,
            seed,
            property,
            needs_ending,
            jobs,
            deadline,
            evidence_deadline: Deadline::new(options.evidence_time, options.stop),
            runs: AtomicU64::new(0),
            progress,
        }
    }

    /// Returns the `until` of a rerun that is of no interest after `time`. A rerun that needs its ending is never cut.
    pub(super) fn cut_at(&self, time: Time) -> Option<Time> {
        (!self.needs_ending).then_some(time)
    }

    /// Runs one variation. Returns `None` if the time has run out or the user has interrupted the analysis.
    pub(super) fn attempt(&self, variation: &RunVariation) -> Option<RerunOutcome> {
        self.deadline.run(|| self.run(&mut self.scenario.worker(), variation))
    }

    /// Runs the variations in parallel, and returns their results in list order. Stops after the first result for which
    /// `is_enough` returns `true`. If the deadline passes, only the results before the first unfinished variation are
    /// returned.
    pub(super) fn attempt_all(
        &self,
        variations: &[RunVariation],
        is_enough: impl Fn(RerunOutcome) -> bool + Sync,
    ) -> Vec<RerunOutcome> {
        let worker = || {
            let mut worker = self.scenario.worker();
            move |number: usize| self.deadline.run(|| self.run(&mut worker, &variations[number]))
        };
        let results = in_parallel(self.jobs, variations.len(), worker, |result| is_enough(*result));
        results.into_iter().map_while(|result| result).collect()
    }

    fn run(&self, worker: &mut SeedRunner<'_>, variation: &RunVariation) -> RerunOutcome {
        let outcome = worker.run_variation(self.seed, variation);
        let runs = self.runs.fetch_add(1, Ordering::Relaxed) + 1;
        self.progress.tried(runs, self.deadline.elapsed());
        match outcome.violated() {
            Some((property, _)) if property == self.property => {
                RerunOutcome::Violated(outcome.ended)
            }
            _ if outcome.has_passed() => RerunOutcome::Passed,
            _ => RerunOutcome::Other,
        }
    }
}
