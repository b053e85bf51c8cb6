//! Tests that default settings never blame a correct protocol, and never pass a run that checked nothing.

use super::sandbox::{CommandOutput, Sandbox};

fn run(scenario: &str, flags: &[&str]) -> CommandOutput {
    let sandbox = Sandbox::new();
    sandbox.write("s.yaml", scenario);
    sandbox.sim(&[&["run", "s.yaml"], flags].concat())
}

#[test]
fn a_client_with_a_short_timeout_leaves_a_node_that_is_down() {
    let scenario = "\
protocol: raft
nodes: [A, B, C]
network: { latency: 1ms..5ms }
clients: { count: 2, think: 50ms, timeout: 200ms }
faults: [{ crash: A, at: 2s }]
run: { for: 10s, seeds: 10 }
expect: { always: all, eventually: { reply: 3s } }
";
    run(scenario, &[]).assert_code(0);
    run(scenario, &["--set=clients.retry=250ms"]).assert_code(1);
}

#[test]
fn a_client_with_a_short_timeout_still_waits_for_a_redirect() {
    let scenario = "\
protocol: raft
nodes: 4
network: { latency: 5ms..20ms }
clients: { count: 2, rate: 10/s, timeout: 100ms }
run: { for: 5s, seeds: 40 }
expect: { always: all, eventually: { reply: 2s } }
";
    run(scenario, &[]).assert_code(0);
    run(scenario, &["--set=clients.retry=25ms"]).assert_code(1);
}

#[test]
fn the_ending_completes_the_sync_of_a_slow_disk() {
    let scenario = "\
protocol: raft
nodes: [A, B, C]
clients: { count: 2, think: 10ms, mix: { put: 1, get: 1 } }
faults: [{ disk_slow: A, fsync: 60s, at: 2s }]
run: { for: 4s, seeds: 3 }
expect: { always: [linearizable] }
";
    run(scenario, &[]).assert_code(0);
}

#[test]
fn a_removed_node_does_not_depose_the_leader() {
    let scenario = "\
protocol: raft
nodes: [A, B, C]
network: { latency: 1ms..10ms }
script: [{ at: 3s, through: A, do: remove C, expect: done }]
run: { for: 15s, seeds: 20 }
expect: { always: all, eventually: { stable_leader: 8s } }
";
    run(scenario, &[]).assert_code(0);
}

#[test]
fn replicas_only_converge_if_something_was_written() {
    for protocol in ["gossip", "crdt", "causal_store", "causal_memory", "shared_text"] {
        let scenario = format!(
            "protocol: {protocol}\nnodes: 3\nrun: {{ for: 10s, seeds: 2 }}\n\
             expect: {{ eventually: {{ replicas_converge: 3s }} }}\n"
        );
        let text = run(&scenario, &[]).assert_code(3).words();
        assert!(text.contains("replicas_converge was not checked"), "{protocol}: {text}");
        run(&scenario, &["--set=clients={ count: 2, think: 100ms, until: 2s }"]).assert_code(0);
    }
}

#[test]
fn an_outage_includes_the_wait_of_the_next_success() {
    let scenario = "\
protocol: raft
nodes: [A, B, C]
network: { latency: 1ms..5ms }
clients: { count: 1, think: 100ms, timeout: 6s }
faults: [{ pause: 'A,B,C', at: 3s, until: 13s }]
measure: [longest_outage]
run: { for: 20s, seeds: 5 }
expect: { always: all, measured: { longest_outage: 9.8s..12s } }
";
    run(scenario, &[]).assert_code(0);
}

#[test]
fn clients_that_give_up_before_a_round_trip_do_not_make_a_system_stuck() {
    let scenario = "protocol: nakamoto\nswarm: all\nclients: { timeout: 100ms }\n";
    run(scenario, &["--seeds=12..13"]).assert_code(3);
}

#[test]
fn a_fault_that_outlasts_the_fault_model_is_refused() {
    let scenario = "\
protocol: table_commits
swarm: { extends: all, node_count: ~, faults: ~ }
faults: [{ clog: C -> rest, at: 1s, until: 61s }]
run: { chaos: 62s, seeds: 17 }
";
    let error = run(scenario, &[]).assert_code(2).err;
    assert!(error.contains("this fault lasts 1min") && error.contains("within 10s"), "{error}");
    run(scenario, &["--set=config.retention=5min"]).assert_code(0);
    run(scenario, &["--set=expect.always=[snapshot_files_exist]"]).assert_code(1);
}

#[test]
fn independent_logs_are_not_expected_to_be_linearizable() {
    let output = run("protocol: write_ahead_log\nnodes: 5\nswarm: all\n", &["--seeds=20"]);
    let text = output.assert_code(0).words();
    assert!(text.contains("does not check linearizable"), "{text}");
}

#[test]
fn a_node_has_time_for_the_backlog_of_a_long_fault() {
    let scenario = "\
protocol: multi_paxos
swarm: { extends: all, node_count: ~, faults: ~ }
faults: [{ disk_stalls: A, at: 1s, until: 61s }]
run: { chaos: 62s, seeds: 8..9 }
";
    run(scenario, &[]).assert_code(0);
    run(scenario, &["--set=expect.eventually.same_log=18s"]).assert_code(1);
}
