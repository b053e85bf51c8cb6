//! Tests that former names still work and stay in machine-readable results, while people see the current names.

use std::collections::BTreeSet;

use serde_json::{Value, json};
use sim_core::subject::NameKind;

use super::sandbox::Sandbox;

/// Runs a command whose arguments contain no spaces, and returns its output.
fn sim(sandbox: &Sandbox, command: &str, code: i32) -> String {
    sandbox.sim(&command.split(' ').collect::<Vec<_>>()).assert_code(code).out
}

#[test]
fn results_keep_former_names_and_text_shows_current_ones() {
    for (scenario, flaw) in
        [("order", "undoes_all_at_once"), ("order_fulfilment", "compensates_in_parallel")]
    {
        let sandbox = Sandbox::new();
        let run = format!("scenarios/saga/{scenario}.yaml --set config.flaw={flaw} --seed 0");
        let sweep = sim(&sandbox, &format!("run {run} --format junit=report.xml"), 1);
        let summary = sandbox.json("results/saga/order/summary.json");
        assert_eq!(summary["scenario"]["path"], "scenarios/saga/order.yaml");
        assert_eq!(summary["failures"][0]["property"], "last_first");
        assert_eq!(summary["exercised"]["points"]["went_back"], json!({ "times": 1, "seeds": 1 }));
        assert_eq!(summary["display_names"]["last_first"], "reverse_compensation_order");
        let case = r#"classname="saga.order" name="scenarios/saga/order.yaml""#;
        assert!(sandbox.read("report.xml").contains(case));
        sim(&sandbox, "replay results/saga/order/failures/last_first-0.json", 1);

        let sweep = sweep.split_whitespace().collect::<Vec<_>>().join(" ");
        let note = "`last_first` for reverse_compensation_order";
        assert!(sweep.contains(note), "{sweep}");
        let sweep = sweep.replace(note, "");

        sim(&sandbox, &format!("shrink {run} --out small.yaml"), 0);
        let trace = sim(&sandbox, &format!("replay {run} --all"), 1);
        for text in [sweep, trace, sandbox.read("small.yaml"), sim(&sandbox, "list saga", 0)] {
            assert!(text.contains("reverse_compensation_order"), "{text}");
            assert!(!text.contains("last_first") && !text.contains("went_back"), "{text}");
        }
    }
}

#[test]
fn either_name_of_a_setting_overrides_either_name() {
    let sandbox = Sandbox::new();
    let fingerprint = |written: &str, set: &str| {
        let text = format!(
            "protocol: retries\nnodes: [A, B]\nconfig: {{ {written}: 1s }}\n\
             network: {{ latency: 1ms, loss: 50% }}\nclients: {{ count: 1, rate: 1/s }}\n\
             run: {{ for: 20s, seeds: 0..1 }}\nexpect: {{ always: [backs_off] }}\n"
        );
        sandbox.write("mine.yaml", &text);
        sim(&sandbox, &format!("run mine.yaml --set config.{set}"), 0);
        let summary = sandbox.json("results/mine/summary.json");
        assert_eq!(summary["warnings"], Value::Null);
        summary["fingerprint"].clone()
    };
    let expected = fingerprint("base", "base=50ms");
    assert_ne!(fingerprint("base", "base=1s"), expected);
    assert_eq!(fingerprint("base", "base_delay=50ms"), expected);
    assert_eq!(fingerprint("base_delay", "base=50ms"), expected);
}

#[test]
fn another_implementation_gets_the_former_names() {
    assert!(sim(&Sandbox::new(), "show saga/order", 0).contains("compensation_started"));
    let text = sim(&Sandbox::new(), "show saga/order --set protocol=my_saga", 0);
    assert!(text.contains("went_back"), "{text}");
}

#[test]
fn a_renamed_file_is_found_at_its_former_path() {
    let sandbox = Sandbox::new();
    sandbox.write("other/scenarios/renamed.txt", "before after\n");
    sandbox.write("other/scenarios/after.yaml", &sim(&sandbox, "show saga/order", 0));
    for path in ["other/scenarios/before.yaml", "other/scenarios/after.yaml"] {
        let report = sim(&sandbox, &format!("run {path} --seed 0 --format json"), 0);
        let report: Value = serde_json::from_str(&report).expect("valid JSON");
        assert_eq!(report["scenario"]["name"], "before");
    }
}

#[test]
fn every_renamed_scenario_exists_under_one_name() {
    let files: BTreeSet<&str> = sim_scenarios::FILES.iter().map(|(name, _)| *name).collect();
    for line in sim_scenarios::RENAMED.lines().filter(|line| !line.starts_with('#')) {
        let (former, current) = line.split_once(' ').expect("a line has two names");
        assert!(files.contains(current) && !files.contains(former), "{line}");
        assert!(sim_scenarios::ALL.iter().any(|(name, _)| *name == former), "{line}");
        let folder = |name: &'static str| name.rsplit_once('/').map(|(folder, _)| folder);
        assert_eq!(folder(former), folder(current), "a rename stays within its folder");
    }
}

#[test]
fn no_rename_is_ambiguous() {
    for facts in sim_protocols::engines().iter().map(|engine| engine.facts()) {
        let renames = facts.renames;
        let properties = facts.properties.iter().map(|it| (NameKind::Property, it.name));
        let points = facts.points.iter().map(|it| (NameKind::Point, it.name));
        for (kind, name) in properties.clone().chain(points.clone()) {
            assert_eq!(renames.expectation(name), renames.current(kind, name), "{}", facts.name);
        }
        let flaws = facts.flaws.iter().map(|it| (NameKind::Flaw, it.name));
        for (kind, name) in properties.chain(points).chain(flaws) {
            assert_eq!(renames.identifier(kind, name), name, "{}", facts.name);
            assert_eq!(renames.identifier(kind, renames.current(kind, name)), name);
        }
        // Quantities and roles can be written in some of the same places as coverage points.
        for name in facts.quantities.iter().map(|it| it.name).chain(facts.roles.iter().copied()) {
            assert_eq!(
                [renames.expectation(name), renames.identifier(NameKind::Point, name)],
                [name; 2]
            );
        }
    }
}
