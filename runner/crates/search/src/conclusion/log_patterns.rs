//! Reports the patterns under a server's `roles` and `points` that had no effect in a sweep.

use sim_run::scenario::RunnableScenario;

use crate::verdict::summary::SweepSummary;

/// Whether a sweep has to record coverage in order to tell which roles occurred.
pub(super) fn need_coverage(scenario: &RunnableScenario) -> bool {
    !scenario.compiled().config_usage.role_patterns.is_empty()
}

/// Adds a warning for each pattern that had no effect, and then discards the coverage unless the user asked for it.
pub(super) fn review(
    summary: &mut SweepSummary,
    scenario: &RunnableScenario,
    keeps_coverage: bool,
) {
    let usage = &scenario.compiled().config_usage;
    let is_missed =
        |role: &&str| summary.coverage.as_ref().is_some_and(|coverage| !coverage.has_role(role));
    let roles = usage.role_patterns.iter().copied().filter(is_missed);
    let roles = roles.map(|role| format!("the pattern `roles.{role}` never gave a node that role"));
    let points =
        usage.point_patterns.iter().copied().filter(|point| !summary.reached.contains_key(point));
    let points = points.map(|point| format!("the pattern `points.{point}` matched no log line"));
    let warnings: Vec<String> = roles.chain(points).collect();
    // A run that ends in a violation may simply not have got far enough, and a single fault need not cause every event.
    let rules = scenario.rules_of(summary.seeds.start);
    if summary.ran > summary.broken_runs() && rules.evidence.needs_coverage {
        summary.add_setting_warnings(warnings);
    }
    summary.coverage.take_if(|_| !keeps_coverage);
}
