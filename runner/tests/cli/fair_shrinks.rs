//! Tests that a correct implementation passes the scenarios that `sim shrink` writes, whether or not the shrinker was
//! given such an implementation to compare against.

use super::sandbox::Sandbox;

/// Enables `flaw`, finds the first failing seed and shrinks that run. Returns the report and the shrunk scenario.
fn shrunk(sandbox: &Sandbox, scenario: &str, flaw: &str, options: &[&str]) -> (String, String) {
    let flaw = format!("--set=config.flaw={flaw}");
    let swept =
        sandbox.sim(&["run", scenario, &flaw, "--fail-fast", "--format=json"]).assert_code(1);
    let summary: serde_json::Value = serde_json::from_str(&swept.out).expect("valid JSON");
    let seed = summary["failures"][0]["seeds"][0].as_str().expect("a seed");
    let command = ["shrink", scenario, &flaw, "--seed", seed, "--budget=1h", "--out=small.yaml"];
    let output = sandbox.sim(&[&command[..], options].concat()).assert_code(0);
    let _ = sandbox.sim(&["run", "small.yaml"]).assert_code(1);
    (output.words(), sandbox.read("small.yaml"))
}

#[track_caller]
fn passes_without_the_flaw(sandbox: &Sandbox) {
    let _ = sandbox.sim(&["run", "small.yaml", "--set=config.flaw=none"]).assert_code(0);
    let _ =
        sandbox.sim(&["run", "small.yaml", "--set=config.flaw=none", "--seeds=20"]).assert_code(0);
}

#[cfg(feature = "programs")]
#[test]
fn a_final_read_keeps_its_pause_and_a_hundred_runs_remove_most_requests() {
    let sandbox = Sandbox::new();
    let options = ["--no-control", "--runs=100"];
    let (output, text) = shrunk(&sandbox, "maelstrom/broadcast", "no_retransmission", &options);
    assert!(output.contains("control none: no correct implementation has run"), "{output}");
    assert!(text.contains("messages finally") && text.matches("do: ").count() <= 6, "{text}");
    assert!(!text.contains("ns\n") && !text.contains("ns,"), "the times are rounded: {text}");
    passes_without_the_flaw(&sandbox);
}

#[cfg(feature = "all-protocols")]
#[test]
#[ignore = "needs a release build: `.ci/run slow`"]
fn a_small_budget_is_enough_if_another_seed_needs_fewer_requests() {
    let sandbox = Sandbox::new();
    // The sizes below belong to one particular run, in which a client keeps missing a node.
    // That run draws five nodes, and the other sizes allow the cluster to shrink.
    let sizes = "--set=swarm.node_count=[3, 5, 4]";
    let options = ["--no-control", "--runs=1000", "--set=try_every_node=false", sizes];
    let (_, text) = shrunk(&sandbox, "lock_manager/crashes", "grant_not_durable", &options);
    assert!(text.contains("from 47 faults, 67 requests"), "{text}");
    assert!(text.contains("to   1 fault, 2 requests"), "{text}");
    passes_without_the_flaw(&sandbox);
}

#[test]
#[ignore = "needs a release build: `.ci/run slow`"]
fn a_liveness_violation_keeps_the_nodes_and_the_request_that_it_needs() {
    let sandbox = Sandbox::new();
    let options = ["--no-control", "--runs=300"];
    let (_, text) = shrunk(&sandbox, "paxos/lossy", "accepts_only_above_promise", &options);
    assert!(text.contains("do: propose"), "{text}");
    passes_without_the_flaw(&sandbox);
    let idle = "protocol: paxos\nnodes: 3\nnetwork: { latency: 1ms }\n\
                run: { for: 2s, seeds: 0..1 }\nexpect: { eventually: { learned: 1s } }\n";
    sandbox.write("idle.yaml", idle);
    let idle = sandbox.sim(&["run", "idle.yaml"]).assert_code(3);
    assert!(idle.words().contains("no value was proposed"), "{}", idle.out);
}

#[test]
fn a_bug_that_needs_impatient_clients_gets_a_request_after_the_violation() {
    let sandbox = Sandbox::new();
    let options = ["--no-control", "--runs=1500"];
    let (_, text) = shrunk(&sandbox, "paxos/proposers_restart", "ballot_not_durable", &options);
    assert!(text.contains("timeout: 50ms") && text.contains("through: P"), "{text}");
    passes_without_the_flaw(&sandbox);
}

#[cfg(feature = "all-protocols")]
#[test]
fn a_timer_that_fires_too_early_is_left_to_the_corrected_code() {
    for flaw in ["constant_backoff", "backoff_timed_from_send"] {
        let sandbox = Sandbox::new();
        let (_, text) = shrunk(&sandbox, "retries/exponential_backoff", flaw, &["--no-control"]);
        assert!(!text.contains("choice: Caller Pause"), "{text}");
        passes_without_the_flaw(&sandbox);
    }
}

#[test]
#[ignore = "needs a release build: `.ci/run slow`"]
fn a_schedule_is_optional_unless_the_fixed_code_has_applied_it() {
    let sandbox = Sandbox::new();
    let text = |options| shrunk(&sandbox, "raft/lost_vote", "vote_not_durable", options).1;
    assert!(text(&["--no-control"]).contains("schedule: optional"));
    passes_without_the_flaw(&sandbox);
    let controlled = text(&[]);
    assert!(controlled.contains("schedule:\n") && !controlled.contains("optional"), "{controlled}");
}

#[test]
#[ignore = "needs a release build: `.ci/run slow`"]
fn the_user_can_name_a_control() {
    let sandbox = Sandbox::new();
    let shrunk = |control| {
        shrunk(&sandbox, "raft/lost_vote", "vote_not_durable", &[control, "--runs=300"]).0
    };
    let output = shrunk("--control-set=config.flaw=none");
    assert!(output.contains("control passes on 20 seeds with config.flaw=none"), "{output}");
    let output = shrunk("--control-set=config.flaw=vote_not_durable");
    assert!(output.contains("either, so this scenario may not show the bug"), "{output}");
    assert!(output.contains("NOT CONFIRMED: the control fails too"), "{output}");
    let output = sandbox.sim(&["shrink", "small.yaml", "--control-program=good"]).assert_code(2);
    assert!(output.err.contains("replaces `config.program`"), "{}", output.err);
    let unknown = ["shrink", "small.yaml", "--control-set=config.fixed=true"];
    let output = sandbox.sim(&unknown).assert_code(2);
    assert!(
        output.err.contains("invalid with the control") && output.err.contains("fixed"),
        "{}",
        output.err
    );
}
