//! Tests that an interruption does not hide a hang, or a failure that a program was going to report later.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use crate::completion::{ASSERT, CRASH_TEST, POLL, PROGRAM, TWO_NODES, expect, source};
use crate::sweep_source;

pub(crate) const ACTION: &str = "config.actions={ bounce: { restart: 100ms } }";
pub(crate) const RESTART: &str = "script=[{ at: 2500ms, through: n0, do: bounce }]";
pub(crate) const CRASH: &str = "faults=[{ crash: n0, at: 2500ms, until: 3s }]";
pub(crate) const KILL: &str = "faults=[{ kill: n0, at: 2500ms, until: 3s }]";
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
fn a_workload_continues_after_the_time_of_its_crash() {
    for (word, verdict) in [("right", "passed"), ("wrong", "inconclusive")] {
        let script = format!("sleep 0.7; echo 1; sleep 0.5; echo 2; sleep 0.5; echo {word}");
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
    for (choice, seeds, verdict) in [
        ("suspected", "1..2", "inconclusive"),
        ("~", "1..2", "inconclusive"),
        ("none", "1..2", "passed"),
    ] {
        let overrides = [&*format!("config.control_runs={choice}"), &format!("run.seeds={seeds}")];
        expect(CRASH_TEST, fails_later, &overrides, verdict, "");
    }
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
            assert_eq!(summary.unwrap().verdict().kind().name(), verdict, "{fault}");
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

#[test]
#[ignore = "needs ptrace"]
fn a_crash_does_not_hide_a_workload_that_had_hung() {
    let triggered =
        "faults=[{ crash: it, when: { reached: printed, times: 1, after: 500ms }, lasting: 1s }]";
    for faults in [&[][..], &[triggered], &["faults=[{ kill: n0, at: 1s, until: 2s }]"]] {
        for (rest, verdict, text) in [
            ("true", "passed", ""),
            ("sleep 1000", "passed", ""),
            ("sleep 5; while true; do echo 2; sleep 1; done", "passed", ""),
            (POLL, "inconclusive", "even if it is not interrupted"),
            (
                "while true; do touch lock; sleep 1; done",
                "inconclusive",
                "even if it is not interrupted",
            ),
            ("sleep 2; exit 1", "inconclusive", "the workload on n0 failed"),
        ] {
            expect(CRASH_TEST, &format!("echo 1; {rest}"), faults, verdict, text);
        }
    }
    let done = &["config.done=1"];
    expect(CRASH_TEST, &format!("echo 1; {POLL}"), done, "inconclusive", "after its `done` line");
    expect(CRASH_TEST, "echo 1; while sleep 1; do echo 2; done", done, "passed", "");
    let at_once = "faults=[{ crash: it, when: { reached: printed, times: 1 }, lasting: 1s }]";
    expect(
        CRASH_TEST,
        &format!("echo 1; {POLL}"),
        &[done[0], at_once],
        "inconclusive",
        "`done` line",
    );
}

#[test]
#[ignore = "needs ptrace"]
fn a_control_run_that_cannot_be_simulated_excuses_nothing() {
    let script = "echo 1; sleep 2; head -c 2G /dev/zero >&2";
    expect(CRASH_TEST, script, &[], "inconclusive", "from 1000.000ms on, at 2");
}

#[test]
#[ignore = "needs ptrace"]
fn a_workload_must_reach_its_done_line_even_if_every_crash_comes_earlier() {
    let (work, done) = ("for n in 1 2 3 4; do echo $n; sleep 0.6; done", &["config.done=finished"]);
    expect(CRASH_TEST, &format!("{work}; echo finished; sleep 1000"), done, "passed", "");
    expect(CRASH_TEST, &format!("{work}; {POLL}"), done, "inconclusive", "matches `done`");
    expect(CRASH_TEST, work, done, "inconclusive", "it may only exit after");
    expect(CRASH_TEST, "echo 1", done, "failed", "assertions");
    expect(CRASH_TEST, "echo 1; printf finished", done, "passed", "");
}

#[test]
#[ignore = "needs ptrace"]
fn a_restart_does_not_hide_a_command_that_had_hung() {
    let crash = &["faults=[{ crash: n0, at: 20s, until: 21s }]"][..];
    let action = &[
        "config.actions={ bounce: { restart: 100ms } }",
        "script=[{ at: 20s, through: n0, do: bounce }]",
    ];
    for interruption in [crash, action] {
        for (key, rest) in [
            ("config.done=right", "echo right; sleep 1000"),
            ("config.progress=right", "while true; do echo right; sleep 1; done"),
            ("config.strace=false", "echo right; exec sleep infinity"),
        ] {
            let overrides = [interruption, &[key, "run.for=25s"]].concat();
            for (first, verdict) in [("sleep 30", "passed"), (POLL, "inconclusive")] {
                // The installation ends the program during its first sleep.
                let script =
                    format!("sleep 1; [ -e again ] || {{ touch again; sync; {first}; }}; {rest}");
                let text = if verdict == "passed" { "" } else { "even if it is not interrupted" };
                expect(PROGRAM, &script, &overrides, verdict, text);
            }
        }
    }
}

#[test]
#[ignore = "needs ptrace"]
fn every_interrupted_start_is_examined() {
    let overrides = [
        "faults=[{ crash: n0, at: 10s, until: 11s }, { crash: n0, at: 19s, until: 20s }]",
        "config.done=finished",
        "run.for=25s",
    ];
    for (first, second, verdict) in [
        ("sleep 12", "sleep 12", "passed"),
        ("sleep 12", POLL, "inconclusive"),
        (POLL, "sleep 12", "inconclusive"),
    ] {
        let script = format!(
            "echo x >>n; sync; case $(wc -l <n) in 1) {first};; 2) {second};; esac; echo finished"
        );
        let text = if verdict == "passed" { "" } else { "even if it is not interrupted" };
        expect(PROGRAM, &script, &overrides, verdict, text);
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_second_crash_hides_neither_a_hung_check_nor_a_hung_recovery() {
    let crashes = [
        "faults=[{ crash: n0, at: 1s, until: 2s }, { crash: n0, at: 9s, until: 10s }]",
        "run.for=20s",
    ];
    for (wait, verdict) in [("sleep 12", "passed"), (POLL, "inconclusive")] {
        let once = format!("[ -e again ] || {{ touch again; sync; {wait}; }}");
        let check = format!("config.check={}", serde_json::json!(format!("sh -c '{once}'")));
        expect(CRASH_TEST, "echo 1", &[crashes[0], crashes[1], &check], verdict, "");
        let server = format!("sh -c '[ ! -e used ] || {once}; echo up; exec sleep infinity'");
        let server = format!("config.command={}", serde_json::json!(server));
        let overrides = [crashes[0], crashes[1], &server, "config.ready=up"];
        expect(CRASH_TEST, "touch used; sync; echo 1", &overrides, verdict, "");
    }
}

#[test]
#[ignore = "needs ptrace"]
fn an_early_crash_hides_neither_a_hang_nor_an_incomplete_line() {
    let overrides = ["faults=[{ crash: n0, at: 1s, until: 1500ms }]", "config.done=finished"];
    for (first, forbid, verdict) in [
        (POLL, "wrong", "inconclusive"),
        ("printf wrong; sleep 2; echo", "wrong", "failed"),
        ("printf wrong; sleep 2; echo ' answers: 0'", "^wrong$", "inconclusive"),
    ] {
        let script =
            format!("[ -e again ] || {{ touch again; sync; {first}; }}; sleep 5; echo finished");
        let forbid = format!("config.forbid=[{forbid}]");
        expect(PROGRAM, &script, &[overrides[0], overrides[1], &forbid], verdict, "");
    }
}

#[test]
#[ignore = "needs ptrace and perl"]
fn a_control_run_keeps_the_fault_that_caused_a_hang() {
    let server =
        r#"bind S, pack_sockaddr_in(80, INADDR_ANY); send S, "b", 0, recv(S, $_, 9, 0) while 1"#;
    let client = r#"connect S, pack_sockaddr_in(80, inet_aton("10.0.0.1")); $| = 1;
        while (1) { sleep 1; send S, "a", 0; vec($ready, fileno S, 1) = 1;
        select $ready, undef, undef, TIMEOUT and recv S, $_, 9, 0; print "round\n" }"#;
    let overrides = [
        "nodes=[n0, { name: n1, config: { progress: round } }]",
        TWO_NODES[1],
        "run.for=10s",
        "faults=[{ partition: n0 | n1, at: 1500ms, until: 2500ms }, { crash: n1, at: 8s, until: 9s }]",
    ];
    let perl =
        |code: &str| format!("exec perl -MSocket -e 'socket S, AF_INET, SOCK_DGRAM, 0; {code}'");
    for (timeout, verdict) in [("20", "passed"), ("undef", "inconclusive")] {
        let client = perl(&client.replace("TIMEOUT", timeout));
        let script = format!("[ $NODE = n1 ] || {}; {client}", perl(server));
        expect(PROGRAM, &script, &overrides, verdict, "");
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_crash_does_not_hide_a_hang_after_the_done_line() {
    let overrides = ["config.done=finished", "faults=[{ crash: n0, at: 1s, until: 1500ms }]"];
    for (first, verdict) in [("sleep 1000", "passed"), (POLL, "inconclusive")] {
        let script = format!("echo finished; [ -e again ] || {{ touch again; sync; {first}; }}");
        expect(PROGRAM, &script, &overrides, verdict, "");
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_crash_does_not_hide_a_later_assertion() {
    let sdk = ["config.forbid=[]", "config.antithesis=true", CRASH, "run.for=6s"];
    let rounds = format!("while sleep 1; do {ASSERT}; done");
    for (condition, verdict) in [("true}}", "passed"), ("false}}", "inconclusive")] {
        let script =
            script(&ASSERT.replace("true}}", condition), &rounds).replace("echo round", ASSERT);
        // The installation ends during the first sleep.
        expect(PROGRAM, &format!("sleep 1; {script}"), &sdk, verdict, "");
    }
}

#[test]
#[ignore = "needs ptrace and perl"]
fn a_server_that_nothing_tests_must_show_progress_itself() {
    let listen = "perl -MIO::Socket -e '$s = IO::Socket::INET->new(Listen => 9); sleep' &";
    for (first, verdict) in [("sleep 3", "passed"), (POLL, "inconclusive")] {
        let script =
            format!("{listen} sleep 1; mkdir started && {first}; while sleep 1; do {ASSERT}; done");
        expect(PROGRAM, &script, &["config.antithesis=true", KILL, "run.for=6s"], verdict, "");
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_control_run_makes_up_for_a_pause() {
    let faults =
        "faults=[{ pause: n0, at: 500ms, until: 5s }, { crash: n0, at: 5500ms, until: 5600ms }]";
    for (report, verdict) in [("echo right", "passed"), ("echo wrong", "inconclusive")] {
        expect(PROGRAM, &script(report, ROUNDS), &[ENDLESS, &[faults]].concat(), verdict, "");
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_hang_after_further_progress_is_not_hidden() {
    for start in ["0", "8"] {
        for (report, verdict, text) in
            [("true", "passed", ""), (POLL, "inconclusive", "may have hung")]
        {
            let script = script(report, ROUNDS).replace("sync;", &format!("sync; sleep {start};"));
            expect(PROGRAM, &script, &[ENDLESS, &[CRASH]].concat(), verdict, text);
        }
    }
}
