//! Tests the runs in which `swarm: all` sends appends to a consensus protocol.

use crate::swarm_all::{count, source, written};

#[test]
fn about_half_of_the_runs_use_lists_instead_of_registers() {
    for protocol in ["raft", "multi_paxos", "primary_backup", "pbft"] {
        let mut runs = written(&source(protocol, &[]), 60);
        runs.retain(|run| run.contains("append: "));
        assert!((15..=45).contains(&runs.len()), "{protocol}: {}", runs.len());
        assert_eq!(count(&runs, " put: ") + count(&runs, "do: get "), 0, "{protocol}");
        assert!(protocol != "raft" || count(&runs, "do: read x") > 0, "no final reads");
    }
}

#[test]
fn a_written_workload_and_a_long_run_keep_the_registers() {
    for setting in ["clients.mix={ put: 1, get: 1 }", "clients.rate=100000/s"] {
        assert_eq!(count(&written(&source("raft", &[setting]), 20), "append: "), 0, "{setting}");
    }
}
