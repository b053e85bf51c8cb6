//! Tests that a line does not stay in the buffer of a runtime, and that a program still finds no terminal.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use serde_json::json;
use sim_scenario::ScenarioSource;

use crate::sweep_source;

/// Asserts the verdict for a shell script that must log a line with `done`, and none with "wrong".
#[track_caller]
fn expect(script: &str, done: &str, verdict: &str) {
    let config = json!({
        "command": r#"sh -c 'eval "$RUN"'"#,
        "env": { "RUN": script },
        "image": [env!("CARGO_TARGET_TMPDIR")],
        "done": done,
        "forbid": ["wrong"],
    });
    let text = format!(
        "protocol: linux\nnodes: [n0]\nconfig: {config}\nrun: {{ for: 3s, seeds: 0..2 }}\n\
         expect: {{ always: [assertions, stays_up] }}"
    );
    let summary = sweep_source(&ScenarioSource::new("test.yaml", text));
    let found = summary.unwrap_or_else(|errors| panic!("{errors}")).verdict();
    assert_eq!(found.kind().name(), verdict, "{script}: {found:?}");
}

/// Checks a command that prints its argument, and then sleeps for longer than a `done` line may take.
#[track_caller]
fn expect_every_line(command: &str) {
    for pipe in ["", "| cat", ">pipe & cat pipe"] {
        expect(&format!("mkfifo pipe; {command} right {pipe}"), "right", "passed");
        expect(&format!("mkfifo pipe; echo up; {command} wrong {pipe}"), "up", "failed");
    }
}

/// Checks each way in which the C program can print.
#[track_caller]
fn expect_every_stream(program: &str) {
    expect_every_line(&format!("{program} stdout"));
    expect_every_line(&format!("{program} copy"));
    expect(&format!("{program} pipe right"), "right", "failed");
}

fn compile(compiler: &str, option: &str) -> String {
    crate::compilers::compile(&format!("{compiler} {option}"), "buffering.c")
}

#[test]
#[ignore = "needs ptrace and cc"]
fn glibc_flushes_each_line() {
    expect_every_stream(&compile("cc", "-O2"));
    expect_every_stream(&compile("cc", "-static"));
}

#[test]
#[ignore = "needs ptrace and cc"]
fn only_a_pipeline_that_ends_in_the_log_is_flushed() {
    let program = compile("cc", "-O1");
    for (rest, verdict) in [
        ("| tee log | grep -v one | sed s/two/2/ | cat", "passed"),
        ("| while read line; do echo $line; done", "passed"),
        ("| cat >file & sleep 2; cat file", "failed"),
        ("| head -n 3", "failed"),
        ("| grep -m 1 right", "failed"),
        ("| sed 3q", "failed"),
    ] {
        expect(&format!("{program} stdout right {rest}; sleep 1000d"), "right", verdict);
    }
}

#[test]
#[ignore = "needs ptrace and perl"]
fn perl_flushes_each_line() {
    for set_up in ["", "binmode STDOUT, q(:perlio);", "open my $copy, q(>&STDOUT); select $copy;"] {
        expect_every_line(&format!(
            r#"perl -e '{set_up} -t STDOUT and die; print "$ARGV[0]\n"; sleep 1000'"#
        ));
    }
}

#[test]
#[ignore = "needs ptrace and /usr/bin/python3"]
fn python_flushes_each_line() {
    for python in ["/usr/bin/python3", "env -i /usr/bin/python3 -I"] {
        expect_every_line(&format!(
            "{python} -c 'import sys, time; print(sys.argv[1]); time.sleep(1000)'"
        ));
    }
}

#[test]
#[ignore = "needs ptrace and /usr/bin/python3"]
fn python_flushes_each_line_of_an_output_that_it_opens_itself() {
    for file in ["1", "os.dup(1)", "\"/dev/stdout\""] {
        expect_every_line(&format!(
            "/usr/bin/python3 -c 'import os, sys, time; out = open({file}, \"w\"); \
             assert not sys.stdout.isatty(); print(sys.argv[1], file=out); time.sleep(1000)'"
        ));
    }
}

#[test]
#[ignore = "needs ptrace, musl-gcc and ruby"]
fn musl_and_ruby_flush_each_line() {
    expect_every_stream(&compile("musl-gcc", "-O2"));
    expect_every_stream(&compile("musl-gcc", "-static"));
    expect_every_line("ruby --disable-gems -e 'abort if $stdout.tty?; puts ARGV[0]; sleep 1000'");
}

#[test]
#[ignore = "needs ptrace and /usr/bin/python3"]
fn python_keeps_the_buffer_of_a_file_and_of_an_incomplete_line() {
    let python = |code: &str| format!("/usr/bin/python3 -c 'import os; {code}'");
    let unflushed = python("print(\"lost\"); os._exit(0)");
    expect(&format!("{unflushed} >file; [ -s file ] && echo wrong; echo right"), "right", "passed");
    let line = python("print(\"wr\", end=\"\"); os.system(\"echo ong\"); print(\"ite\")");
    expect(&line, "^write$", "passed");
}
