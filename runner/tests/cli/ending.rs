//! Tests that a run ends by showing that the system still works, on built-in protocols that are dead, overloaded or
//! waiting for a node that they need.

use serde_json::Value;

use super::sandbox::Sandbox;

const RAFT: &str = "\
protocol: raft
nodes: [A, B, C]
network: { latency: 1ms..10ms }
clients: { count: 3, rate: 10/s, timeout: 1s, mix: { put: 50%, get: 50% } }
faults: [{ crash: A, at: 3s }]
run: { for: 20s, seeds: 0..2 }
expect: { always: [linearizable] }
";

/// Only A ever stands for election, so the cluster does not recover from losing it.
const ONE_CANDIDATE: &str = "nodes=[A, { name: B, config: { election_timeout: 90s..99s } }, \
                             { name: C, config: { election_timeout: 90s..99s } }]";

/// After the pause, the cluster never catches up with a load that it otherwise serves.
const METASTABLE: &str = "\
protocol: raft
nodes: [A, B, C]
config: { heartbeat: 50ms, election_timeout: 150ms..300ms }
network: { latency: 1ms, processing: 2ms }
clients: { count: 20, rate: 80/s, timeout: 1s }
faults: [{ pause: 'A,B,C', at: 3s, until: 6s }]
run: { for: 30s, seeds: 0..3 }
expect: { always: [linearizable] }
";

/// Every reply after the crash reports a failure.
const BANK_IS_DOWN: &str = "\
protocol: circuit_breaker
nodes: [Bank, Shop, Cafe, Cinema]
network: { latency: 1ms..5ms }
clients: { count: 3, rate: 10/s, timeout: 5s }
faults: [{ crash: Bank, at: 2s }]
run: { for: 20s, seeds: 0..3 }
expect: { always: all, eventually: { reply: 5s } }
";

const MANAGER_IS_DOWN: &str = "\
protocol: lock_manager
nodes: [L, S, A, B, C]
network: { latency: 1ms..10ms }
clients: { count: 3, think: 0ms..100ms, timeout: 3s, retry: 1s, mix: { read: 40%, append: 60% } }
faults: [{ crash: L, at: 5s }]
run: { for: 15s, seeds: 0..3 }
expect: { always: all }
";

const LENIENT: &str = "run.ending.strict=false";

const STUCK: &str = "stuck";
const OVERLOADED: &str = "overloaded";
const UNAVAILABLE: &str = "unavailable_under_fault";

/// Runs a sweep, asserts its exit code, and returns its summary.
#[track_caller]
fn sweep(sandbox: &Sandbox, scenario: &str, overrides: &[&str], code: i32) -> Value {
    sandbox.write("s.yaml", scenario);
    let mut arguments = vec!["run", "s.yaml"];
    arguments.extend(overrides.iter().flat_map(|it| ["--set", it]));
    let output = sandbox.sim(&arguments);
    assert_eq!(output.code, Some(code), "{overrides:?}\n{}{}", output.out, output.err);
    sandbox.json("results/s/summary.json")
}

/// Asserts the exit code of a sweep, and which of the ending's findings it reports.
#[track_caller]
fn assert_ends(scenario: &str, overrides: &[&str], code: i32, expected: &[&str]) {
    let summary = sweep(&Sandbox::new(), scenario, overrides, code);
    let entries =
        || ["reasons", "remarks"].iter().filter_map(|it| summary[it].as_array()).flatten();
    let mut found = vec![STUCK, OVERLOADED, UNAVAILABLE];
    found.retain(|kind| entries().any(|entry| entry["kind"] == *kind));
    assert_eq!(found, expected, "{overrides:?}: {:#?}", entries().collect::<Vec<_>>());
}

#[track_caller]
fn assert_stuck(scenario: &str, overrides: &[&str]) {
    let summary = sweep(&Sandbox::new(), scenario, overrides, 1);
    assert_eq!(summary["failures"][0]["property"], "still_works", "{overrides:?}");
}

/// Asserts that, after this edit, the cluster with one candidate is stuck and the ordinary one passes.
#[track_caller]
fn assert_only_dead_cluster_is_stuck(edit: &str) {
    assert_stuck(RAFT, &[ONE_CANDIDATE, edit]);
    assert_ends(RAFT, &[edit], 0, &[]);
}

#[test]
fn a_dead_cluster_is_stuck_however_the_fault_is_written() {
    for fault in ["crash: A", "crash: leader", "cut: 'A -> B,C'"] {
        assert_only_dead_cluster_is_stuck(&format!("faults=[{{ {fault}, at: 3s }}]"));
    }
}

