//! Tests the keys that select and bound the rows of `faults: each`, with nodes that run in process.

use sim_protocols::two_phase_commit::TwoPhaseCommitSubject;
use sim_runner::prelude::*;

use super::sandbox::{CommandOutput, Sandbox};

/// Runs Raft's table with these further keys under `faults`.
fn run(sandbox: &Sandbox, keys: &str, flags: &[&str]) -> CommandOutput {
    sandbox.write("s.yaml", &format!("protocol: raft\nfaults: {{ each: 1s, {keys} }}\n"));
    sandbox.sim(&[&["run", "s.yaml", "--seeds=2"], flags].concat())
}

/// Returns the node, the fault and the verdict of each row that has a fault.
fn rows(sandbox: &Sandbox) -> Vec<String> {
    let text = sandbox.read("results/s/matrix.csv");
    text.lines().skip(2).map(|line| Vec::from_iter(line.split(',').take(3)).join(" ")).collect()
}

#[test]
fn only_selects_a_node_a_fault_or_both() {
    let sandbox = &Sandbox::new();
    let text = run(sandbox, "only: [pause, leader kill]", &[]).assert_code(0).words();
    assert_eq!(
        rows(sandbox),
        ["follower pause passed", "leader kill passed", "leader pause passed"]
    );
    assert!(text.contains("not tried 10 rows (not in `faults.only`)"), "{text}");
    run(sandbox, "only: all, add: follower kill", &[]).assert_code(0);
    assert_eq!(rows(sandbox), ["follower kill passed", "all power cut passed"]);
}

#[test]
fn add_wins_over_remove() {
    let sandbox = &Sandbox::new();
    let keys = "remove: [kill, follower, all], add: [leader kill], only: [kill, pause]";
    let text = run(sandbox, keys, &[]).assert_code(0).words();
    assert_eq!(rows(sandbox), ["leader kill passed", "leader pause passed"]);
    assert!(text.contains("not tried follower and all power cut (in `faults.remove`)"), "{text}");
}

#[test]
fn a_bound_fails_the_rows_that_it_selects_in_every_view() {
    let sandbox = &Sandbox::new();
    let keys = "only: kill, expect: { kill: { longest_outage: 0s..100ms } }";
    let text = run(sandbox, keys, &["--format=junit=junit.xml"]).assert_code(1).words();
    assert!(text.contains("but the scenario expects 0s..100ms"), "{text}");
    let expected = ["follower kill passed", "leader kill unmet"];
    assert_eq!(rows(sandbox), expected);
    assert!(sandbox.read("junit.xml").contains("failures=\"2\""), "the table and its row");
    sandbox.sim(&["run", "results/s/003-leader-kill.yaml", "--out=alone"]).assert_code(1);

    for shard in ["--shard=1/2", "--shard=2/2"] {
        run(sandbox, keys, &[shard, "--out=night"]);
    }
    sandbox.sim(&["merge", "night"]).assert_code(1);
    assert_eq!(rows(sandbox), expected);
}

#[test]
fn each_column_can_be_bounded() {
    let sandbox = &Sandbox::new();
    // Most requests of the whole run succeed, but the column only counts those during the fault.
    for (bound, code) in [
        ("succeeded: 60%..100%", 1),
        ("recovery: 0s..1ms", 1),
        ("succeeded: 0%..60%, recovery: 0s..5s, longest_outage: 5s..9s", 0),
    ] {
        let keys = format!("only: all, expect: {{ all: {{ {bound} }} }}");
        run(sandbox, &keys, &["--set=faults.each=5s"]).assert_code(code);
    }
}

#[test]
fn all_bounds_of_a_row_apply_unless_it_has_its_own() {
    let sandbox = &Sandbox::new();
    let both = "leader: { longest_outage: 0s..9s }, kill: { longest_outage: 0s..100ms }";
    run(sandbox, &format!("only: leader kill, expect: {{ {both} }}"), &[]).assert_code(1);
    let own = "leader kill: { longest_outage: 0s..5s }";
    run(sandbox, &format!("only: leader kill, expect: {{ {own}, {both} }}"), &[]).assert_code(0);
}

