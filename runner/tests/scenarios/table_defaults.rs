//! Tests that the messages about the defaults of `faults: each` name that key, and not the swarm that supplies them.

use sim_scenario::ScenarioSource;
use sim_scenario::each::EachFault;

/// Returns the errors of a table's base, or else its warnings.
fn messages(protocol: &str, text: &str) -> Result<String, String> {
    let source =
        ScenarioSource::new("a.yaml", format!("protocol: {protocol}\nfaults: each\n{text}\n"));
    let table = EachFault::of(&source).expect("a valid length").expect("a table");
    let mut engines = sim_protocols::engines().into_iter().chain([sim_programs::engine()]);
    let engine = engines.find(|it| it.metadata().name == protocol).expect("a known protocol");
    let base = sim_scenario::compile(&table.base(), &engine.metadata(), &mut *engine.values());
    base.map(|it| it.warnings.join("\n")).map_err(|errors| errors.to_string())
}

#[test]
fn an_error_names_the_table() {
    for (protocol, text, expected) in [
        ("maelstrom", "", "`faults: each` cannot tell which operations"),
        ("raft", "disk:", "`disk` has no value, which would remove defaults of `faults: each`"),
    ] {
        let error = messages(protocol, text).expect_err("the scenario is invalid");
        assert!(error.contains(expected) && !error.contains("swarm"), "{error}");
    }
}

#[test]
fn a_warning_names_the_table_and_only_keys_that_apply_to_it() {
    for (text, expected) in [
        ("network: { loss: 50% }", "and never ends, so `faults: each` does not check"),
        ("clients: { timeout: 1ms }", "so `faults: each` does not check reply"),
        ("clients: { think: 1min }", "no request during a fault"),
    ] {
        let warnings = messages("raft", text).expect("the scenario is valid");
        let names_other_keys = warnings.contains("swarm") || warnings.contains("run.chaos");
        assert!(warnings.contains(expected) && !names_other_keys, "{warnings}");
    }
}

#[test]
fn a_table_needs_no_run_section() {
    assert_eq!(messages("raft", "run: ~"), Ok(String::new()));
}
