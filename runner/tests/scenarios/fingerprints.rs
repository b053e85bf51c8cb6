//! Sweeps the scenarios of the repository in this process, and tests that the number of threads changes no result.

use std::collections::BTreeMap;
use std::ops::{ControlFlow, Range};
use std::path::{Path, PathBuf};
use std::sync::atomic::AtomicBool;

use sim_run::scenario::RunnableScenario;
use sim_run::seed::seed_runner::WorkerOptions;
use sim_runner::Catalogue;
use sim_scenario::ScenarioSource;
use sim_search::sweep::{SummaryDetail, SweepSettings, sweep};
use sim_search::verdict::summary::SweepSummary;

use crate::{files_below, root};

/// Returns the path of every scenario in the repository, keyed by name.
pub(super) fn scenarios() -> BTreeMap<String, PathBuf> {
    let files = files_below(&root().join("scenarios"), "yaml").into_iter();
    let found: BTreeMap<String, PathBuf> = files
        .map(|path| (ScenarioSource::read(&path).expect("the scenario is valid").name, path))
        .collect();
    assert!(found.len() >= 7, "only {} scenarios were found", found.len());
    found
}

pub(super) fn prepare(path: &Path, overrides: &[&str]) -> RunnableScenario {
    let overrides: Vec<String> = overrides.iter().map(ToString::to_string).collect();
    let source = ScenarioSource::read(path).and_then(|source| source.with_overrides(&overrides));
    let prepared = source.and_then(|source| Catalogue::standard().prepare(&source));
    prepared.unwrap_or_else(|errors| panic!("{errors}"))
}

pub(super) fn run(
    scenario: &RunnableScenario,
    seeds: Range<u64>,
    jobs: usize,
    fail_fast: bool,
) -> SweepSummary {
    let stop = AtomicBool::new(false);
    let notes = WorkerOptions { signatures: true, coverage: false };
    let plan = SweepSettings { seeds, jobs, fail_fast, remembered: 3, notes, stop: &stop };
    sweep(scenario, &plan, SummaryDetail::Totals, |_, _| ControlFlow::Continue(()))
}

#[test]
fn the_number_of_threads_changes_nothing() {
    let scenarios = scenarios();
    // Skip the `linux` protocol, which needs an installed server. `.ci/run servers` tests it instead.
    for entry in Catalogue::standard().entries().filter(|it| it.metadata.name != "linux") {
        let flaw = entry.metadata.flaws.first();
        let flaw =
            flaw.unwrap_or_else(|| panic!("{} has no flaw to be found", entry.metadata.name));
        let name = flaw.name;
        let scenario = prepare(&scenarios[flaw.scenario], &[&format!("config.flaw={name}")]);
        let found = run(&scenario, 0..2_000, 1, true);
        // Use a range of seeds around the first failing seed, because some flaws only cause a failure after about a
        // hundred seeds.
        let failures = found.failures.values().flat_map(|failures| &failures.lowest);
        let first =
            failures.map(|failure| failure.seed).min().expect("some seed fails with the flaw");
        let seeds = first.saturating_sub(5)..first + 10;
        let sweep = |jobs, fail_fast| run(&scenario, seeds.clone(), jobs, fail_fast);
        let (one, three) = (sweep(1, false), sweep(3, false));
        assert!(one.has_failed(), "{name}");
        assert_eq!(format!("{one:?}"), format!("{three:?}"), "{name}");
        let (one, three) = (sweep(1, true), sweep(3, true));
        assert_eq!(format!("{one:?}"), format!("{three:?}"), "{name}, ended by a failure");
    }
}
