//! Sweeps whose length depends on what their runs did, and which enforce coverage at any length.
//!
//! Runs are counted in the order of their seeds, so the length is the same on every machine and with any number of
//! threads.

use std::ops::ControlFlow;

use sim_scenario::ScenarioErrors;

use super::{Conclusion, Sweep};
use crate::budget::TimeBudget;
use crate::sweep::{SummaryDetail, SweepEvent};
use crate::verdict::VerdictKind;
use crate::verdict::summary::SweepSummary;

/// The number of events that a typical library handles in about ten CPU seconds without optimisation.
const DEFAULT_WORK: u64 = 1_000_000;
/// The number of events that a tokio service with an HTTP server and client handles in about twenty.
const DEFAULT_WORK_OF_SERVICE: u64 = 500_000;
/// Drawing and checking a run costs about as much as this many events.
const WORK_PER_RUN: u64 = 200;
/// This many seeds of `swarm: all` include several that check liveness.
const MIN_SEEDS: u64 = 100;
/// A sweep of the default length may become this many times as long while it lacks coverage.
const MAX_EXTENSION: u64 = 3;

/// How many seeds a sweep runs if it lacks no coverage.
#[derive(Clone, Copy, Debug)]
pub enum SweepLength {
    /// As many as fit this number of events.
    Work(u64),
    /// This many.
    Seeds(u64),
}

impl SweepLength {
    /// The length of a test that sets none.
    pub const DEFAULT: Self = Self::Work(DEFAULT_WORK);
    /// The same for a tokio service.
    pub const DEFAULT_OF_SERVICE: Self = Self::Work(DEFAULT_WORK_OF_SERVICE);
}

impl Sweep<'_> {
    /// Runs the first of the sweep's seeds, and a limited number of further ones while coverage is missing. Unlike with
    /// [`run_and_conclude`](Self::run_and_conclude), a small number of seeds does not excuse missing coverage.
    ///
    /// # Errors
    /// See [`conclude`](Self::conclude).
    pub fn run_until_covered(
        &self,
        length: SweepLength,
        budget: TimeBudget,
    ) -> Result<Conclusion, ScenarioErrors> {
        let (mut phase, mut is_finished) = (Phase::Planned(length), false);
        let mut result = self.run(budget, SummaryDetail::Totals, |summary, event| {
            is_finished = matches!(event, SweepEvent::Counted(_)) && phase.ends_after(summary);
            if is_finished { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
        });
        let summary = &mut result.summary;
        if is_finished {
            summary.seeds.end = summary.seeds.start + summary.ran;
        }
        summary.expectations.enough_seeds = summary.expectations.enough_seeds.min(summary.ran);
        let mut conclusion = self.conclude(result, |_, _| {})?;
        if conclusion.verdict.kind() == VerdictKind::Passed
            && let Some(reason) = conclusion.summary.no_point_reached()
        {
            conclusion.verdict.prevent_pass(reason);
        }
        Ok(conclusion)
    }
}

#[derive(Clone, Copy)]
enum Phase {
    Planned(SweepLength),
    Extended { limit: u64 },
}

impl Phase {
    /// Returns whether the run that was just added to `summary` is the last one.
    fn ends_after(&mut self, summary: &SweepSummary) -> bool {
        let (ran, expectations) = (summary.ran, &summary.expectations);
        let work = summary.totals.events + ran * WORK_PER_RUN;
        let limit = match *self {
            Self::Planned(SweepLength::Seeds(count)) if ran >= count => ran,
            Self::Planned(SweepLength::Work(enough)) if ran >= MIN_SEEDS && work >= enough => {
                ran * MAX_EXTENSION
            }
            Self::Planned(_) => return false,
            Self::Extended { limit } => {
                // Stopping as soon as a frequency happens to be in range would favour a pass.
                let is_statistical =
                    !expectations.often.is_empty() || !summary.estimates.is_empty();
                return ran >= limit || !(is_statistical || summary.lacks_coverage());
            }
        };
        // The scenario's `run.seeds` says how many seeds its coverage may need.
        let limit = limit.max(expectations.enough_seeds);
        *self = Self::Extended { limit };
        ran >= limit || !summary.lacks_coverage()
    }
}

#[cfg(test)]
mod tests {
    use sim_run::scenario::expectations::Expectations;

    use super::*;

    /// Returns the number of seeds of a sweep in which each run does `work`, and reaches none of the `sometimes` points.
    fn seeds(length: SweepLength, work: u64, sometimes: &[&'static str]) -> u64 {
        let sometimes = sometimes.to_vec();
        let expectations = Expectations { sometimes, enough_seeds: 50, ..Expectations::default() };
        let mut summary = SweepSummary::new(expectations, 0..u64::MAX, 1);
        (summary.totals.steps, summary.totals.delivered) = (1, 1);
        let mut phase = Phase::Planned(length);
        while !phase.ends_after(&summary) {
            summary.ran += 1;
            summary.totals.events += work - WORK_PER_RUN;
        }
        summary.ran
    }

    #[test]
    fn the_length_depends_only_on_work_and_coverage() {
        assert_eq!(seeds(SweepLength::DEFAULT, DEFAULT_WORK / 400, &[]), 400);
        assert_eq!(seeds(SweepLength::DEFAULT, DEFAULT_WORK, &[]), 100);
        assert_eq!(seeds(SweepLength::DEFAULT, DEFAULT_WORK, &["missing"]), 300);
        assert_eq!(seeds(SweepLength::DEFAULT_OF_SERVICE, DEFAULT_WORK_OF_SERVICE / 125, &[]), 125);
        assert_eq!(seeds(SweepLength::Seeds(7), DEFAULT_WORK, &[]), 7);
        assert_eq!(seeds(SweepLength::Seeds(7), DEFAULT_WORK, &["missing"]), 50);
    }
}
