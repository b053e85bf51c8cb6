//! Tests that a cycle of locks fails a run even if other threads make progress, and that no other wait for a lock does.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use crate::compilers::compile;
use crate::completion::{PROGRAM, expect, source};
use crate::hung_servers::{CLIENT, PING};
use crate::sweep_source;

#[track_caller]
fn expect_modes(program: &str, modes: &[&str], settings: &[&str], verdict: &str, text: &str) {
    for mode in modes {
        let command = format!("config.command={program} {mode}");
        let settings = [&[&command, "config.progress=round"], settings].concat();
        expect(PROGRAM, mode, &settings, verdict, text);
    }
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_cycle_among_the_owners_of_glibc_locks_is_a_failure() {
    let program = &compile("cc -pthread", "lock_cycles.c");
    let cycles = ["cycle", "recursive", "processes", "join", "reader", "writer"];
    expect_modes(program, &cycles, &[], "failed", "still_works");
    expect_modes(program, &["exits", "executes"], &["config.done=round"], "failed", "still_works");
    let crash = &["faults=[{ kill: n0, at: 1s, until: 1100ms }]", "config.control_runs=suspected"];
    expect_modes(program, &["ordered"], crash, "passed", "");
    expect_modes(program, &["cycle"], crash, "inconclusive", "wait for each other");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_wait_that_proves_nothing_is_not_suspected() {
    let program = &compile("cc -O2 -pthread", "lock_cycles.c");
    let correct = ["ordered", "idle", "slow", "timed", "semaphore", "pool"];
    expect_modes(program, &correct, &[], "passed", "");
    // These threads never continue, but nothing waits for them, and their locks show no cycle.
    expect_modes(
        program,
        &["relocked", "abandoned", "forked", "robust", "upgrade"],
        &[],
        "passed",
        "",
    );
}

#[test]
#[ignore = "needs ptrace"]
fn the_released_key_for_lock_waits_gets_a_remark() {
    let settings = ["config.done=finished", "config.allowed_lock_waits=[work]"];
    let summary = sweep_source(&source(PROGRAM, "echo finished", &settings)).unwrap();
    assert_eq!(summary.verdict().kind().name(), "passed");
    assert!(summary.warnings().concat().contains("`allowed_lock_waits` has no effect"));
}

#[test]
#[ignore = "needs ptrace and cc"]
fn the_threads_of_a_scripted_server_are_checked_in_a_reproduction() {
    let program = compile("cc -O1 -pthread", "lock_cycles.c");
    let script = "script=[{ at: 1s, by: c1, do: ping 1 1 }]";
    // The installation is the first start.
    let command = format!("sh -c 'rmdir started; exec $0 $@' {program}");
    let image = format!("config.image=[{program}]");
    let regression = "regression={ variations: 0 }";
    let settings =
        [CLIENT, PING, "config.ready=round", "clients={ count: 1 }", script, regression, &image];
    expect_modes(&command, &["ordered"], &settings, "passed", "");
    expect_modes(&command, &["cycle"], &settings, "failed", "still_works");
}
