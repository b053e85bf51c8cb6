//! Breaks a small system in many ways, and runs it with every workload, under written faults and under each one-step
//! edit of `swarm: all`. No broken system may pass, and every intact one must. [`expected`] has the verdicts.
//!
//! `ONLY` selects the cases whose names contain all of its words:
//!
//! ```sh
//! ONLY="DeadKey kv written" cargo test --workspace --test sabotage -- --ignored --nocapture
//! ```

#![expect(clippy::disallowed_methods, reason = "the environment selects the cases")]
#![expect(clippy::print_stdout, reason = "a long run lists its mismatches as it finds them")]

mod case;
#[path = "../../../../runner/tests/scenarios/one_step/common_steps.rs"]
mod common_steps;
mod expected;
mod nodes;
mod scenarios;
mod server;
mod subjects;

use std::collections::BTreeMap;

use sim_core::internal::hash::content;
use sim_run::catalogue::Catalogue;

use self::case::Case;

fn has_word(name: &str, word: &str) -> bool {
    name.split(' ').any(|it| it == word)
}

/// Checks the cases whose names are selected. Variants with the same mismatch in a scenario share a line.
fn check_all(is_selected: impl Fn(&str) -> bool) {
    let (mut ran, mut wrong) = (0, BTreeMap::<String, u32>::new());
    for (engine, models) in subjects::all() {
        let metadata = engine.metadata();
        let catalogue = Catalogue::empty().with_engine(engine);
        let mut scenarios = scenarios::written(models);
        // The edits do not depend on the kind of node, so async nodes only get the unedited swarm.
        let swarms = if metadata.name == "async_kv" { 1 } else { usize::MAX };
        scenarios.extend(scenarios::swarms(&metadata).into_iter().take(swarms));
        for scenario in &scenarios {
            let mut mismatches = BTreeMap::<String, Vec<_>>::new();
            for (variant, trigger, harm) in expected::VARIANTS {
                let case = Case { protocol: metadata.name, scenario, variant, trigger, harm };
                if !case.is_specified() || !is_selected(&case.name()) {
                    continue;
                }
                ran += 1;
                if let Err(mismatch) = case.check(&catalogue) {
                    mismatches.entry(mismatch).or_default().push(variant);
                    *wrong.entry(format!("{variant:?}")).or_default() += 1;
                }
            }
            for (mismatch, variants) in mismatches {
                println!("{} {} {variants:?}: {mismatch}", metadata.name, scenario.name);
            }
        }
    }
    println!("{ran} cases");
    assert!(ran > 0, "no case is selected; a name looks like `DeadKey kv written restart Safety`");
    assert!(wrong.is_empty(), "the number of wrong cases for each variant: {wrong:?}");
}

#[test]
fn each_sabotage_is_noticed_in_state_machines_and_async_nodes() {
    // Between them, these schedules trigger every sabotage.
    let choices: [&[&str]; 3] =
        [&["kv", "async_kv"], &["idle_restart", "loss", "lasting_crash"], &["Safety"]];
    check_all(|name| choices.iter().all(|words| words.iter().any(|word| has_word(name, word))));
}

#[test]
fn a_sample_of_the_cases_has_the_expected_verdicts() {
    check_all(|name| content(name).is_multiple_of(47));
}

#[test]
#[ignore = "takes minutes: `.ci/run nightly sabotage`"]
fn all_cases_have_the_expected_verdicts() {
    let only = std::env::var("ONLY").unwrap_or_default();
    check_all(|name| only.split_whitespace().all(|word| has_word(name, word)));
}
