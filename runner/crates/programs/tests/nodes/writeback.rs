//! Tests when asynchronous and unsynced writes reach the disk.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use std::process::Command;

use sim_scenario::ScenarioSource;

use crate::{sweep_source, violation};

const CRASH: &str = "{ crash: n0, at: 100ms, until: 200ms }";

/// Returns whether `file` holds nothing but the letter x after the faults.
fn survives(workload: &str, config: &str, faults: &str) -> bool {
    let text = format!(
        r#"
protocol: linux
nodes: [n0]
config:
  setup: head -c 32768 /dev/zero > file; echo > other
  workload: {workload}
  check: grep -qxE x+ --text file
  {config}
faults: [{faults}]
run: {{ for: 100s, seeds: 0..1 }}
expect: {{ always: [assertions] }}"#
    );
    let summary =
        sweep_source(&ScenarioSource::new("test.yaml", text)).expect("the scenario is valid");
    violation(&summary).is_empty()
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_direct_request_is_in_flight_until_it_completes() {
    let source = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/nodes/writeback.c");
    let program = concat!(env!("CARGO_TARGET_TMPDIR"), "/writeback");
    let compiled = Command::new("cc").args([source, "-o", program]).status();
    assert!(compiled.expect("`cc` is installed").success());
    let kill = "{ kill: it, when: { reached: printed, times: 1, after: 1us }, lasting: 1ms }";
    for (mode, config, fault, expected) in [
        ("correct", "", CRASH, true),
        ("buffered", "", CRASH, true),
        ("reuses", "", CRASH, false),
        ("assumes-order", "", CRASH, false),
        ("syncs-early", "", CRASH, false),
        ("syncs-another", "", CRASH, false),
        ("syncs-another", "fsync: ext4", CRASH, true),
        ("only-submits", "", kill, true),
    ] {
        let workload = format!("\"'{program}' {mode}\"");
        assert_eq!(survives(&workload, config, fault), expected, "{mode}, {config}");
    }
}

#[test]
#[ignore = "needs ptrace"]
fn only_ext4_saves_old_writes_even_while_the_node_is_paused_or_killed() {
    let workload = "sh -c 'rm file; echo x > file; echo done'";
    let late = "{ crash: n0, at: 50s, until: 60s, allow_overlap: true }";
    assert!(survives(workload, "fsync: ext4", late));
    assert!(!survives(workload, "fsync: ext4", "{ crash: n0, at: 20s, until: 30s }"));
    assert!(!survives(workload, "", late));
    for fault in ["pause", "kill"] {
        let faults = format!("{{ {fault}: n0, at: 1s, until: 55s }}, {late}");
        assert!(survives(workload, "fsync: ext4", &faults), "{fault}");
    }
}
