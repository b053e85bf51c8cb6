//! Tests that an interruption does not hide a hung server, or a failure that a program was going to report later.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use crate::completion::{CRASH_TEST, POLL, PROGRAM, expect, source};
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

#[test]
#[ignore = "needs ptrace"]
fn giving_up_after_a_disk_error_hides_no_report() {
    for fault in ["disk_full", "disk_fails"] {
        let fault = format!("faults=[{{ {fault}: n0, at: 500ms, until: 1500ms }}]");
        for (word, verdict) in [("right", "passed"), ("wrong", "inconclusive")] {
            let script = format!(
                "if mkdir started; then sleep 1; seq 9999 >f && sync f || exit 1; echo {word}; fi; echo finished"
            );
            let summary = sweep_source(&source(PROGRAM, &script, &[FINITE, &[&fault]].concat()));
            assert_eq!(summary.unwrap().conclusion().kind().name(), verdict, "{fault}");
        }
    }
}

/// Returns a script with a server on n0 that executes `first` on its first start, and a client on n1 that waits for its reply.
fn server_and_client(first: &str) -> String {
    let serve = format!(
        "$s = IO::Socket::INET->new(Listen => 9, LocalPort => 80, Reuse => 1); sleep 1; mkdir q(started) and {first}; \
         print {{ $s->accept }} qq(yes\\n) while 1"
    );
    let ask =
        "sleep 1 until $s = IO::Socket::INET->new(q(10.0.0.1:80)) and <$s>; print qq(finished\\n)";
    format!(
        "echo up; [ $NODE = n1 ] || exec perl -MIO::Socket -e '{serve}'; exec perl -MIO::Socket -e '{ask}'"
    )
}

#[test]
#[ignore = "needs ptrace and perl"]
fn a_kill_does_not_hide_a_server_that_had_hung() {
    let nodes = [
        "nodes=[n0, { name: n1, config: { done: finished } }]",
        "config.env.NODE='{{ name }}'",
        "run.for=5s",
    ];
    let killed = [&nodes[..], &[KILL]].concat();
    expect(PROGRAM, &server_and_client("sleep 4"), &killed, "passed", "");
    expect(PROGRAM, &server_and_client("sleep"), &killed, "inconclusive", "on n1 may have hung");
}

#[test]
#[ignore = "needs ptrace"]
fn a_program_that_leaves_after_another_need_not_make_progress() {
    let nodes =
        ["nodes=[n0, n1, n2]", "config.env.NODE='{{ name }}'", "expect.always=[assertions]"];
    let script =
        format!("echo x | bash -c 'cat >/dev/udp/10.0.0.3/9'; [ $NODE != n1 ] || {POLL}; {ROUNDS}");
    for (faults, verdict) in [
        ("faults=[{ leave: n0, at: 1s }, { leave: n1, at: 2s }]", "passed"),
        ("faults=[{ leave: n1, at: 2s }]", "inconclusive"),
    ] {
        expect(PROGRAM, &script, &[ENDLESS, &nodes, &[faults]].concat(), verdict, "");
    }
}

/// Each request waits until the server has read it from a FIFO.
const CLIENTS: &[&str] = &[
    concat!("config.client=", env!("CARGO_MANIFEST_DIR"), "/tests/nodes/agreeing_client.sh"),
    "config.env.ON_REQUEST=echo >/tmp/requests",
    "config.operations=[ping]",
    "config.ready=up",
    "clients={ count: 1, think: 500ms, timeout: 1s, mix: { ping: 1 } }",
    "run.for=5s",
];

fn server(on_request: &str) -> String {
    format!(
        "rm -f /tmp/requests; mkfifo /tmp/requests; echo up; while cat /tmp/requests; do {on_request}; done"
    )
}

#[test]
#[ignore = "needs ptrace"]
fn a_server_may_only_log_progress_when_it_gets_a_request() {
    for faults in ["faults=[]", CRASH] {
        let overrides = [CLIENTS, &["config.progress=served", faults]].concat();
        expect(PROGRAM, &server("echo served"), &overrides, "passed", "");
        expect(PROGRAM, &server("true"), &overrides, "inconclusive", "matches `progress`");
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_control_run_sends_requests() {
    let overrides = [CLIENTS, &["config.control_runs=all", KILL]].concat();
    for (delay, verdict, text) in [("2", "passed", ""), ("9d", "inconclusive", "in a control run")]
    {
        let script =
            server(&format!("if [ $((n += 1)) = 4 ] && mkdir once; then sleep {delay}; fi"));
        expect(PROGRAM, &script, &overrides, verdict, text);
    }
}
