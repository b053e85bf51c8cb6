//! Tests what the report of a sweep says that its failing seeds have in common.

use super::sandbox::Sandbox;

/// With this flaw, each of two nodes elects itself. A single node has no rival.
const SIZES: &str = "protocol: raft\nnodes: 2\nconfig: { flaw: half_counts_as_majority }\n\
    network: { latency: 400ms }\nswarm: { enable_chance: 100%, node_count: [1, 2] }\n\
    run: { chaos: 1s, calm: 1s, seeds: 0..8 }\nexpect: { always: [one_leader_per_term] }\n";

fn report_of_sizes(options: &[&str]) -> String {
    let sandbox = Sandbox::new();
    sandbox.write("sizes.yaml", SIZES);
    sandbox.sim(&[&["run", "sizes.yaml"], options].concat()).assert_code(1).out
}

#[test]
fn a_shared_cluster_size_is_compared_with_all_seeds() {
    let report = report_of_sizes(&[]);
    assert!(report.contains("all 4 have 2 nodes, as do 4 of the 8 seeds"), "{report}");
}

#[test]
fn a_single_failure_or_a_size_that_every_seed_has_is_no_lead() {
    for seeds in ["--seeds=0..4", "--seeds=5..8"] {
        let report = report_of_sizes(&[seeds]);
        assert!(!report.contains(", as do "), "{report}");
    }
}

#[test]
fn a_shared_byzantine_behaviour_is_compared_with_all_seeds() {
    let faults = "--set=faults=[{ byzantine: D, how: [equivocate, mute], at: 0ms }]";
    let flaw = "--set=config.flaw=echo_by_majority";
    let run = ["run", "bracha/equivocation", flaw, faults, "--seeds=8"];
    let report = Sandbox::new().sim(&run).assert_code(1).out;
    let shared = "all 4 have the Byzantine behaviour equivocate, as do 4 of the 8 seeds";
    assert!(report.contains(shared), "{report}");
}
