//! Sets up a search for the tests of single passes.

use std::sync::atomic::AtomicBool;

use sim_core::Duration;
use sim_run::catalogue::Catalogue;
use sim_scenario::ScenarioSource;

use super::outages::OutageLimits;
use super::search::Shrinker;
use super::{ReferenceImplementation, SharedBestResult, ShrinkOptions};
use crate::progress::Spinner;

/// Calls `test` with a search that starts from the first failing seed of a scenario with a flaw.
pub(super) fn with_search<T>(text: &str, test: impl FnOnce(&mut Shrinker<'_>) -> T) -> T {
    let catalogue = Catalogue::from_iter(sim_protocols::engines());
    let scenario = catalogue.prepare(&ScenarioSource::new("test.yaml", text)).unwrap();
    let mut reports = (0..200).map(|seed| scenario.worker().run(seed));
    let outcome = reports.find(|report| report.violated().is_some()).expect("a seed fails");
    let options = ShrinkOptions {
        catalogue: &catalogue,
        text: text.into(),
        seed: outcome.seed,
        property: outcome.violated().unwrap().0,
        outcome,
        has_drawn_faults: false,
        drawn_sizes: None,
        is_regression: false,
        control: &ReferenceImplementation::WithoutFlaw,
        jobs: 1,
        needs_faults: false,
        time: Duration::MAX,
        runs: u64::MAX,
        stop: &AtomicBool::new(false),
        progress: &Spinner::new(true, ""),
        known: &SharedBestResult::default(),
    };
    let mut search = Shrinker::of(&options);
    search.outage_limits = Some(OutageLimits::of(&search.best));
    test(&mut search)
}
