//! Tests that no decision depends on the wording of a message.
//!
//! Each command runs twice, the second time with the text of every result replaced by "x". Only the binary that
//! `cargo test` builds can do that, through the feature `test-messages` of `sim-run`.

use std::path::Path;

use serde_json::Value;

use super::sandbox::{CommandOutput, SIM, Sandbox};

/// Everything that a sweep and the shrinking of its first failure decide.
#[derive(PartialEq, Debug)]
struct Decisions {
    exit_code: Option<i32>,
    /// The failing seeds of each property and their groups, without messages.
    failures: Value,
    /// The shrunk scenario, without the header and `about`, which quote the message.
    shrunk: Vec<String>,
}

/// Returns the decisions, and the messages of the failures and of the verdict.
fn decide(
    sandbox: &Sandbox,
    scenario: &[&str],
    replacement: Option<&str>,
) -> (Decisions, Vec<Value>) {
    let sim = |command: &[&str]| {
        let mut command = sandbox.command(Path::new(SIM), &[command, scenario, &["-j1"]].concat());
        CommandOutput::run(command.envs(replacement.map(|text| ("SIM_TEST_MESSAGE", text))))
    };
    let swept = sim(&["run", "--seeds=4", "--format=json"]);
    let mut summary: Value = serde_json::from_str(&swept.out).expect(&swept.err);
    let (mut failures, mut messages) = (summary["failures"].take(), vec![summary["why"].take()]);
    take_messages(&mut failures, &mut messages);
    let mut shrunk = Vec::new();
    if let Some(seed) = failures[0]["seeds"][0].as_str() {
        // Without a control, only the kind of the failure keeps the shrinker on the same bug.
        let _ = sim(&[
            "shrink",
            "--seed",
            seed,
            "--no-control",
            "--runs=150",
            "--budget=1h",
            "--out=small.yaml",
        ])
        .assert_code(0);
        let text = sandbox.read("small.yaml");
        let (_, keys) = text.split_once("\nprotocol:").expect("the protocol follows `about`");
        shrunk.extend(keys.lines().map(String::from));
    }
    (Decisions { exit_code: swept.code, failures, shrunk }, messages)
}

fn take_messages(value: &mut Value, messages: &mut Vec<Value>) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(|item| take_messages(item, messages)),
        Value::Object(fields) => {
            messages.extend(fields.remove("message"));
            fields.values_mut().for_each(|field| take_messages(field, messages));
        }
        _ => {}
    }
}

/// Asserts that rewording changes no decision, and returns the failures as JSON.
#[track_caller]
fn is_unaffected(sandbox: &Sandbox, scenario: &[&str], exit_code: i32) -> String {
    let (original, messages) = decide(sandbox, scenario, None);
    let (reworded, replaced) = decide(sandbox, scenario, Some("x"));
    assert_eq!(original.exit_code, Some(exit_code), "{scenario:?}: {messages:?}");
    assert_ne!(messages, replaced, "{scenario:?}");
    assert_eq!(original, reworded, "{scenario:?}");
    original.failures.to_string()
}

#[test]
#[ignore = "shrinks many failures: `.ci/run slow`"]
fn invariants_scripts_and_deadlines_do_not_depend_on_messages() {
    let raft = "protocol: raft\nnodes: [A, B, C]\nnetwork: { latency: 1ms..5ms }\nrun: { for: 3s, seeds: 0..4 }\n";
    let clients = "clients: { count: 2, rate: 5/s, timeout: 1s, mix: { put: 1, get: 1 } }";
    let outage = "faults: [{ partition: 'A | B | C', at: 0s, until: 2s }]";
    let script = "script: [{ at: 1s, through: A, do: put x 1 }, { at: 2s, through: B, do: get x, expect: value 2 }]";
    for (property, rest) in [
        ("script", format!("{script}\nexpect: {{ always: [linearizable] }}")),
        ("stable_leader", format!("{outage}\nexpect: {{ eventually: {{ stable_leader: 5ms }} }}")),
        ("reply", format!("{clients}\n{outage}\nexpect: {{ eventually: {{ reply: 5ms }} }}")),
        ("no_runaway", String::from("limits: { events: 50 }\nexpect: { always: [no_panic] }")),
    ] {
        let sandbox = Sandbox::new();
        sandbox.write("test.yaml", &format!("{raft}{rest}\n"));
        let failures = is_unaffected(&sandbox, &["test.yaml"], 1);
        assert!(failures.contains(property), "{failures}");
    }
    is_unaffected(&Sandbox::new(), &["raft/flaws/vote_not_durable"], 0);
}

#[cfg(all(feature = "all-protocols", feature = "programs"))]
#[test]
#[ignore = "shrinks many failures: `.ci/run slow`"]
fn anomalies_do_not_depend_on_messages() {
    for (scenario, anomaly) in [
        ("raft/flaws/no_read_index", "stale read"),
        ("erasure_code/flaws/mixes_versions", "garbage read"),
        ("percolator/flaws/reads_ignore_locks", "read skew"),
        ("table_commits/flaws/retry_uses_stale_reads", "write skew"),
        ("maelstrom/flaws/duplicates_counted", "counter out of bounds"),
    ] {
        let failures = is_unaffected(&Sandbox::new(), &[scenario], 0);
        assert!(failures.contains(anomaly), "{scenario}: {failures}");
    }
    let busy = ["percolator/contention_without_faults", "--set=config.flaw=reads_ignore_locks"];
    is_unaffected(&Sandbox::new(), &busy, 1);
}

#[cfg(feature = "programs")]
#[test]
fn the_blame_for_the_end_of_a_program_does_not_depend_on_messages() {
    let scenario = "protocol: maelstrom\nnodes: 1\nconfig: { program: node.wasm }\nnetwork: { latency: 1ms }\n\
                    run: { for: 1s, seeds: 0..4 }\nexpect: { always: [no_panic] }\n";
    for (main, exit_code) in [("unreachable", 1), ("(drop (memory.grow (i32.const 20000)))", 3)] {
        let module =
            format!(r#"(module (memory (export "memory") 1) (func (export "_start") {main}))"#);
        let sandbox = Sandbox::new();
        std::fs::write(sandbox.at("node.wasm"), wat::parse_str(module).unwrap()).unwrap();
        sandbox.write("test.yaml", scenario);
        is_unaffected(&sandbox, &["test.yaml"], exit_code);
    }
}