#[test]
fn a_harmless_fault_does_not_excuse_a_dead_cluster() {
    for harmless in [
        "{ clock_jump: B, by: +1s, at: 1s }",
        "{ disk_slow: B, fsync: 3ms, at: 1s }",
        "{ link: all, loss: 1%, at: 1s }",
        "{ pause: C, at: 19s, until: 19100ms }",
        "{ drop: true, when: { message: AppendEntries, nth: 3 } }",
    ] {
        assert_only_dead_cluster_is_stuck(&format!("faults=[{{ crash: A, at: 3s }}, {harmless}]"));
    }
}

#[test]
fn a_harmless_edit_does_not_remove_the_ending() {
    assert_only_dead_cluster_is_stuck("schedule=[{ sync: B#2, is: 5ms }]");
    let scripted = ["clients={ count: 1 }", "script=[{ at: 1s, by: c1, do: get x }]"];
    assert_stuck(RAFT, &[ONE_CANDIDATE, scripted[0], scripted[1]]);
    assert_only_dead_cluster_is_stuck("script=[{ at: 1s, through: A, do: transfer A }]");
}

#[test]
fn a_scenario_can_make_a_dead_cluster_inconclusive() {
    assert_ends(RAFT, &[ONE_CANDIDATE, LENIENT], 3, &[STUCK]);
}

#[test]
fn a_sole_loss_must_be_survived_but_a_second_fault_needs_every_node() {
    let scenario = "{ protocol: cache, nodes: 4, config: { flaw: needs_every_replica }, \
        network: { latency: 1ms..10ms }, clients: { count: 2, rate: 5/s }, \
        faults: [{ crash: D, at: 3s }], run: { for: 6s, seeds: 2 }, expect: { always: all } }";
    assert_stuck(scenario, &[]);
    assert_ends(scenario, &["config.flaw=~"], 0, &[]);

    let twice = "faults=[{ pause: B, at: 1s, until: 2s }, { crash: D, at: 3s }]";
    let summary = sweep(&Sandbox::new(), scenario, &[twice], 0);
    let remark = "without D after the `crash` at 3s; that is allowed because its fault model needs every node";
    assert!(summary["remarks"].to_string().contains(remark), "{}", summary["remarks"]);
}

#[test]
fn lost_data_fails_a_run_unless_the_scenario_allows_it() {
    let scenario = "{ protocol: maelstrom, nodes: 1, config: { workload: g-set, flaw: keeps_elements_in_memory }, \
        clients: { count: 1, rate: 20/s, until: 1s, mix: { insert: 1 } }, \
        faults: [{ crash: A, at: 2s, until: 3s }], run: { for: 4s, seeds: 2 }, expect: { always: [well_formed] } }";
    let summary = sweep(&Sandbox::new(), scenario, &[], 1);
    assert_eq!(summary["failures"][0]["property"], "durable");
    let lenient = sweep(&Sandbox::new(), scenario, &[LENIENT], 3);
    assert_eq!(lenient["reasons"][0]["kind"], "data_loss");
    let exempt = ["expect.always=[well_formed, not durable]", "clients.mix.elements=1"];
    sweep(&Sandbox::new(), scenario, &exempt, 0);
    // A program need not implement reads that nothing checks, so the report can only say what was left out.
    let unread = sweep(&Sandbox::new(), scenario, &["expect.always=[no_panic]"], 0);
    assert!(unread["facts"].to_string().contains("durable (list it"), "{}", unread["facts"]);
    sweep(&Sandbox::new(), scenario, &["config.flaw=~"], 0);
}

#[test]
fn a_correct_set_gets_its_final_reads() {
    // In seed 1, one node has returned every element before the others have. Seed 6 sends no `insert`.
    let scenario = "{ protocol: maelstrom, nodes: 3, config: { workload: g-set }, swarm: all, run: { seeds: 8 }, \
        clients: { mix: { insert: 50%, elements: 50% } }, expect: { always: [no_lost_elements] } }";
    let summary = sweep(&Sandbox::new(), scenario, &[], 0);
    assert_eq!(summary["properties"][0]["tally"]["held"], 7, "{}", summary["properties"]);
}

#[test]
fn the_default_swarm_draws_sole_losses() {
    let scenario = "{ protocol: cache, swarm: all, run: { seeds: 5..6 }, config: { flaw: needs_every_replica } }";
    assert_stuck(scenario, &[]);
}

#[test]
#[ignore = "needs a release build: `.ci/run slow`"]
fn an_ending_that_a_backlog_cuts_short_checks_nothing() {
    let scenario = "{ protocol: transfers, nodes: 3, network: { latency: 1ms..10ms }, disk: { fsync: 2ms }, \
        faults: [{ pause: C, at: 2s, until: 3s }, { disk_slow: A, fsync: 200ms, at: 5s }], \
        clients: { count: 3, rate: 10/s }, run: { for: 10s, seeds: 1 }, expect: { always: all } }";
    let summary = sweep(&Sandbox::new(), scenario, &[], 0);
    assert!(summary["remarks"].to_string().contains("ending_cut_short"), "{}", summary["remarks"]);
    sweep(&Sandbox::new(), scenario, &["expect.always=[all, durable]"], 3);
}

