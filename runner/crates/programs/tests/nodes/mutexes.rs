//! Tests that the progress of one thread does not hide a deadlock of others.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use std::process::Command;

use crate::completion::{PROGRAM, expect};

#[test]
#[ignore = "needs ptrace and cc"]
fn threads_that_can_never_get_a_mutex_prevent_a_pass() {
    let source = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/nodes/mutexes.c");
    let program = concat!(env!("CARGO_TARGET_TMPDIR"), "/mutexes");
    let status = Command::new("cc").args([source, "-pthread", "-o", program]).status();
    assert!(status.expect("`cc` is installed").success());
    // This seed has no sample of control runs.
    let crash = [
        "faults=[{ kill: n0, at: 1s, until: 1100ms }]",
        "config.control_runs=suspected",
        "run.seeds=1..2",
    ];
    for (mode, settings, verdict, text) in [
        ("ordered", &[][..], "passed", ""),
        ("pool", &[], "passed", ""),
        ("timed", &[], "passed", ""),
        ("semaphore", &[], "passed", ""),
        ("cycle", &[], "failed", "still_works"),
        ("recursive", &[], "failed", "still_works"),
        ("processes", &[], "failed", "still_works"),
        ("join", &[], "failed", "still_works"),
        ("reader", &[], "failed", "still_works"),
        ("writer", &[], "failed", "still_works"),
        ("exits", &["config.done=round"], "failed", "still_works"),
        ("relocked", &[], "inconclusive", "that it holds itself"),
        ("abandoned", &[], "inconclusive", "owner has exited"),
        ("forked", &[], "inconclusive", "during a `fork`"),
        ("ordered", &crash, "passed", ""),
        ("cycle", &crash, "inconclusive", "wait for each other"),
    ] {
        let command = format!("config.command=\"'{program}' {mode}\"");
        expect(
            PROGRAM,
            mode,
            &[&[&command, "config.progress=round"], settings].concat(),
            verdict,
            text,
        );
    }
}
