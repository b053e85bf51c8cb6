//! Runs every scenario in the repository with a few seeds. Each scenario must meet the expectations that it declares,
//! and its runs must match the recorded fingerprints regardless of the number of threads. Larger sweeps and `sim zoo`
//! are run separately, in a release build.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::ops::{ControlFlow, Range};
use std::path::{Path, PathBuf};
use std::sync::atomic::AtomicBool;

use sim_runner::Catalogue;
use sim_runner::catalogue::{Prepared, WorkerOptions};
use sim_runner::scenario::ScenarioSource;
use sim_runner::summary::{SweepSummary, SweepVerdict};
use sim_runner::sweep::{SweepSettings, sweep};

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

pub(super) fn prepare(path: &Path, overrides: &[&str]) -> Box<dyn Prepared> {
    let overrides: Vec<String> = overrides.iter().map(ToString::to_string).collect();
    let source = ScenarioSource::read(path).and_then(|source| source.with_overrides(&overrides));
    let prepared = source.and_then(|source| Catalogue::standard().prepare(&source));
    prepared.unwrap_or_else(|errors| panic!("{errors}"))
}

pub(super) fn run(
    scenario: &dyn Prepared,
    seeds: Range<u64>,
    jobs: usize,
    fail_fast: bool,
) -> SweepSummary {
    let stop = AtomicBool::new(false);
    let notes = WorkerOptions { signatures: true, coverage: false };
    let plan = SweepSettings { seeds, jobs, fail_fast, remembered: 3, notes, stop: &stop };
    sweep(scenario, &plan, |_, _| ControlFlow::Continue(()))
}

#[test]
fn the_number_of_threads_changes_nothing() {
    let scenarios = scenarios();
    // Skip the `linux` protocol, which needs an installed server. `.ci/run servers` tests it instead.
    for entry in Catalogue::standard().entries().filter(|it| it.name() != "linux") {
        let flaw = entry.flaws().first();
        let flaw = flaw.unwrap_or_else(|| panic!("{} has no flaw to be found", entry.name()));
        let name = flaw.name;
        let scenario = prepare(&scenarios[flaw.scenario], &[&format!("config.flaw={name}")]);
        let found = run(&*scenario, 0..2_000, 1, true);
        // Use a range of seeds around the first failing seed, because some flaws only cause a failure after about a
        // hundred seeds.
        let failures = found.failures.values().flat_map(|failures| &failures.lowest);
        let first =
            failures.map(|failure| failure.seed).min().expect("some seed fails with the flaw");
        let seeds = first.saturating_sub(5)..first + 10;
        let sweep = |jobs, fail_fast| run(&*scenario, seeds.clone(), jobs, fail_fast);
        let (one, three) = (sweep(1, false), sweep(3, false));
        assert!(one.has_failed(), "{name}");
        assert_eq!(format!("{one:?}"), format!("{three:?}"), "{name}");
        let (one, three) = (sweep(1, true), sweep(3, true));
        assert_eq!(format!("{one:?}"), format!("{three:?}"), "{name}, ended by a failure");
    }
}

/// Runs a scenario with its first two seeds, and returns a line with its name and the combined fingerprint of the runs.
/// Returns an error if a run has a violation that the scenario does not expect. The shrunk scenarios in `flaws` folders
/// have almost no randomness, so they are run with only one seed.
fn fingerprint(name: &str, path: &Path) -> Result<String, String> {
    let seeds = if name.contains("/flaws/") { 0..1 } else { 0..2 };
    let summary = run(&*prepare(path, &[]), seeds, 1, false);
    // Only check for property violations. There are too few seeds here to expect every coverage point to be reached.
    if summary.verdict() == SweepVerdict::Failed {
        return Err(format!("{name}: {:?}", summary.failures));
    }
    Ok(format!("{name:24} {:016x}\n", summary.fingerprint))
}

/// Every build on every platform must produce these fingerprints. After a change that is meant to alter runs,
/// regenerate them with `BLESS=1` and explain why in the commit message.
#[test]
fn every_scenario_meets_its_expectations_with_the_recorded_fingerprints() {
    let scenarios = scenarios();
    let (mut now, mut failed) = (BTreeSet::new(), Vec::new());
    for (name, path) in &scenarios {
        match fingerprint(name, path) {
            Ok(line) => drop(now.insert(line)),
            Err(why) => failed.push(why),
        }
    }
    assert!(failed.is_empty(), "{}", failed.join("\n"));
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fingerprints.txt");
    #[expect(clippy::disallowed_methods, reason = "BLESS regenerates golden files")]
    let bless = std::env::var("BLESS").is_ok();
    if bless {
        fs::write(&path, now.iter().map(String::as_str).collect::<String>())
            .expect("the golden file can be written");
    }
    let golden = fs::read_to_string(&path).unwrap_or_default();
    let golden: BTreeSet<String> = golden.split_inclusive('\n').map(String::from).collect();
    // Ignore new lines for `flaws` scenarios, so that adding such a scenario does not require `BLESS=1`. A changed
    // fingerprint is still detected, because the old line in the golden file no longer appears in the output.
    let is_of_a_new_flaw = |line: &&String| line.contains("/flaws/") && !golden.contains(*line);
    let differ = now.symmetric_difference(&golden).filter(|line| !is_of_a_new_flaw(line));
    let differ: Vec<&String> = differ.collect();
    assert!(
        differ.is_empty(),
        "{differ:#?}\nBLESS=1 cargo test --workspace --test scenarios fingerprints regenerates them"
    );
}
