//! Tests that an interruption does not hide a failure that a program was going to report later.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use crate::completion::{CRASH_TEST, PROGRAM, expect, source};
use crate::sweep_source;

const ACTION: &str = "config.actions={ bounce: { restart: 100ms } }";
const RESTART: &str = "script=[{ at: 2500ms, through: n0, do: bounce }]";
const CRASH: &str = "faults=[{ crash: n0, at: 2500ms, until: 3s }]";
const KILL: &str = "faults=[{ kill: n0, at: 2500ms, until: 3s }]";
const ENDLESS: &[&str] = &["config.progress=round", "run.for=6s"];
const FINITE: &[&str] = &["config.progress=round", "config.done=finished", "run.for=3500ms"];
const ROUNDS: &str = "while sleep 1; do echo round; done";

/// Returns a script whose first start executes `report` after four rounds.
fn script(report: &str, rest: &str) -> String {
    format!(
        "if mkdir started; then sync; for n in 1 2 3 4; do sleep 1; echo round; done; {report}; fi; {rest}"
    )
}

#[test]
#[ignore = "needs ptrace"]
fn progress_does_not_excuse_a_later_report() {
    // This action is still waiting for its node when the control run parts from the run.
    let delayed = [ACTION, RESTART, "faults=[{ pause: n0, at: 2400ms, until: 2600ms }]"];
    for fault in [&[CRASH][..], &[KILL], &[ACTION, RESTART], &delayed] {
        for (keys, rest) in [(ENDLESS, ROUNDS), (FINITE, "echo finished")] {
            for (report, verdict, text) in [
                ("echo right", "passed", ""),
                ("echo wrong", "inconclusive", "logged a forbidden line: wrong"),
                ("exit 1", "inconclusive", "exited with code 1"),
            ] {
                expect(PROGRAM, &script(report, rest), &[fault, keys].concat(), verdict, text);
            }
        }
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_workload_continues_to_its_next_line() {
    for (word, verdict) in [("right", "passed"), ("wrong", "inconclusive")] {
        let script = format!("sleep 0.7; echo 1; sleep 0.5; echo {word}");
        expect(CRASH_TEST, &script, &["config.forbid=[wrong]"], verdict, "");
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_key_chooses_the_interruptions() {
    let suspected = [FINITE, &[CRASH, "config.control_runs=suspected"]].concat();
    let waits_for_crash = script(ROUNDS, "echo finished");
    expect(
        PROGRAM,
        &waits_for_crash,
        &[FINITE, &[CRASH]].concat(),
        "inconclusive",
        "matches `done`",
    );
    expect(PROGRAM, &waits_for_crash, &suspected, "passed", "");
    let fails_later = "sleep 0.7; echo 1; sleep 0.5; exit 1";
    expect(CRASH_TEST, fails_later, &[], "passed", "");
    expect(CRASH_TEST, fails_later, &["config.control_runs=all"], "inconclusive", "code 1");
}

#[test]
#[ignore = "needs ptrace"]
fn many_control_runs_are_reported() {
    let crash = |n| format!("{{ crash: n0, at: {n}10ms, until: {n}20ms }}");
    let faults = format!("faults=[{}]", Vec::from_iter((1..=21).map(crash)).join(", "));
    let source = source(PROGRAM, "sleep 1; echo finished", &[FINITE, &[&faults]].concat());
    let summary = sweep_source(&source).unwrap();
    assert!(format!("{:?}", summary.warnings()).contains("more than 20 control runs"));
}
