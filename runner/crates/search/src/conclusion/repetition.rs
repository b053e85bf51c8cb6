//! Checks that a sweep is deterministic, by running some of its seeds again and comparing their fingerprints.

use std::ops::ControlFlow;

use sim_run::seed::seed_runner::WorkerOptions;

use super::Sweep;
use crate::determinism::{RunDivergence, parting};
use crate::sweep::{SummaryDetail, SweepEvent, SweepSettings, sweep};
use crate::verdict::summary::{Failure, SweepSummary};

/// The result of running seeds twice.
#[derive(Clone, Debug)]
pub struct DeterminismResult {
    /// The number of seeds that ran twice.
    pub seeds: u64,
    /// The first seed whose two runs differ.
    pub difference: Option<NondeterministicSeed>,
}

/// A seed that produced two different runs, which shows that the protocol is not deterministic.
#[derive(Clone, Debug)]
pub struct NondeterministicSeed {
    /// The nondeterministic seed.
    pub seed: u64,
    /// The first event at which the runs differ, or `None` if the difference could not be reproduced.
    pub parting: Option<RunDivergence>,
}

impl NondeterministicSeed {
    /// Explains why two runs of a Linux program can differ although all of its system calls are simulated.
    pub const PROCESSOR_HINT: &str = "The processor is a possible cause: sim cannot always intercept the \
        instructions `rdrand`, `rdseed` and `cpuid`. It misses those in generated code. A run that is close to the \
        limit on processor time or memory can also differ, because those are measured on the host.";
}

/// How the repeated runs compare with the original ones. `seeds` counts the sweep's first seeds that were compared.
pub(super) enum Repetition {
    Identical { seeds: u64 },
    Different { seeds: u64, difference: NondeterministicSeed },
    Interrupted { seeds: u64 },
}

impl Sweep<'_> {
    /// Repeats the first seeds, whose runs had the given fingerprints, and then the failures that the user will replay.
    pub(super) fn repeat(
        &self,
        summary: &SweepSummary,
        fingerprints: &[u64],
        on_event: &mut dyn FnMut(&SweepSummary, SweepEvent<'_>),
    ) -> Repetition {
        if summary.has_failed() && self.observer.is_some_and(|it| it.skips_repetition()) {
            return Repetition::Identical { seeds: 0 };
        }
        let first = summary.seeds.start;
        let seeds = match self.repeat_from(first, fingerprints, on_event) {
            Repetition::Identical { seeds } => seeds,
            other => return other,
        };
        for failure in self.failures_to_repeat(summary).filter(|it| it.seed >= first + seeds) {
            match self.repeat_from(failure.seed, &[failure.fingerprint], on_event) {
                Repetition::Identical { .. } => {}
                Repetition::Different { difference, .. } => {
                    return Repetition::Different { seeds, difference };
                }
                Repetition::Interrupted { .. } => return Repetition::Interrupted { seeds },
            }
        }
        Repetition::Identical { seeds }
    }

    /// Returns the failure that reports show for each property that must hold. For a Linux program, it returns every
    /// failure that will be saved, because any run may read randomness from the processor without a system call.
    fn failures_to_repeat<'s>(
        &self,
        summary: &'s SweepSummary,
    ) -> impl Iterator<Item = &'s Failure> {
        let saved = if self.scenario.runs_natively() { self.saved_failures } else { 0 };
        summary.failures.keys().flat_map(move |property| {
            let shown = usize::from(!summary.is_lesson(property));
            summary.to_save(property, saved.max(shown))
        })
    }

    /// Repeats one seed for each fingerprint, starting at `first`. The threads pick up seeds in an unpredictable order,
    /// so this also detects state that leaks from one run into the next.
    fn repeat_from(
        &self,
        first: u64,
        fingerprints: &[u64],
        on_event: &mut dyn FnMut(&SweepSummary, SweepEvent<'_>),
    ) -> Repetition {
        if fingerprints.is_empty() {
            return Repetition::Identical { seeds: 0 };
        }
        let settings = SweepSettings {
            seeds: first..first + fingerprints.len() as u64,
            jobs: self.settings.jobs.min(fingerprints.len()),
            fail_fast: false,
            remembered: 0,
            notes: WorkerOptions::default(),
            stop: self.settings.stop,
        };
        let (mut expected, mut differing) = (fingerprints.iter(), None);
        let repeated = sweep(self.scenario, &settings, SummaryDetail::Totals, |summary, event| {
            if let SweepEvent::Counted(run) = event
                && expected.next() != Some(&run.fingerprint)
            {
                differing = Some(run.seed);
                return ControlFlow::Break(());
            }
            on_event(summary, event);
            ControlFlow::Continue(())
        });
        let seeds = repeated.ran;
        match differing {
            Some(seed) => {
                let parting = parting(self.scenario, seed);
                Repetition::Different { seeds, difference: NondeterministicSeed { seed, parting } }
            }
            None if repeated.is_complete() => Repetition::Identical { seeds },
            None => Repetition::Interrupted { seeds },
        }
    }
}
