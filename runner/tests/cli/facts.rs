//! Tests that every report says how many requests succeeded, and what was switched off.

use super::sandbox::{CommandOutput, Sandbox};

/// While the service is down, every payment gets a reply that reports a failure.
const SCENARIO: &str = "\
protocol: circuit_breaker
nodes: [Service, Caller]
network: { latency: 1ms..5ms }
clients: { count: 2, rate: 20/s, timeout: 3s }
faults: [{ crash: Service, at: 2s, until: 6s }]
run: { for: 10s, seeds: 2 }
expect: { always: all }
";

const HEALTHY_STORE: &str = "\
protocol: quorum_store
nodes: 3
network: { latency: 1ms..5ms }
clients: { count: 2, rate: 20/s, mix: { put: 1, get: 1 } }
run: { for: 2s, seeds: 1 }
expect: { always: all }
";

fn run(sandbox: &Sandbox, flags: &[&str]) -> CommandOutput {
    sandbox.write("s.yaml", SCENARIO);
    sandbox.sim(&[&["run", "s.yaml"], flags].concat())
}

#[test]
fn a_reply_that_reports_a_failure_is_not_a_success() {
    let sandbox = Sandbox::new();
    run(&sandbox, &[]).assert_code(0);
    let summary = sandbox.json("results/s/summary.json");
    let count = |key: &str| summary["facts"][key].as_u64().expect("a count");
    assert_eq!(summary["exercised"]["requests"]["ok"], count("succeeded") + count("failed"));
    assert!(count("succeeded") > 100 && count("failed") > 100, "{}", summary["facts"]);

    let outage = &summary["facts"]["longest_outage"];
    let seconds = |key: &str| outage[key].as_f64().expect("a time") / 1e9;
    assert!((1.9..2.5).contains(&seconds("start_ns")), "{outage}");
    assert!((3.5..7.0).contains(&seconds("length_ns")), "{outage}");
}

#[test]
fn every_format_has_the_facts() {
    let sandbox = Sandbox::new();
    for format in ["human", "github", "junit", "markdown", "html"] {
        let flags = ["--set=expect.always=[all, not durable]", "--format", format];
        let text = run(&sandbox, &flags).assert_code(0).words();
        for fact in ["succeeded; longest outage", "disabled not durable"] {
            assert!(text.contains(fact), "{format} lacks `{fact}`: {text}");
        }
    }
}

#[test]
fn the_facts_can_be_bounded() {
    let sandbox = Sandbox::new();
    for bound in ["succeeded: 95%..100%", "longest_outage: 0s..1s"] {
        let bound = format!("--set=expect.measured={{ {bound} }}");
        run(&sandbox, &[&bound]).assert_code(1);
        run(&sandbox, &[&bound, "--set=faults=~"]).assert_code(0);
    }
}

#[test]
fn one_long_outage_exceeds_the_bound_however_few_seeds_run() {
    let sandbox = Sandbox::new();
    let flags =
        ["--set=expect.measured={ longest_outage: 0s..1s }", "--set=run.seeds=100", "--seeds=3"];
    run(&sandbox, &flags).assert_code(1);
    let summary = sandbox.json("results/s/summary.json");
    let longest = summary["facts"]["longest_outage"]["length_ns"].as_f64().expect("a time");
    assert_eq!(summary["measured"][0]["value"], longest / 1e9);
}

#[test]
fn ordinary_latency_is_an_outage_only_in_json() {
    let sandbox = Sandbox::new();
    sandbox.write("s.yaml", SCENARIO);
    // The payment of the double spend waits for blocks, so its latency varies widely between runs.
    for scenario in [&["s.yaml", "--set=faults=[]"][..], &["double-spend", "--seeds=100"]] {
        let text = sandbox.sim(&[&["run"], scenario].concat()).assert_code(0).words();
        assert!(text.contains("succeeded; longest wait") && !text.contains("outage"), "{text}");
    }
    let outage = &sandbox.json("results/s/summary.json")["facts"]["longest_outage"];
    assert!(outage["length_ns"].as_u64() > Some(0), "{outage}");
    let store = ["replay", "store.yaml", "--seed=0"];
    sandbox.write("store.yaml", HEALTHY_STORE);
    sandbox.sim(&[&store[..], &["--export=history=h.jsonl"]].concat()).assert_code(0);
    for command in [&store[..], &["check", "h.jsonl"]] {
        let text = sandbox.sim(command).assert_code(0).words();
        assert!(text.contains("longest wait") && !text.contains("outage"), "{text}");
    }
}

#[test]
fn a_list_of_scenarios_has_the_facts_of_each() {
    let sandbox = Sandbox::new();
    let matrix = "matrix: { service: { healthy: { faults: [] }, down: {} } }\n";
    sandbox.write("grid.yaml", &format!("{SCENARIO}{matrix}"));
    let text = run(&sandbox, &["grid.yaml"]).assert_code(0).words();
    assert_eq!(text.matches("succeeded; longest outage").count(), 2, "{text}");
    assert!(text.contains("cell down requests"), "{text}");
}

#[test]
fn an_exported_history_has_the_outage_of_its_run() {
    let sandbox = Sandbox::new();
    sandbox.sim(&["replay", "partition", "--seed=1", "--export=history=h.jsonl"]).assert_code(0);
    let text = sandbox.sim(&["check", "h.jsonl"]).assert_code(0).words();
    assert!(text.contains("longest outage 3.37s at 4.98s"), "{text}");
}

#[test]
fn replies_that_nothing_checks_are_named() {
    let sandbox = Sandbox::new();
    let is_named = |protocol: &str| {
        let list = sandbox.sim(&["list", protocol]).assert_code(0).out;
        sandbox.write("s.yaml", &format!("{{ protocol: {protocol}, swarm: all }}"));
        let report = sandbox.sim(&["run", "s.yaml", "--seeds=0..1"]).words();
        (list.contains("Unchecked replies"), report.contains("not checked the replies to"))
    };
    assert_eq!(is_named("saga"), (true, true));
    assert_eq!(is_named("pbft"), (false, false), "its client outvotes a wrong reply");
}
