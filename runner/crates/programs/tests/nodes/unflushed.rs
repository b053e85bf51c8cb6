//! Tests that a run does not pass if a forbidden line is still in a buffer when its process or the run ends.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use std::sync::LazyLock;

use serde_json::json;
use sim_runner_lib::scenario::ScenarioSource;

use crate::compilers::compile;
use crate::sweep_source;

const WRITTEN: &str = "wrote a failure when it was interrupted";
const IN_MEMORY: &str = "may not have flushed a failure";
const AT_KILL: &str = "when a fault or a signal ended it";
const AT_EXIT: &str = "when it exited";

/// Makes a Python program log its progress forever.
const ROUNDS: &str = "while True: os.write(2, b'round\\n'); time.sleep(1)";

/// Each of these ends the first start of the program.
const CRASH: &[&str] = &["run.seeds=1", "faults=[{ crash: n0, at: 1500ms, until: 2s }]"];
const KILL: &[&str] = &["run.seeds=1", "faults=[{ kill: n0, at: 1500ms, until: 2s }]"];
const RESTART: &[&str] = &[
    "run.seeds=1",
    "config.actions={ again: { restart: 500ms } }",
    "script=[{ at: 1500ms, through: n0, do: again }]",
];

static PROGRAM: LazyLock<String> = LazyLock::new(|| compile("cc -static -s", "unflushed.c"));

/// Returns a script that runs `command` on its first start only, so that nothing of it is left after the run.
fn once(command: &str) -> String {
    format!("if mkdir started; then sync; {command}\nfi; while sleep 1; do echo round; done")
}

/// Sweeps an endless shell script. `$1` is `code`. Returns the verdict and its description.
fn sweep(script: &str, code: &str) -> (&'static str, String) {
    sweep_with(script, code, &[])
}

fn sweep_with(script: &str, code: &str, overrides: &[&str]) -> (&'static str, String) {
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
    let overrides = Vec::from_iter(overrides.iter().map(|it| it.to_string()));
    let source = ScenarioSource::new("test.yaml", text).with_overrides(&overrides);
    let summary = sweep_source(&source.expect("the keys exist"));
    let found = summary.unwrap_or_else(|errors| panic!("{errors}")).conclusion();
    (found.kind().name(), format!("{found:?}"))
}

/// Asserts that a program passes if `WORD` is harmless, and is inconclusive because of `reason` if it is forbidden.
#[track_caller]
fn expect(script: &str, code: &str, reason: &str) {
    expect_with(script, code, &[], reason);
}

