//! Tests that a run does not pass if a forbidden line is still in a buffer when it ends.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use std::process::Command;

use serde_json::json;
use sim_runner_lib::scenario::ScenarioSource;

use crate::sweep_source;

const WRITTEN: &str = "wrote a failure when it was interrupted";
const IN_MEMORY: &str = "may not have flushed a failure";

/// Makes a Python program log its progress forever.
const ROUNDS: &str = "while True: os.write(2, b'round\\n'); time.sleep(1)";

/// Sweeps an endless shell script. `$1` is `code`. Returns the verdict and its description.
fn sweep(script: &str, code: &str) -> (&'static str, String) {
    let config = json!({
        "command": "sh /etc/test.sh /etc/code",
        "files": { "/etc/test.sh": script, "/etc/code": code },
        "image": [env!("CARGO_TARGET_TMPDIR")],
        "progress": "round",
        "forbid": ["^wrong", "Traceback"],
    });
    let text = format!(
        "protocol: linux\nnodes: [n0]\nconfig: {config}\nrun: {{ for: 3s, seeds: 0..3 }}\n\
         expect: {{ always: [assertions, stays_up] }}"
    );
    let summary = sweep_source(&ScenarioSource::new("test.yaml", text));
    let found = summary.unwrap_or_else(|errors| panic!("{errors}")).conclusion();
    (found.kind().name(), format!("{found:?}"))
}

/// Asserts that a program passes if `WORD` is harmless, and is inconclusive because of `reason` if it is forbidden.
#[track_caller]
fn expect(script: &str, code: &str, reason: &str) {
    let with = |word| sweep(&script.replace("WORD", word), &code.replace("WORD", word));
    let (verdict, text) = with("right");
    assert_eq!(verdict, "passed", "{script} {code}: {text}");
    let (verdict, text) = with("wrong");
    assert_eq!(verdict, "inconclusive", "{script} {code}: {text}");
    assert!(text.contains(reason), "{script} {code}: {text}");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_compiled_program_does_not_keep_a_line() {
    let source = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/nodes/unflushed.c");
    let program = concat!(env!("CARGO_TARGET_TMPDIR"), "/unflushed");
    let status = Command::new("cc").args([source, "-static", "-s", "-o", program]).status();
    assert!(status.expect("the compiler is installed").success());
    for (mode, reason) in
        [("kills", IN_MEMORY), ("raises", IN_MEMORY), ("abandons", IN_MEMORY), ("exits", WRITTEN)]
    {
        expect(&format!("{program} {mode} WORD"), "", reason);
    }
    expect(&format!("{program} kills WORD & wait"), "", IN_MEMORY);
    expect(&format!("{program} kills WORD ''"), "", IN_MEMORY);
    expect(&format!("SIZE=3000 {program} abandons WORD"), "", IN_MEMORY);
    // Arguments and variables are not output.
    assert_eq!(sweep(&format!("wrong=1 {program} kills right . wrong"), "").0, "passed");
}

#[test]
#[ignore = "needs ptrace and /usr/bin/python3"]
fn python_does_not_keep_a_line() {
    let thread = "threading.Thread(target=time.sleep, args=[999]).start()";
    let child = "[sys.executable, '-c', 'import time; print(\"WORD\"); time.sleep(999)']";
    for statement in [
        "sys.stdout.buffer.write(b'WORD\\n')",
        "sys.stderr.buffer.write(b'WORD\\n')",
        "print('WORD'[:2], 'WORD'[2:], sep='', end='')",
        &format!("sys.stdout.buffer.write(b'WORD\\n'); {thread}"),
        &format!("child = subprocess.Popen({child}, stdout=subprocess.PIPE)"),
    ] {
        // The constant must not be mistaken for output.
        let code = format!(
            "import os, subprocess, sys, threading, time\nunused = b'wrong\\n'\n{statement}\n{ROUNDS}"
        );
        expect("/usr/bin/python3 $1", &code, WRITTEN);
    }
}

#[test]
#[ignore = "needs ptrace and /usr/bin/python3"]
fn the_source_of_a_script_is_not_its_output() {
    let code = format!("import os, time\nif not time.time(): print(\"wrong count\", 1)\n{ROUNDS}");
    for script in ["/usr/bin/python3 $1", "/usr/bin/python3 $1 & wait"] {
        assert_eq!(sweep(script, &code).0, "passed");
    }
}

#[test]
#[ignore = "needs ptrace and /usr/bin/python3"]
fn python_does_not_keep_a_line_if_it_ignores_the_signal() {
    for statement in ["print('WORD'[:2], 'WORD'[2:], 'é', sep='')", "sys.stdout.write('WORD')"] {
        let code = format!("import os, sys, time\n{statement}\n{ROUNDS}");
        expect("/usr/bin/python3 $1 >log & wait", &code, IN_MEMORY);
    }
}

#[test]
#[ignore = "needs ptrace and /usr/bin/python3"]
fn a_pipeline_does_not_keep_a_line() {
    let code = format!("import os, time\nprint('WORD')\n{ROUNDS}");
    for rest in ["| sort", "| (sleep 1; cat)", ">log; cat log"] {
        expect(&format!("/usr/bin/python3 $1 {rest}"), &code, WRITTEN);
    }
    // The interruption itself makes Python write "Traceback", which `tee` passes on.
    assert_eq!(sweep("/usr/bin/python3 $1 2>&1 | tee log", &code).0, "passed");
    let filtered = "(echo WORD; while sleep 1; do echo round >&2; done) | sort";
    expect(filtered, "", WRITTEN);
}

#[test]
#[ignore = "needs ptrace and perl"]
fn the_constants_of_a_script_are_not_its_output() {
    let code = r#"@ARGV and print "wrong\n"; print "WORD"; print STDERR "round\n" while sleep 1"#;
    expect("perl $1", code, IN_MEMORY);
}
