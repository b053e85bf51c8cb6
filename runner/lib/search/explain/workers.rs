//! Runs one seed with variations, on all cores.

use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering};
use std::sync::{Mutex, PoisonError};
use std::thread;

use sim_core::{Duration, Time};

use super::ExplainOptions;
use crate::record::outcome::Verdict;
use crate::record::variation::Variation;
use crate::run::prepared::{Prepared, Worker};
use crate::run::stopwatch::Stopwatch;
use crate::search::progress::Spinner;

/// Runs the seed again and again.
pub(super) struct Workers<'a> {
    pub(super) scenario: &'a dyn Prepared,
    pub(super) seed: u64,
    /// The property that the seed violates.
    property: &'static str,
    jobs: usize,
    clock: Stopwatch,
    time: Duration,
    stop: &'a AtomicBool,
    /// The number of runs so far.
    runs: AtomicU64,
    pub(super) progress: &'a Spinner,
}

/// The result of a run.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum RunResult {
    /// It passed.
    Passed,
    /// It violated the same property, at this time.
    Broke(Time),
    /// It violated another property, or was inconclusive.
    Other,
}

impl<'a> Workers<'a> {
    pub(super) fn new(options: &ExplainOptions<'a>) -> Self {
        Self {
            scenario: options.scenario,
            seed: options.seed,
            property: options.property,
            jobs: options.jobs,
            clock: Stopwatch::start(),
            time: options.time,
            stop: options.stop,
            runs: AtomicU64::new(0),
            progress: options.progress,
        }
    }

    /// Whether the search must end.
    pub(super) fn is_over(&self) -> bool {
        self.stop.load(Ordering::Relaxed) || self.clock.elapsed() >= self.time
    }

    /// The real time that is left.
    pub(super) fn time_left(&self) -> Duration {
        Duration::from_nanos(self.time.as_nanos().saturating_sub(self.clock.elapsed().as_nanos()))
    }

    /// Runs one variation; `None` if the search must end.
    pub(super) fn attempt(&self, variation: &Variation) -> Option<RunResult> {
        if self.is_over() {
            return None;
        }
        Some(self.run(&mut *self.scenario.worker(), variation))
    }

    /// Runs variations in parallel, and returns the results in order, up to the first that is enough. If the time runs
    /// out, it returns the results before the first variation that did not run.
    pub(super) fn attempt_all(
        &self,
        variations: &[Variation],
        is_enough: impl Fn(RunResult) -> bool + Sync,
    ) -> Vec<RunResult> {
        let next = AtomicUsize::new(0);
        let enough = AtomicUsize::new(usize::MAX);
        let results = Mutex::new(vec![None; variations.len()]);
        let work = || {
            let mut worker = self.scenario.worker();
            while !self.is_over() {
                let number = next.fetch_add(1, Ordering::Relaxed);
                if number >= variations.len() || number > enough.load(Ordering::Relaxed) {
                    break;
                }
                let how = self.run(&mut *worker, &variations[number]);
                if is_enough(how) {
                    enough.fetch_min(number, Ordering::Relaxed);
                }
                results.lock().unwrap_or_else(PoisonError::into_inner)[number] = Some(how);
            }
        };
        match self.jobs.min(variations.len()) {
            0 | 1 => work(),
            jobs => thread::scope(|threads| (0..jobs).for_each(|_| drop(threads.spawn(work)))),
        }
        let results = results.into_inner().unwrap_or_else(PoisonError::into_inner);
        let last = enough.into_inner();
        results.into_iter().take(last.saturating_add(1)).map_while(|how| how).collect()
    }

    fn run(&self, worker: &mut dyn Worker, variation: &Variation) -> RunResult {
        let outcome = worker.run_otherwise(self.seed, variation);
        let runs = self.runs.fetch_add(1, Ordering::Relaxed) + 1;
        self.progress.tried(runs, self.clock.elapsed());
        match &outcome.verdict {
            Verdict::Passed => RunResult::Passed,
            Verdict::Violated(it) if it.property == self.property => RunResult::Broke(it.time),
            Verdict::Violated(_) | Verdict::Inconclusive { .. } => RunResult::Other,
        }
    }
}
