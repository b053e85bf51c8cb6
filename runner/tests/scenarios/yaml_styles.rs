//! Tests that a scenario means the same in YAML's block style and in its flow style.

#[path = "../../examples/payments/bank.rs"]
mod bank;
#[path = "../../examples/payments/properties.rs"]
mod properties;
mod uninstalled;

use std::fs;
use std::path::PathBuf;

use sim_runner_lib::Catalogue;
use sim_scenario::each::EachFault;
use sim_scenario::{Matrix, ParsedScenario, ScenarioErrors, ScenarioSource, messages, tree_of};
use sim_search::verdict::summary::SweepSummary;
use sim_yaml::{Node, Value, in_brackets};

use self::bank::Bank;
use self::uninstalled::Uninstalled;
use crate::{files_below, root};

fn catalogue() -> Catalogue {
    Catalogue::from_iter(sim_protocols::engines())
        .with::<Bank>()
        .with_engine(Box::new(Uninstalled(sim_programs::engine())))
        .with_engine(Box::new(Uninstalled(sim_programs::server_engine())))
        .with_completion(sim_programs::complete_server_scenario)
}

/// Writes what follows a key or a dash, with brackets only around empty collections.
fn in_blocks(node: &Node, indent: &str) -> String {
    let deeper = format!("{indent}  ");
    let entries = node.entries().iter().map(|(key, value)| (in_brackets(key) + ":", value));
    let items = node.items().iter().map(|item| ("-".to_owned(), item));
    let line = |(start, value)| format!("\n{indent}{start}{}", in_blocks(value, &deeper));
    let lines: String = entries.chain(items).map(line).collect();
    if lines.is_empty() { format!(" {}", in_brackets(node)) } else { lines }
}

/// Describes the compiled scenario, or the cells at both ends of its grid, without source positions.
fn compile(catalogue: &Catalogue, text: String) -> Result<Vec<String>, ScenarioErrors> {
    let source = ScenarioSource::new("a.yaml", text);
    let mut sources = match Matrix::of(&source)? {
        Some(grid) => grid.scenarios(&source)?,
        None => vec![source],
    };
    let mut parts = vec![sources.len().to_string()];
    sources.drain(1..sources.len().max(2) - 1);
    for source in &sources {
        let parsed = match EachFault::of(source)? {
            Some(table) => table.base(),
            None => ParsedScenario::new(source)?,
        };
        let scenario = catalogue.prepare_parsed(&parsed)?;
        let seeds = scenario.seeds();
        let mut run = tree_of(&scenario.as_scenario(&source.text, seeds.start, None));
        sort_keys(&mut run);
        parts.push(in_brackets(&run));
        parts.push(format!(
            "{seeds:?} {:?} {:?}",
            scenario.compiled().pinned(),
            scenario.compiled().unvaried
        ));
        let mut expected = scenario.expectations();
        expected.schedule.iter_mut().chain(&mut expected.triggers).for_each(|(line, _)| *line = 0);
        parts.push(format!("{expected:?}"));
        for warning in SweepSummary::of(&scenario, seeds, 0).warnings() {
            parts.push(warning.split(" (line ").next().unwrap_or_default().to_owned());
        }
    }
    Ok(parts)
}

/// A cell's new key comes first in a map with braces, and last in a block.
fn sort_keys(node: &mut Node) {
    match &mut node.value {
        Value::Map(entries) => {
            entries.sort_by(|(a, _), (b, _)| a.text().cmp(&b.text()));
            entries.iter_mut().for_each(|(_, value)| sort_keys(value));
        }
        Value::List(items) => items.iter_mut().for_each(sort_keys),
        Value::Null | Value::Scalar { .. } => {}
    }
}