#[track_caller]
fn expect_with(script: &str, code: &str, overrides: &[&str], reason: &str) {
    let with =
        |word| sweep_with(&script.replace("WORD", word), &code.replace("WORD", word), overrides);
    let (verdict, text) = with("right");
    assert_eq!(verdict, "passed", "{script} {code}: {text}");
    let (verdict, text) = with("wrong");
    assert_eq!(verdict, "inconclusive", "{script} {code}: {text}");
    assert!(text.contains(reason), "{script} {code}: {text}");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_compiled_program_does_not_keep_a_line() {
    let program = &*PROGRAM;
    for (mode, reason) in
        [("kills", IN_MEMORY), ("raises", IN_MEMORY), ("abandons", IN_MEMORY), ("exits", WRITTEN)]
    {
        expect(&format!("{program} {mode} WORD"), "", reason);
    }
    expect(&format!("{program} kills WORD & wait"), "", IN_MEMORY);
    expect(&format!("{program} kills WORD ''"), "", IN_MEMORY);
    expect(&format!("SIZE=333 {program} abandons WORD"), "", IN_MEMORY);
    expect(&format!("OWN_BUFFER=1 {program} abandons WORD"), "", IN_MEMORY);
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

#[test]
#[ignore = "needs ptrace, cc and /usr/bin/python3"]
fn a_fault_does_not_hide_a_line() {
    let code = format!("import os, sys, time\nsys.stdout.buffer.write(b'WORD\\n')\n{ROUNDS}");
    for fault in [CRASH, KILL, RESTART] {
        expect_with(&once("/usr/bin/python3 $1"), &code, fault, AT_KILL);
        expect_with(&once(&format!("{} kills WORD", *PROGRAM)), "", fault, AT_KILL);
    }
    expect_with(&once("(echo WORD; sleep 2) | sort >/dev/null"), "", CRASH, "a failure");
    expect_with(&once("text=$(echo WORD; sleep 2)"), "", CRASH, "had not passed it on");
    expect_with(&once("echo WORD | sleep 2"), "", CRASH, "from a pipe");
}

#[test]
#[ignore = "needs ptrace and /usr/bin/python3"]
fn a_process_does_not_hide_a_line_by_ending() {
    for (end, reason) in [
        ("os._exit(0)", AT_EXIT),
        ("os.execv('/bin/true', ['true'])", "when it executed another program"),
        ("os.kill(os.getpid(), 9)", AT_KILL),
    ] {
        for statement in ["sys.stdout.buffer.write(b'WORD\\n')", "print('WORD', end='')"] {
            let code = format!("import os, sys\nunused = b'wrong\\n'\n{statement}\n{end}");
            expect_with(&once("/usr/bin/python3 $1"), &code, &["run.seeds=1"], reason);
        }
    }
}

#[test]
#[ignore = "needs ptrace and /usr/bin/python3"]
fn a_line_that_went_elsewhere_is_not_output() {
    for (command, statement) in [
        ("", "with open('data', 'w') as file: file.write(line)"),
        ("", "kept = subprocess.check_output(['echo', line.strip()])"),
        ("", "a, b = socket.socketpair(); a.send(line.encode()); kept = b.recv(4096)"),
        (
            "",
            "with open('data', 'w') as file: file.write(line); os.fork() or os._exit(0); os.wait()",
        ),
        ("| grep -v wrong", "print(line, end='')"),
    ] {
        let code = format!(
            "import os, socket, subprocess, time\nline = f'wrong {{os.getpid()}}\\n'\n{statement}\n{ROUNDS}"
        );
        let (verdict, text) = sweep_with(&format!("/usr/bin/python3 $1 {command}"), &code, CRASH);
        assert_eq!(verdict, "passed", "{statement}: {text}");
    }
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_server_with_clients_does_not_hide_a_line() {
    let overrides = [
        concat!("config.client=", env!("CARGO_MANIFEST_DIR"), "/tests/nodes/agreeing_client.sh"),
        "config.env={ COMPLAINS: 1 }",
        "config.progress=~",
        "config.operations=[ping]",
        "clients={ count: 1, think: 300ms, timeout: 1s, mix: { ping: 1 } }",
    ];
    // The installation ends during the sleep.
    let script = |mode| format!("sleep 1; {}", once(&format!("{} {mode} WORD", *PROGRAM)));
    expect_with(&script("exits"), "", &[&overrides, CRASH].concat(), AT_KILL);
    expect_with(&script("abandons"), "", &overrides, IN_MEMORY);
    // A plain array only raises the suspicion that leads to a control run.
    let own_buffer = format!("export OWN_BUFFER=1; {}", script("exits"));
    for fault in [CRASH, KILL] {
        expect_with(&own_buffer, "", &[&overrides, fault].concat(), "in a control run");
    }
    // The child ends the experiment before its parent can flush. A plain array is only found by a complete search.
    let script = format!("{0} unsupported right & OWN_BUFFER=1 exec {0} exits WORD", *PROGRAM);
    expect_with(&script, "", &overrides, IN_MEMORY);
}

#[test]
#[ignore = "needs ptrace and cc"]
fn the_installation_does_not_hide_a_line() {
    let script = format!("echo up; mkdir started && exec {} kills WORD; exec sleep 9d", *PROGRAM);
    expect_with(&script, "", &["config.progress=~"], "during the installation");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_fault_does_not_hide_a_false_assertion() {
    let script = once(&format!(
        r#"read -r record <$1; {} kills "$record" >>$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"#,
        *PROGRAM
    ));
    for (condition, expected) in [(true, "passed"), (false, "inconclusive")] {
        let assertion = json!({ "assert_type": "always", "message": "m", "must_hit": true, "hit": true, "condition": condition });
        let record = json!({ "antithesis_assert": assertion }).to_string();
        let script = format!("sed s/false/true/ $1 >>$ANTITHESIS_OUTPUT_DIR/sdk.jsonl; {script}");
        let overrides = [CRASH, &["config.antithesis=true", "config.forbid=[]"]].concat();
        let (verdict, text) = sweep_with(&script, &record, &overrides);
        assert_eq!((verdict, text.contains(AT_KILL)), (expected, !condition), "{text}");
    }
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_huge_mapping_does_not_hide_a_line() {
    let script = format!("HUGE=1 {} kills WORD", *PROGRAM);
    let release = std::fs::read_to_string("/proc/sys/kernel/osrelease").unwrap();
    let version: Vec<u32> = release.split('.').take(2).map(|it| it.parse().unwrap()).collect();
    if version >= vec![6, 7] {
        expect(&script, "", IN_MEMORY);
    } else {
        assert_eq!(sweep(&script.replace("WORD", "wrong"), "").0, "inconclusive");
    }
}

#[test]
#[ignore = "needs ptrace and /usr/bin/python3"]
fn a_test_does_not_keep_a_failure_until_it_ends() {
    let code = format!(
        "import atexit, os, sys, time\natexit.register(lambda: print('WORD', 1, file=sys.stderr))\n{ROUNDS}"
    );
    expect_with("/usr/bin/python3 $1", &code, &["run.seeds=1"], WRITTEN);
    expect_with(&once("/usr/bin/python3 $1"), &code, CRASH, "in a control run");
}

#[test]
#[ignore = "needs ptrace and /usr/bin/python3"]
fn a_line_that_is_logged_as_it_was_read_is_output() {
    let code = format!(
        "import os, sys, time\nsys.stdout.buffer.write(open('data', 'rb').read())\n{ROUNDS}"
    );
    expect_with(&once("echo WORD >data; /usr/bin/python3 $1"), &code, CRASH, AT_KILL);
}

#[test]
#[ignore = "needs ptrace, perl and /usr/bin/python3"]
fn the_texts_of_an_interpreter_are_not_output() {
    let overrides = [CRASH, &["config.forbid=['(?i)error|fail|exception']"]].concat();
    let code = format!("import os, time, urllib.error\n{ROUNDS}");
    for script in ["/usr/bin/python3 $1", "perl -MPOSIX -le 'print q(round) while sleep 1'"] {
        let (verdict, text) = sweep_with(script, &code, &overrides);
        assert_eq!(verdict, "passed", "{text}");
    }
}

#[test]
#[ignore = "needs ptrace and /usr/bin/python3"]
fn binary_data_does_not_hide_a_line() {
    let code = format!(
        "import os, sys, time\nsys.stdout.buffer.write(b'key \\0\\1\\nWORD \\0\\n')\n{ROUNDS}"
    );
    expect_with(&once("/usr/bin/python3 $1"), &code, CRASH, AT_KILL);
}

#[test]
#[ignore = "needs ptrace"]
fn a_line_that_is_cut_off_is_not_a_pass() {
    // YAML reads these word boundaries as backspaces.
    let pattern = r#"config.forbid=["\bwrong\b"]"#;
    for fault in [&[], CRASH, KILL, RESTART] {
        expect_with(
            &once("printf WORD >&2"),
            "",
            &[fault, &[pattern]].concat(),
            "before it had completed the line",
        );
    }
}

#[test]
#[ignore = "needs ptrace and /usr/bin/python3"]
fn a_buffer_of_python_may_have_any_size_and_contents() {
    for (size, zeros) in [(777, 0), (1 << 25, 0), (4_096, 100)] {
        let code = format!(
            "import os, time\nlog = open(1, 'wb', {size})\nlog.write(bytes({zeros}) + b'\\nWORD\\n')\n{ROUNDS}"
        );
        expect_with(&once("/usr/bin/python3 $1"), &code, CRASH, AT_KILL);
    }
}
