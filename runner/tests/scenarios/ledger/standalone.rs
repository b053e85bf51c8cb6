//! Checks that the standalone scenario of a seed has the rules, the fingerprint and the results of that seed.
//!
//! `STANDALONE_SEEDS` changes the number of seeds of each protocol.

use std::env;

use sim_core::report::PropertyResult;
use sim_run::scenario::RunnableScenario;
use sim_runner::Catalogue;
use sim_scenario::ScenarioSource;

use super::row::Row;

const SEEDS: u64 = 16;

/// Describes each seed whose standalone scenario is another run.
pub(super) fn differences(row: &Row) -> Vec<String> {
    let seeds = env::var_os("STANDALONE_SEEDS").map_or(SEEDS, |text| {
        text.to_string_lossy().parse().expect("STANDALONE_SEEDS is a number")
    });
    let (catalogue, swarm) = (Catalogue::standard(), row.prepare());
    let difference = |seed| {
        let text = swarm.as_scenario(&row.text, seed, None);
        let standalone = match catalogue.prepare(&ScenarioSource::new("standalone.yaml", text)) {
            Ok(standalone) => standalone,
            Err(errors) => return Some(format!("seed {seed}: {errors}")),
        };
        let expected = standalone.expectations();
        let lacks_limit = |property: &str| {
            let is_named = |limits: &[(&str, _)]| limits.iter().any(|(name, _)| *name == property);
            is_named(&swarm.expectations().eventually) && !is_named(&expected.eventually)
        };
        let describe = |scenario: &RunnableScenario| {
            let report = scenario.worker().run(seed);
            let results =
                report.results.into_iter().filter_map(|(property, result)| match result {
                    // The standalone scenario leaves out the liveness properties that its seed does not check.
                    PropertyResult::NotChecked(_) if lacks_limit(property) => None,
                    PropertyResult::NotChecked(reason) => {
                        Some((property, format!("{:?}", reason.kind)))
                    }
                    other => Some((property, format!("{other:?}"))),
                });
            let results = Vec::from_iter(results);
            (scenario.rules_of(seed), report.fingerprint, results)
        };
        let (original, written) = (describe(&swarm), describe(&standalone));
        (original != written).then(|| format!("seed {seed}:\n  {original:?}\n  {written:?}"))
    };
    (0..seeds).filter_map(difference).collect()
}