#[track_caller]
fn assert_styles_agree(catalogue: &Catalogue, name: &str, text: &str) {
    let tree = sim_yaml::read(text).expect("the scenario is valid YAML");
    let [block, flow] = [in_blocks(&tree, ""), in_brackets(&tree)]
        .map(|text| compile(catalogue, text).unwrap_or_else(|errors| panic!("{name}: {errors}")));
    for (block, flow) in block.iter().zip(&flow) {
        assert_eq!(block, flow, "{name}");
    }
    assert_eq!(block.len(), flow.len(), "{name}");
}

fn scenarios_below(folder: &str) -> Vec<(PathBuf, String)> {
    let read = |path: PathBuf| (path.clone(), fs::read_to_string(path).expect("a text file"));
    let mut files = Vec::from_iter(files_below(&root().join(folder), "yaml").into_iter().map(read));
    files.retain(|(path, _)| !path.ends_with("compose.yaml"));
    assert!(!files.is_empty(), "{folder} has scenarios");
    files
}

#[test]
fn every_shipped_scenario_means_the_same_in_both_styles() {
    let catalogue = catalogue();
    for (path, text) in scenarios_below("scenarios") {
        assert_styles_agree(&catalogue, &path.to_string_lossy(), &text);
    }
}

#[test]
fn the_scenarios_of_every_generated_crate_mean_the_same_in_both_styles() {
    let catalogue = catalogue();
    for starter in ["payments", "server", "service"] {
        for (path, text) in scenarios_below(&format!("runner/examples/{starter}")) {
            // These two are templates of key-value stores, so Raft has every name that they use.
            let text = text
                .replace("protocol: server", "protocol: raft")
                .replace("protocol: service", "protocol: raft");
            assert_styles_agree(&catalogue, &path.to_string_lossy(), &text);
        }
    }
}

#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
mod linux {
    use super::*;

    /// Makes the path of the starter's compose file independent of the working directory.
    fn with_compose_file(text: &str) -> String {
        let file = root().join("runner/servers/compose/compose.yaml");
        text.replace("compose.yaml", &in_brackets(&sim_yaml::scalar(file.to_string_lossy())))
    }

    #[test]
    fn the_scenarios_of_every_server_mean_the_same_in_both_styles() {
        let catalogue = catalogue();
        for (path, text) in scenarios_below("runner/servers") {
            // The regression of renet is for a protocol that only exists in its own crate.
            let text = text.replace("protocol: node", "protocol: raft");
            let text = text.replace("[stays_connected]", "[linearizable]");
            assert_styles_agree(&catalogue, &path.to_string_lossy(), &with_compose_file(&text));
        }
    }

    #[test]
    fn a_scenario_without_clients_gets_its_defaults_in_both_styles() {
        let catalogue = catalogue();
        let configs = [
            "{ compose: compose.yaml }",
            "{ compose: [compose.yaml] }",
            "{ command: server, tests: { parallel_driver_get: get } }, nodes: 2",
            "{ test: { run: check } }",
        ];
        for config in configs {
            for faults in ["swarm: all", "swarm: { extends: all }", "faults: { each: 1s }"] {
                let text = format!("{{ protocol: linux, config: {config}, {faults} }}");
                assert_styles_agree(&catalogue, &text, &with_compose_file(&text));
            }
        }
    }
}

fn errors(text: &str) -> Vec<String> {
    messages(&compile(&catalogue(), text.into()).expect_err("the scenario is invalid"))
}

#[test]
fn a_key_without_a_value_is_the_same_mistake_in_both_styles() {
    let block = errors("protocol: raft\nswarm:\n  extends: all\n  faults:\n");
    assert!(block[0].starts_with("`faults` has no value, which would remove"), "{block:?}");
    assert_eq!(errors("{ protocol: raft, swarm: { extends: all, faults: } }"), block);
}

#[test]
fn a_line_break_is_not_taken_for_a_comma() {
    let found = errors("protocol: raft\nswarm: all\nnetwork:\n latency: 1ms\n speed:\n");
    assert!(found.len() == 1 && found[0].starts_with("unknown key `speed`"), "{found:?}");
}
