//! Looks for leads to the cause of each unexpected violation. They do not affect the verdict.

use sim_core::Duration;

use super::Sweep;
use crate::budget::{Deadline, TimeBudget};
use crate::verdict::summary::SweepSummary;

impl Sweep<'_> {
    /// Finds what the failing seeds share, and whether the one that reports show only needs more time.
    pub(super) fn add_leads(&self, summary: &mut SweepSummary, budget: TimeBudget) {
        let (scenario, stop) = (self.scenario, self.settings.stop);
        let deadline =
            budget.report_deadline(stop).unwrap_or_else(|| Deadline::new(Duration::MAX, stop));
        let unexpected = summary.failures.iter().filter(|(name, _)| !summary.is_lesson(name));
        let leads = Vec::from_iter(unexpected.map(|(&property, failures)| {
            let shared = deadline.run(|| summary.shared_conditions(scenario, failures));
            let missed = summary.shown(property).zip(scenario.compiled().default_limit(property));
            let limit = missed.and_then(|(failure, limit)| {
                deadline.run(|| scenario.sufficient_limit(failure.seed, limit))?
            });
            (property, shared.unwrap_or_default(), limit)
        }));
        for (property, shared, limit) in leads {
            summary.failures.entry(property).and_modify(|failures| {
                (failures.shared, failures.sufficient_limit) = (shared, limit);
            });
        }
    }
}
