//! Tests how a program without clients, and its children, must end.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use crate::completion::{CRASH_TEST, LATE_CRASH, POLL, PROGRAM, expect, source};
use crate::sweep_source;

#[test]
#[ignore = "needs ptrace"]
fn a_failed_shutdown_prevents_a_pass() {
    let restart = [
        "config.done=finished",
        "config.progress=round",
        "config.actions={ bounce: { restart: 100ms } }",
        "script=[{ at: 1s, through: n0, do: bounce }]",
        "run.for=9s",
    ];
    let pause = "faults=[{ pause: n0, at: 1100ms, until: 5s }]";
    for (handler, setting, verdict, text) in [
        ("exit 0", "faults=[]", "passed", ""),
        ("exit 143", "faults=[]", "passed", ""),
        ("exit 1", "faults=[]", "inconclusive", "exited with code 1 when an action"),
        ("kill -SEGV $$", "expect.always=[assertions]", "inconclusive", "SIGSEGV"),
        (POLL, "faults=[]", "inconclusive", "had not shut down"),
        ("sleep 3; exit 0", "faults=[]", "inconclusive", "raise the action's `grace`"),
        ("sleep 3; exit 0", "config.actions.bounce.grace=4s", "passed", ""),
        ("sleep 9 & exit 0", "config.actions.bounce.grace=500ms", "passed", ""),
        ("sleep 1; exit 0", pause, "passed", ""),
        (POLL, pause, "inconclusive", "had not shut down"),
    ] {
        let script = format!(
            "trap '{handler}' TERM; echo finished; while true; do sleep 0.3; echo round; done"
        );
        expect(PROGRAM, &script, &[&restart[..], &[setting]].concat(), verdict, text);
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_wrapper_does_not_hide_the_shutdown_of_its_program() {
    let restart = [
        "config.done=finished",
        "config.progress=round",
        "config.actions={ bounce: { restart: 100ms } }",
        "script=[{ at: 1s, through: n0, do: bounce }]",
        "run.for=5s",
    ];
    for wrapper in [
        "program; true",
        "program | cat",
        "sleep 1000 | program | cat",
        "program & trap 'kill $!; exit 0' TERM; wait",
    ] {
        for (handler, verdict, text) in [
            // A second signal would end this shutdown early, and with an error.
            ("trap exit\\ 1 TERM; sleep 0.5; exit 0", "passed", ""),
            ("exit 1", "inconclusive", "exited with code 1"),
            (POLL, "inconclusive", "had not shut down"),
            ("sleep 0.5; echo wrong; exit 0", "failed", "assertions"),
        ] {
            let script = format!(
                "program() (trap '{handler}' TERM; echo finished; while true; do sleep 0.3; echo round; done); {wrapper}"
            );
            expect(PROGRAM, &script, &restart, verdict, text);
        }
    }
}

#[test]
#[ignore = "needs ptrace"]
fn the_children_of_a_program_must_succeed_soon_after_its_exit() {
    for (children, verdict, text) in [
        ("sleep 0.1 &", "passed", ""),
        ("sleep 5 & wait;", "passed", ""),
        ("(sleep 0.1; sh -c false; true) &", "passed", ""),
        ("sleep 5 & kill $!;", "passed", ""),
        ("(sleep 0.1; false) &", "inconclusive", "failed: it exited with code 1"),
        ("(sleep 0.1; false) & sleep 0.5 &", "inconclusive", "before its children"),
        ("sleep 5 &", "inconclusive", "sleep was still running"),
        ("(sleep 0.1; echo wrong) &", "failed", "assertions"),
    ] {
        let (forbid, done) = ("config.forbid=[wrong]", "config.done=finished");
        let check = format!("config.check=sh -c '{children} true'");
        expect(CRASH_TEST, "echo 1", &[forbid, &check], verdict, text);
        expect(
            CRASH_TEST,
            &format!("echo 1; {children} true"),
            &[forbid, LATE_CRASH],
            verdict,
            text,
        );
        expect(PROGRAM, &format!("{children} echo finished"), &[done], verdict, text);
    }
    let late = "(sleep 1.5; echo finished) &";
    expect(PROGRAM, late, &["config.done=finished"], "inconclusive", "was still running");
}

#[test]
#[ignore = "needs ptrace and perl"]
fn a_declined_call_is_not_blamed_for_obeying_the_signal() {
    let restart = [
        "config.progress=round",
        "config.actions={ bounce: { restart: 100ms } }",
        "script=[{ at: 1s, through: n0, do: bounce }]",
    ];
    for (code, expected) in [(143, "passed"), (1, "inconclusive")] {
        // The program first probes for an optional family of sockets.
        let script = format!(
            "exec perl -le 'socket S, 15, 1, 0; $SIG{{TERM}} = sub {{ exit {code} }}; print q(round) while sleep 1'"
        );
        let found = sweep_source(&source(PROGRAM, &script, &restart)).unwrap().verdict();
        assert_eq!(found.kind().name(), expected, "{found:?}");
        assert_eq!(format!("{:?}", found.reasons()).contains("AF_KEY"), code == 1, "{found:?}");
    }
}