#[test]
fn expect_measured_only_applies_to_the_row_without_a_fault() {
    let sandbox = &Sandbox::new();
    let calm = ["--set=expect.measured={ longest_outage: 0s..100ms }"];
    let text = run(sandbox, "only: leader kill", &calm).assert_code(0).words();
    assert!(!text.contains("ignores"), "{text}");
    assert!(
        sandbox.read("results/s/002-leader-kill.yaml").contains("stable_leader"),
        "the defaults remain"
    );
    let quick = ["--set=expect.measured={ latency: 0s..1us }"];
    let text = run(sandbox, "only: leader kill", &quick).assert_code(1).words();
    assert!(text.contains("does not pass without faults"), "{text}");
}

#[test]
fn a_test_fails_on_a_bound() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let try_run = |range: &str| {
        let keys =
            format!("only: coordinator kill, expect: {{ kill: {{ longest_outage: {range} }} }}");
        let test = Test::of::<TwoPhaseCommitSubject>();
        let test = test.scenario(&format!("faults: {{ each: 1s, {keys} }}"));
        test.seeds(2).regressions(&folder).try_run()
    };
    try_run("0s..1min").expect("the outage is shorter");
    let error = try_run("0s..1ms").expect_err("the outage is longer").to_string();
    assert!(error.contains("but the scenario expects 0s..1ms"), "{error}");
}

#[test]
fn a_program_has_long_rows_with_one_seed() {
    let sandbox = &Sandbox::new();
    let scenario = "
protocol: maelstrom
nodes: 2
config: { workload: g-set }
clients: { count: 2, think: 1s, mix: { insert: 50%, elements: 50% } }
expect: { always: [no_lost_elements] }
faults: { each: default, only: [A long outage, A long pause, A long isolation] }
";
    sandbox.write("s.yaml", scenario);
    let text = sandbox.sim(&["run", "s.yaml"]).assert_code(0).words();
    assert_eq!(
        rows(sandbox),
        ["outage", "pause", "isolation"].map(|it| format!("A long {it} passed"))
    );
    assert!(text.contains("4 rows, 23 seeds") && text.contains("(a long one 2min)"), "{text}");
}

#[test]
fn a_key_that_would_check_nothing_is_refused() {
    let sandbox = &Sandbox::new();
    for (keys, error) in [
        ("only: [db]", "the nodes are `follower`, `leader` and `all`, and the faults are `kill`,"),
        ("remove: all pause", "the faults of all are `power cut`"),
        ("only: []", "this selects no row"),
        ("only: [[kill]]", "expected a node, a fault or both"),
        ("expect: { db: { recovery: 0s..1s } }", "this table has no such row"),
        ("remove: kill, expect: { kill: { recovery: 0s..1s } }", "this table has no such row"),
        ("expect: { lost for good: { recovery: 0s..1s } }", "this row has no recovery"),
        ("expect: { kill: { latency: 0s..1s } }", "unknown column `latency`"),
        ("expect: { kill: { recovery: 2s..1s } }", "s.yaml:2:49:"),
        ("expect: { kill: { recovery: [1s] } }", "expected a range"),
        ("expect: { longest_outage: 0s..1s }", "expected columns with their ranges"),
        ("expect: [kill]", "expected rows with their bounds"),
        (
            "expect: { kill: { recovery: 0s..1s }, leader: { recovery: 2s..3s } }",
            "`leader kill` must also have its `recovery` in 0s..1s",
        ),
    ] {
        let output = run(sandbox, keys, &[]).assert_code(2);
        let words = Vec::from_iter(output.err.split_whitespace()).join(" ");
        assert!(words.contains(error), "{keys}: {words}");
    }
}
