//! Tests what the built-in protocols declare for the ending of a run.

use super::sandbox::Sandbox;

/// Asserts the exit code of a short sweep of five nodes.
#[track_caller]
fn assert_exits(code: i32, protocol: &str, flags: &[&str]) {
    let scenario = format!(
        "protocol: {protocol}
nodes: [A, B, C, D, E]
network: {{ latency: 1ms..5ms }}
clients: {{ count: 3, think: 50ms, timeout: 2s, until: 3s }}
run: {{ for: 5s, seeds: 0..2 }}
expect: {{ always: all }}
"
    );
    let sandbox = Sandbox::new();
    sandbox.write("s.yaml", &scenario);
    sandbox.sim(&[&["run", "s.yaml"], flags].concat()).assert_code(code);
}

#[test]
fn a_protocol_works_with_only_the_nodes_that_it_needs() {
    for (protocol, dead) in [
        ("bracha", "E"),
        ("causal_memory", "A,B,C,D"),
        ("causal_store", "A,B,C,D"),
        ("circuit_breaker", "C,D,E"),
        ("clocks", "A,B,C,D"),
        ("crdt", "A,B,C,D"),
        ("gossip", "A,B,C,D"),
        ("lock_manager", "D,E"),
        ("lock_service", "E"),
        ("mvcc", "B,C,D,E"),
        ("pbft", "A"),
        ("quorum_store", "A,B"),
        ("registry", "B,C,D,E"),
        ("retries", "C,D,E"),
        ("shared_text", "A,B,C,D"),
        ("transfers", "A,B"),
    ] {
        assert_exits(0, protocol, &[&format!("--set=faults=[{{ crash: '{dead}', at: 2s }}]")]);
    }
}

#[test]
fn a_protocol_may_be_unavailable_until_a_needed_node_returns() {
    for protocol in ["cache", "circuit_breaker", "lock_manager", "retries", "table_commits"] {
        assert_exits(0, protocol, &["--set=faults=[{ crash: A, at: 2s }]"]);
    }
}

#[test]
fn replies_that_only_report_failures_do_not_pass() {
    assert_exits(1, "two_phase_commit", &["--set=config.abort_chance=100%"]);
    // Every call times out before the service has finished its work.
    assert_exits(1, "circuit_breaker", &["--set=config.service_time=300ms"]);
}

#[test]
fn a_saga_that_is_sold_out_still_works() {
    assert_exits(0, "saga", &["--set=config.seats=0", "--set=expect.always=[all, not isolated]"]);
}

#[test]
fn idle_clients_release_their_locks() {
    let flags = [
        "--set=config.lease=1h",
        "--set=clients={ count: 1, think: 1s, timeout: 2s, until: 3s, keys: 1, mix: { acquire: 1 } }",
        "--set=run.ending.limit=2s",
    ];
    assert_exits(0, "lock_service", &flags);
}

#[test]
fn operations_that_the_drawn_data_type_refuses_are_not_an_outage() {
    let swarm = "--set=swarm={ enable_chance: 100%, config: { type: [pn_counter] } }";
    assert_exits(0, "crdt", &[swarm, "--set=run={ chaos: 1s, calm: 4s, seeds: 0..2 }"]);
}

#[test]
fn a_replica_that_changes_its_view_alone_is_not_stuck() {
    let flags = [
        "--set=faults=[{ partition: 'E | A,B,C,D', at: 1s, until: 2500ms }]",
        "--set=script=[{ at: 1100ms, through: E, do: put x 2 }]",
    ];
    assert_exits(0, "pbft", &flags);
}

#[test]
fn a_drawn_timeout_that_is_shorter_than_a_round_trip_is_not_a_violation() {
    let sandbox = Sandbox::new();
    sandbox.write("s.yaml", "protocol: saga\nswarm: all\nconfig: { retry: 20ms, attempts: 1 }\n");
    sandbox.sim(&["run", "s.yaml", "--seeds=100"]).assert_code(0);
}

#[test]
fn a_majority_of_the_nodes_is_not_enough_after_a_membership_change() {
    // The joint configuration needs D and E, so it can neither commit nor be abandoned.
    let change = "--set=script=[{ at: 2s, through: A, do: 'members A,D,E' }]";
    let crashes = "--set=faults=[{ crash: 'D,E', at: 500ms }]";
    let strict = "--set=run.ending.strict=true";
    assert_exits(0, "raft", &[change, crashes, strict]);
    assert_exits(1, "raft", &[change, crashes, strict, "--set=run.ending.needs=majority"]);
}
