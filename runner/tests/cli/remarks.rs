//! Tests the list above the verdict line, and how reports show a run that failed in its ending.

use super::sandbox::{CommandOutput, Sandbox};

const SCENARIO: &str = "\
protocol: raft
nodes: [A, B, C]
network: { latency: 1ms..10ms }
clients: { count: 2, rate: 20/s, from: 1s, until: 3s, timeout: 500ms, keys: 2, mix: { put: 1, get: 1 } }
run: { for: 6s, seeds: 0..2, ending: { strict: false } }
expect: { always: [linearizable] }
";

/// Only A ever stands for election, and it crashes for good.
const STUCK: [&str; 2] = [
    "--set=nodes=[A, { name: B, config: { election_timeout: 900s..999s } }, \
     { name: C, config: { election_timeout: 900s..999s } }]",
    "--set=faults=[{ crash: A, at: 2s }]",
];

fn run(sandbox: &Sandbox, flags: &[&str]) -> CommandOutput {
    sandbox.write("s.yaml", SCENARIO);
    sandbox.sim(&[&["run", "s.yaml"], flags].concat())
}

#[test]
fn a_fault_that_no_request_met_is_a_remark() {
    for (faults, is_met) in [
        ("{ crash: A, at: 2s, until: 2500ms }", true),
        ("{ crash: A, at: 100ms }", true),
        ("{ crash: leader, at: 2s, until: 2500ms }", true),
        ("{ crash: A, at: 100ms, until: 200ms }", false),
        ("{ crash: A, at: 100ms }, { restart: A, at: 200ms }", false),
        ("{ crash: A, at: 4s }", false),
        ("{ crash: leader, at: 4s, until: 5s }", false),
    ] {
        let sandbox = Sandbox::new();
        let output = run(&sandbox, &[&format!("--set=faults=[{faults}]")]).assert_code(0);
        assert_eq!(output.out.contains("note: no request met the "), !is_met, "{faults}");
        assert_eq!(output.last_line(), "PASSED: all expectations met in 2 runs");
    }
}

#[test]
fn the_list_is_bounded_in_the_terminal_and_complete_in_json() {
    let pause = |tenth| format!("{{ pause: A, at: 4{tenth}00ms, until: 4{tenth}10ms }}");
    let faults = format!("--set=faults=[{}]", Vec::from_iter((0..8).map(pause)).join(", "));
    let sandbox = Sandbox::new();
    let notes = |flag| run(&sandbox, &[&faults, flag]).assert_code(0).out.matches("note: ").count();
    assert_eq!((notes("--quiet"), notes("--verbose")), (5, 8));
    let summary = sandbox.json("results/s/summary.json");
    assert_eq!(summary["remarks"][7]["kind"], "fault_without_requests");
    assert_eq!(summary["reasons"][8], summary["remarks"][7]);
}

#[test]
fn every_format_says_how_to_replay_a_stuck_run() {
    let sandbox = Sandbox::new();
    for format in ["human", "json", "github", "junit", "markdown", "html"] {
        let text = run(&sandbox, &[STUCK[0], STUCK[1], "--format", format]).assert_code(3).words();
        assert!(text.contains("the system was stuck in 2 of 2 runs, first on seed 0"), "{text}");
        assert!(text.contains("replay s.yaml --seed 0"), "{text}");
    }
    let replay = sandbox.sim(&["replay", "s.yaml", "--seed=0", STUCK[0], STUCK[1]]).assert_code(3);
    assert!(replay.out.contains("undecided: still_works"), "{}", replay.out);
}

#[test]
fn a_merge_reports_stuck_runs_even_while_a_shard_is_missing() {
    let sandbox = Sandbox::new();
    run(&sandbox, &STUCK).assert_code(3);
    for shard in ["--shard=1/2", "--shard=2/2"] {
        run(&sandbox, &[STUCK[0], STUCK[1], shard, "--out=shards"]).assert_code(0);
        let merged = sandbox.sim(&["merge", "shards", "--out=merged"]).assert_code(3).words();
        assert!(merged.contains("the system was stuck in "), "{merged}");
    }
    let summary = sandbox.json("results/s/summary.json");
    assert_eq!(summary["reasons"][0]["kind"], "stuck");
    assert_eq!(sandbox.json("merged/s/summary.json"), summary);
}
