//! Tests the trigger `when.effect` and `run.after_recovery`. `containers.rs` tests them with Linux programs.

use serde_json::{Value, json};

use super::sandbox::{CommandOutput, Sandbox};

/// A single node, whose effects for a `put` are the request, a write, a sync and the reply.
const NODE: &str = "
protocol: raft
nodes: [A]
clients: { count: 1, think: 500ms, timeout: 1s, mix: { put: 1 } }
run: { for: 30s }
expect: { always: all }
";

fn kill(effect: &str) -> String {
    let when = format!("{{ effect: {effect}, node: A, from: 2s, until: 5s }}");
    format!("--set=faults=[{{ kill: A, when: {when}, lasting: 1s }}]")
}

fn sim(command: &str, flags: &[&str]) -> (Sandbox, CommandOutput) {
    let sandbox = Sandbox::new();
    sandbox.write("s.yaml", NODE);
    let output = sandbox.sim(&[&[command, "s.yaml"], flags].concat());
    (sandbox, output)
}

fn summary(flags: &[&str]) -> Value {
    let (sandbox, output) = sim("run", flags);
    output.assert_code(0);
    sandbox.json("results/s/summary.json")
}

#[test]
fn seeds_take_the_numbers_in_turn() {
    let moments = |seeds| summary(&[&kill("[4, 0, 2]"), seeds])["facts"]["moments"].clone();
    assert_eq!(moments("--seeds=0..1"), json!([4]));
    assert_eq!(moments("--seeds=4..6"), json!([0, 2]));
}

#[test]
fn a_moment_that_is_not_reached_is_not_tried() {
    assert_eq!(summary(&[&kill("[1, 1000]"), "--seeds=4"])["facts"]["moments"], json!([1]));
    let text = sim("run", &[&kill("1000"), "--seeds=4"]).1.assert_code(3).words();
    assert!(text.contains("no fault was injected"), "{text}");
}

#[test]
fn a_kill_falls_between_two_effects_of_a_step() {
    // Without retries, a request only succeeds if its reply precedes the kill.
    let unanswered = |effect| {
        let flags =
            [&kill(effect), "--seeds=1", "--set=clients.retry=2s", "--set=clients.think=2500ms"];
        summary(&flags)["facts"]["unanswered"].as_u64().expect("a count")
    };
    assert_eq!(["1", "2", "3", "4"].map(unanswered), [1, 1, 1, 0]);
}

#[test]
fn an_idle_moment_precedes_the_request_even_without_latency() {
    let flags = [&kill("0"), "--seed=0", "--set=network.latency=0s", "--all"];
    let trace = sim("replay", &flags).1.assert_code(0).out;
    let lines = Vec::from_iter(trace.lines());
    let kill = lines.iter().rposition(|line| line.contains("kill A")).expect("the fault occurs");
    assert!(lines[kill - 3..kill].iter().all(|line| !line.contains("fsync")), "{trace}");
    assert!(lines[kill - 3..kill].iter().any(|line| line.contains("c1")), "{trace}");
}

#[test]
fn the_load_ends_after_the_recovery_and_the_run_still_has_its_ending() {
    let fault = kill("1");
    let requests = |summary: &Value| summary["facts"]["succeeded"].as_u64().expect("a count");
    let whole = summary(&[&fault, "--seeds=1"]);
    let flags = [
        &fault,
        "--seeds=1",
        "--set=run.after_recovery=2s",
        "--set=expect.always=[all, still_works]",
    ];
    assert!(requests(&whole) > 50 && (7..12).contains(&requests(&summary(&flags))));

    let flags =
        [&flags[..], &["--set=nodes=[A, B, C]", "--set=config.flaw=needs_every_vote"]].concat();
    let loss =
        "--set=faults=[{ crash: it, when: { effect: 1, role: leader, from: 2s, until: 5s } }]";
    let text = sim("run", &[&flags[..], &[loss]].concat()).1.assert_code(1).words();
    assert!(text.contains("still_works"), "{text}");
}

#[test]
fn mistakes_are_refused_where_they_are() {
    for (when, error) in [
        ("effect: 1", "`effect` needs the node whose effects count"),
        ("effect: [], node: A", "expected at least one number"),
        ("effect: 1, node: Z", "unknown node"),
        ("effect: 1, node: A, role: leader", "cannot specify both `node` and `role`"),
        ("effect: 1, node: A, nth: 2", "cannot specify both `effect` and `nth`"),
        ("effect: 1, node: A, step: request", "both `effect` and `step`"),
        ("effect: 1, node: A, from: 2s, until: 3s", "cannot begin after 2s and be over by 3s"),
        ("step: request, node: A", "`node` only applies together with `effect`"),
    ] {
        let fault = format!("--set=faults=[{{ pause: A, when: {{ {when} }}, lasting: 1s }}]");
        let output = sim("run", &[&fault]).1.assert_code(2);
        assert!(output.err.contains(error), "{when}: {}", output.err);
    }
    let line = "--set=script=[{ at: 2s, through: A, do: get x, when: { effect: 1 } }]";
    let output = sim("run", &[line]).1.assert_code(2);
    assert!(output.err.contains("only applies to an action"), "{}", output.err);
}