#[test]
fn a_dead_cluster_on_a_slow_network_is_not_overloaded() {
    let slow = "network.latency=60ms..70ms";
    assert_only_dead_cluster_is_stuck(slow);
    assert_ends(RAFT, &[ONE_CANDIDATE, slow, "faults=null"], 0, &[]);
}

#[test]
fn a_cluster_that_dies_after_the_last_request_is_stuck() {
    assert_only_dead_cluster_is_stuck("clients.until=2s");
}

#[test]
fn a_system_need_not_catch_up_if_a_round_trip_can_exceed_its_timeout() {
    let scenario = "\
protocol: saga
nodes: [A, B, C]
config: { retry: 20ms, attempts: 1, seats: 3 }
network: { latency: 1ms..10ms }
disk: { fsync: 12ms }
clients: { count: 4, think: 157956712ns, timeout: 2s, retry: 200ms, keys: 10, mix: { book: 8, book as: 1, define: 1 } }
faults: [{ link: all, at: 0s, until: 1s, latency: 1ms..10ms, loss: 10% }]
run: { for: 6500ms, seeds: 0..40 }
expect: { always: [still_works] }
";
    assert_ends(scenario, &[], 0, &[OVERLOADED]);
}

#[test]
fn a_cluster_that_never_catches_up_is_stuck() {
    assert_stuck(METASTABLE, &[]);
    assert_ends(METASTABLE, &["faults=null"], 0, &[]);
}

#[test]
fn a_cluster_that_falls_behind_without_faults_is_overloaded() {
    let clients = "clients={ count: 3, rate: 60/s, keys: 1, from: 1s, timeout: 500ms, mix: { put: 1, get: 1 } }";
    let overrides = [clients, "disk.fsync=20ms", "faults=null", "run={ for: 6s, seeds: 0..4 }"];
    assert_ends(RAFT, &overrides, 0, &[OVERLOADED]);
}

#[test]
fn a_system_may_wait_for_the_nodes_that_it_needs() {
    assert_ends(RAFT, &["faults=[{ crash: 'A,B', at: 3s }]"], 0, &[UNAVAILABLE]);
    assert_ends(RAFT, &[ONE_CANDIDATE, "run.ending.needs=[A, B]"], 0, &[UNAVAILABLE]);
    assert_ends(MANAGER_IS_DOWN, &[], 0, &[UNAVAILABLE]);
    assert_ends(MANAGER_IS_DOWN, &["faults=null"], 0, &[]);
}

#[test]
fn failure_replies_do_not_show_that_a_system_works() {
    assert_ends(BANK_IS_DOWN, &[], 0, &[UNAVAILABLE]);
    assert_ends(BANK_IS_DOWN, &["faults=[{ crash: Bank, at: 2s, until: 3s }]"], 0, &[]);
    assert_stuck(BANK_IS_DOWN, &["run.ending.needs=majority"]);
}

#[test]
fn a_stuck_run_violates_still_works_if_it_is_listed_and_can_be_replayed() {
    let (sandbox, listed) = (Sandbox::new(), "expect.always=[linearizable, still_works]");
    let summary = sweep(&sandbox, RAFT, &[ONE_CANDIDATE, listed], 1);
    assert_eq!(summary["failures"][0]["property"], "still_works");
    sandbox
        .sim(&["replay", "s.yaml", "--seed=0", "--set", ONE_CANDIDATE, "--set", listed])
        .assert_code(1);
    assert_ends(RAFT, &[listed], 0, &[]);
}

#[test]
fn opting_out_of_the_ending_keeps_the_fingerprint() {
    let with = sweep(&Sandbox::new(), RAFT, &[ONE_CANDIDATE, LENIENT], 3);
    let without = sweep(&Sandbox::new(), RAFT, &[ONE_CANDIDATE, "expect.evidence=optional"], 0);
    assert!(with["fingerprint"].is_string());
    assert_eq!(with["fingerprint"], without["fingerprint"]);
}

#[test]
fn a_long_backlog_is_not_mistaken_for_a_hang() {
    let overrides = [
        "network.processing=10ms",
        "clients.rate=100/s",
        "faults=null",
        "run={ for: 4s, seeds: 2 }",
    ];
    assert_ends(RAFT, &overrides, 0, &[OVERLOADED]);
}

#[test]
fn a_system_gets_time_to_work_off_its_own_queue() {
    let scenario = "{ protocol: table_commits, nodes: 3, network: { latency: 150ms..200ms }, \
        clients: { count: 3, rate: 20/s }, run: { for: 4s, seeds: 3 }, expect: { always: [still_works] } }";
    sweep(&Sandbox::new(), scenario, &[], 0);
}
