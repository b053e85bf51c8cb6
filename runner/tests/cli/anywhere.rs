//! Tests the features of `sim` that must work without a checkout of this repository: the built-in scenarios, shell
//! completions, man pages and the JSON schema.

use serde_json::Value as Json;
use yaml_serde::Value as Yaml;

use super::sandbox::{Sandbox, files};

/// Creates a sandbox that contains no scenario files.
fn empty() -> Sandbox {
    let sandbox = Sandbox::new();
    std::fs::remove_dir_all(sandbox.at("scenarios")).expect("the path can be removed");
    sandbox
}

#[test]
fn built_in_scenarios_are_listed_shown_and_run() {
    let sandbox = empty();
    let list = sandbox.sim(&["list", "scenarios"]).assert_code(0).out;
    assert!(list.lines().any(|line| line.starts_with("partition ")), "{list}");
    assert!(!list.contains("invalid: "), "{list}");
    let shown = sandbox.sim(&["show", "partition"]).assert_code(0).out;
    let shipped = sim_scenarios::FILES.iter().find(|(name, _)| *name == "partition");
    assert_eq!(Some(shown.as_str()), shipped.map(|(_, text)| *text));
    sandbox.write("mine.yaml", &shown);
    let _ = sandbox.sim(&["run", "mine.yaml", "--seeds", "1", "--quiet"]).assert_code(0);
    let changed = sandbox.sim(&["show", "mine.yaml", "--set", "nodes=7"]).assert_code(0).out;
    assert!(changed.contains("\nnodes: 7\n"), "{changed}");
    let some = sandbox.sim(&["run", "paxos/flaws", "--seeds", "1", "--quiet"]).assert_code(0);
    assert!(some.last_line().starts_with("PASSED: all expectations met in "), "{}", some.out);
}

#[test]
fn completions_and_man_pages_cover_the_options() {
    let sandbox = empty();
    for shell in ["bash", "zsh", "fish"] {
        let script = sandbox.sim(&["completions", shell]).assert_code(0).out;
        for word in ["verify-determinism", "junit", "explore"] {
            assert!(script.contains(word), "{shell}: {word}");
        }
    }
    let _ = sandbox.sim(&["man", "man1"]).assert_code(0);
    let pages = files(&sandbox.at("man1"));
    let page = |name: &str| pages.iter().find(|(page, _)| page.as_os_str() == name);
    assert!(page("sim.1").is_some_and(|(_, text)| text.contains("Exit codes")));
    assert!(page("sim-run.1").is_some_and(|(_, text)| text.contains("junit")));
}

/// Collects the keys of a scenario that the schema does not define.
fn unknown(scenario: &Yaml, schema: &Json, path: &str, found: &mut Vec<String>) {
    match scenario {
        Yaml::Sequence(items) => {
            items.iter().for_each(|item| unknown(item, &schema["items"], path, found));
        }
        Yaml::Mapping(entries) if schema["type"].is_array() => {
            for (key, value) in entries {
                let key = key.as_str().unwrap_or_default();
                let path = format!("{path}.{key}");
                match (&schema["properties"][key], &schema["additionalProperties"]) {
                    (Json::Null, Json::Object(_)) => {
                        unknown(value, &schema["additionalProperties"], &path, found);
                    }
                    (Json::Null, _) => found.push(path),
                    (schema, _) => unknown(value, schema, &path, found),
                }
            }
        }
        _ => {}
    }
}

#[test]
fn the_schema_has_every_key_of_every_scenario() {
    let sandbox = empty();
    let schema = sandbox.sim(&["schema"]).assert_code(0).out;
    let schema: Json = serde_json::from_str(&schema).expect("valid JSON");
    let mut found = Vec::new();
    for (name, text) in sim_scenarios::FILES {
        let scenario: Yaml = yaml_serde::from_str(text).expect("valid YAML");
        unknown(&scenario, &schema, name, &mut found);
        let of_it = |part: &&Json| {
            part["if"]["properties"]["protocol"]["const"].as_str() == scenario["protocol"].as_str()
        };
        let parts = schema["allOf"].as_array().expect("a part for each protocol");
        let Some(part) = parts.iter().find(of_it) else { continue };
        let config = &part["then"]["properties"]["config"];
        unknown(&scenario["config"], config, &format!("{name}: config"), &mut found);
    }
    assert_eq!(found, [""; 0]);
    let wrong: Yaml = yaml_serde::from_str("netwrok: {}\nrun: { fro: 5s }").expect("valid YAML");
    unknown(&wrong, &schema, "", &mut found);
    assert_eq!(found, [".netwrok", ".run.fro"]);
}
