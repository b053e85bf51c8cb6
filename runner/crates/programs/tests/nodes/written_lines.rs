//! Tests that `forbid` applies to what a program writes, and to nothing else.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use crate::completion::{PROGRAM, expect};
use crate::control_runs::{ACTION, CRASH, KILL, RESTART};

const ROUNDS: &str = "while sleep 1; do echo round; done";

#[test]
#[ignore = "needs ptrace and perl"]
fn a_text_in_memory_only_counts_when_it_is_written() {
    for (stream, verdict) in [("$buffer", "passed"), ("STDERR", "failed")] {
        let script = format!(
            "exec perl -e 'open $buffer, q(>file); print {stream} q(wr), qq(ong\\n); warn qq(round\\n) while sleep 1'"
        );
        for fault in [&[][..], &[CRASH]] {
            let settings = [fault, &["config.progress=round", "run.for=4s"]].concat();
            expect(PROGRAM, &script, &settings, verdict, "");
        }
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_program_gets_no_signal_after_its_run() {
    let script = format!("trap 'echo wrong' INT TERM; {ROUNDS}");
    expect(PROGRAM, &script, &["config.progress=round"], "passed", "");
}

#[test]
#[ignore = "needs ptrace"]
fn a_line_that_is_cut_off_is_not_a_pass() {
    // YAML reads these word boundaries as backspaces.
    let settings = [r#"config.forbid=["\bwrong\b"]"#, "config.progress=round", "run.for=4s"];
    for fault in [&[][..], &[CRASH], &[KILL], &[ACTION, RESTART]] {
        for (word, verdict, text) in
            [("right", "passed", ""), ("wrong", "inconclusive", "before it had completed the line")]
        {
            let script =
                format!("mkdir started 2>/dev/null && sync && printf {word} >&2; {ROUNDS}");
            expect(PROGRAM, &script, &[fault, &settings].concat(), verdict, text);
        }
    }
}
