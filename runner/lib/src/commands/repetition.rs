//! Decides which runs of a sweep are repeated to check determinism, even if the user did not ask for it.
//!
//! Linux programs get extra checks, because they can read randomness from the processor without a system call.

use sim_record::run::prepared::PreparedScenario;
use sim_record::run::watch;
use sim_record::summary::SweepSummary;
use sim_view::report::{DeterminismResult, NondeterministicSeed};

/// In a sweep of at least this many seeds, the cost of one extra run is negligible.
const MIN_SEEDS_FOR_REPEAT: u64 = 100;

/// Whether the sweep's first seed should run twice.
pub(super) fn is_due(scenario: &dyn PreparedScenario, summary: &SweepSummary) -> bool {
    summary.ran >= MIN_SEEDS_FOR_REPEAT || scenario.runs_natively()
}

/// Repeats the first seed, whose run had the given fingerprint. Returns `None` unless the runs differ.
pub(super) fn of_first_seed(
    scenario: &dyn PreparedScenario,
    summary: &SweepSummary,
    fingerprint: u64,
) -> Option<DeterminismResult> {
    first_difference(scenario, [(summary.seeds.start, fingerprint)])
}

/// Repeats each failure of a Linux program that is about to be saved. Returns `None` unless a run differs.
pub(super) fn of_failures(
    scenario: &dyn PreparedScenario,
    summary: &SweepSummary,
    max_failures: usize,
) -> Option<DeterminismResult> {
    if !scenario.runs_natively() {
        return None;
    }
    let failures =
        summary.failures.keys().flat_map(|property| summary.to_keep(property, max_failures));
    first_difference(scenario, failures.map(|failure| (failure.seed, failure.fingerprint)))
}

/// Repeats runs, each given as a seed and a fingerprint, until one differs or the user interrupts.
fn first_difference(
    scenario: &dyn PreparedScenario,
    runs: impl IntoIterator<Item = (u64, u64)>,
) -> Option<DeterminismResult> {
    watch::unless_interrupted(|| {
        (1..).zip(runs).find_map(|(seeds, (seed, fingerprint))| {
            let difference = NondeterministicSeed::on_repetition(scenario, seed, fingerprint)?;
            Some(DeterminismResult { seeds, difference: Some(difference) })
        })
    })?
}
