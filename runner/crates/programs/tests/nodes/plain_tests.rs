//! Tests `config.test`, which passes if it exits with 0 in time.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use crate::compilers::compile;
use crate::completion::{POLL, expect, source};
use crate::{sweep_source, violation};

const TEST: &str = r#"
protocol: linux
config:
  test: sh -c 'eval "$RUN"'
"#;

const ONE_SEED: &str = "run.seeds=0..1";

#[track_caller]
fn expect_pass(script: &str, settings: &[&str]) {
    expect(TEST, script, &[settings, &[ONE_SEED]].concat(), "passed", "");
}

#[track_caller]
fn expect_failure(script: &str, settings: &[&str], texts: &[&str]) {
    let summary = sweep_source(&source(TEST, script, &[settings, &[ONE_SEED]].concat()))
        .expect("the scenario is valid");
    let found = violation(&summary);
    assert!(texts.iter().all(|text| found.contains(text)), "{script}: {found}");
}

#[test]
#[ignore = "needs ptrace"]
fn a_test_passes_if_it_exits_with_zero() {
    expect_pass("true", &[]);
    expect_pass("echo panicked; sleep 9d &", &[]);
    expect_failure("echo 2 is not 3; false", &[], &["exited with code 1", "2 is not 3"]);
    expect_failure("sleep 30; kill -SEGV $$", &[], &["SIGSEGV"]);
    expect_failure("absent", &[], &["code 127"]);
}

#[test]
#[ignore = "needs ptrace"]
fn a_test_finds_its_project_in_its_working_directory() {
    let script = "grep -q sim-programs Cargo.toml && touch new";
    expect_pass(script, &["config.image=[Cargo.toml]"]);
    expect_pass(script, &["config.image=[Cargo.toml]", "config.setup=cp /app/Cargo.toml ."]);
    expect_pass(script, &[]);
}

#[test]
#[ignore = "needs ptrace"]
fn a_test_fails_if_it_does_not_exit_in_time() {
    expect_pass("sleep 59", &[]);
    expect_pass("sleep 61", &["config.test_timeout=62s"]);
    for script in ["sleep 61", POLL] {
        let texts = ["within 1min", "`config.test_timeout`", "begun"];
        expect_failure(&format!("echo begun; {script}"), &[], &texts);
    }
    expect_failure("sleep 2", &["config.test_timeout=1s"], &["within 1s"]);
    expect_failure(POLL, &["expect.evidence=optional"], &["`config.test_timeout`"]);
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_deadlocked_test_fails_with_its_stacks() {
    let test = format!("config.test={} cycle", compile("cc -pthread", "lock_cycles.c"));
    let texts = ["wait for each other", "mutex_lock"];
    expect_failure("", &[&test, "config.test_timeout=2s"], &texts);
}

#[test]
#[ignore = "needs ptrace"]
fn a_test_must_log_its_done_line_and_no_forbidden_one() {
    let lines = ["config.done=finished", "config.forbid=[wrong]"];
    expect_pass("echo finished", &lines);
    expect_failure("echo begun", &lines, &["no line that matches `done`"]);
    expect_failure("echo wrong; echo finished", &lines, &["forbidden line"]);
    expect_failure("echo finished; false", &lines, &["exited with code 1"]);
}

#[test]
#[ignore = "needs ptrace"]
fn after_a_fault_the_limit_counts_from_the_ending() {
    let pause = ["faults=[{ pause: n0, at: 100ms, until: 5s }]", "config.test_timeout=2s"];
    expect_pass("sleep 1; sleep 1", &pause);
    expect_failure(POLL, &pause, &["`config.test_timeout`"]);
}

#[test]
#[ignore = "needs ptrace"]
fn a_test_that_a_crash_has_killed_is_no_evidence() {
    let crash = "faults=[{ crash: n0, at: 1s, until: 2s }]";
    for more in ["config.tests={}", "config.tests={ eventually_a: 'true' }"] {
        expect(TEST, "sleep 3", &[ONE_SEED, crash, more], "inconclusive", "ran to its end");
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_test_runs_once_when_the_servers_are_ready() {
    let servers = [
        "nodes=[n0, n1]",
        "config.command=sh -c 'sleep 1; touch /tmp/up; echo up; sleep 9d'",
        "config.ready=up",
        "config.tests={ anytime_a: 'true', finally_b: test -d once }",
    ];
    expect_pass("test -e /tmp/up && sleep 20 && mkdir once", &servers);
}
