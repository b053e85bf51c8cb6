//! Estimates the time for the runs that follow a sweep, which check its determinism and record its failures.
//!
//! A budget must not stop these runs, because the verdict depends on them. The sweep ends early enough for them instead.

use std::sync::atomic::{AtomicU64, Ordering};

use sim_core::Duration;
use sim_run::report::RunReport;

use crate::verdict::summary::SweepSummary;

/// The runs that will be repeated, and how long they took the first time.
#[derive(Default)]
pub(crate) struct Reruns {
    first_seeds: u64,
    saved_failures: usize,
    first_seeds_ns: AtomicU64,
    slowest_failure_ns: AtomicU64,
}

impl Reruns {
    /// Expects to repeat the sweep's `first_seeds`, and to record `saved_failures` failures of each property.
    pub(crate) fn new(first_seeds: u64, saved_failures: usize) -> Self {
        Self { first_seeds, saved_failures, ..Self::default() }
    }

    /// Records the duration of the run that is `offset` seeds into the sweep.
    pub(super) fn measure(&self, offset: u64, run: &RunReport, took: Duration) {
        if offset < self.first_seeds {
            self.first_seeds_ns.fetch_add(took.as_nanos(), Ordering::Relaxed);
        }
        if run.violated().is_some() {
            self.slowest_failure_ns.fetch_max(took.as_nanos(), Ordering::Relaxed);
        }
    }

    /// Returns the time to set aside if the sweep ended with this summary.
    pub(super) fn estimate(&self, summary: &SweepSummary, jobs: usize) -> Duration {
        let threads = self.first_seeds.min(summary.ran).min(jobs as u64).max(1);
        let first_seeds = self.first_seeds_ns.load(Ordering::Relaxed) / threads;
        // One failure of each property is also checked for determinism.
        let properties = summary.failures.len() as u64;
        let saved =
            properties.saturating_mul(self.saved_failures as u64).min(summary.broken_runs());
        let failures =
            (properties + saved).saturating_mul(self.slowest_failure_ns.load(Ordering::Relaxed));
        Duration::from_nanos(first_seeds.saturating_add(failures))
    }
}
