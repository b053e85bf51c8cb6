//! Tests that waiting for a declined call is inconclusive, and that such a call excuses nothing else.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use std::sync::LazyLock;

use sim_scenario::ScenarioSource;

use crate::compilers::compile;
use crate::sweep_source;

static PROGRAM: LazyLock<String> = LazyLock::new(|| compile("cc -pthread", "stalls.c"));

const NODE: &str = "protocol: maelstrom\nnodes: [n0]\nconfig: { program: 'PROGRAM', args: [MODE] }";
const SERVER: &str = "protocol: linux\nnodes: [n0]\n\
    config: { command: \"'PROGRAM' MODE serve\", ready: ready, client: 'PROGRAM' }";
const REMOTE_SERVER: &str = "protocol: linux\nnodes:\n\
    - { name: n0, config: { command: \"'PROGRAM' MODE serve\", ready: ready } }\n\
    - { name: n1, config: { client: 'PROGRAM' } }";

const LOAD: &str = "clients: { count: 1, rate: 5/s, timeout: 300ms, mix: { generate: 1 } }";
const CRASH: &str = "faults: [{ at: 2s, crash: n0, until: 2100ms }]";
const REPLY: &str = "expect: { eventually: { reply: 2s } }";
const STILL_WORKS: &str = "expect: { always: [still_works] }";

const EXCUSE: &str = "keeps declining: `socket` with AF_KEY (EAFNOSUPPORT) in /";

/// Returns the verdict of a scenario, or its errors.
fn verdict(lines: &[&str], mode: &str) -> String {
    let faults = if mode.contains("recovery") { CRASH } else { "" };
    let text = format!("{}\n{faults}\nrun: {{ for: 8s, seeds: 0..1 }}", lines.join("\n"));
    let text = text.replace("MODE", mode).replace("PROGRAM", &PROGRAM);
    match sweep_source(&ScenarioSource::new("test.yaml", text)) {
        Ok(summary) => crate::described_verdict(&summary),
        Err(errors) => errors.to_string(),
    }
}

#[track_caller]
fn assert_excused(lines: &[&str], mode: &str) {
    let verdict = verdict(lines, mode);
    assert!(
        verdict.starts_with("inconclusive") && verdict.contains(EXCUSE),
        "{lines:?} {mode}: {verdict}"
    );
}

#[track_caller]
fn assert_violated(lines: &[&str], mode: &str) {
    let verdict = verdict(lines, mode);
    assert!(verdict.starts_with("failed"), "{lines:?} {mode}: {verdict}");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_node_that_waits_for_a_declined_call_is_inconclusive() {
    for system in [NODE, SERVER, REMOTE_SERVER] {
        assert_excused(&[system, LOAD, REPLY], "polls");
        for mode in [
            "polls",
            "fails",
            "recovery-polls",
            "recovery-polls-slowly",
            "polls-rarely",
            "bursts",
            "recovery-bursts",
            "recovery-polls-rarely",
            "metrics-files-polls",
        ] {
            assert_excused(&[system, LOAD, STILL_WORKS], mode);
        }
    }
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_call_that_was_repeated_while_the_node_worked_excuses_nothing() {
    for system in [NODE, SERVER, REMOTE_SERVER] {
        assert_eq!(verdict(&[system, LOAD, REPLY], "metrics-works"), "passed");
        assert_violated(&[system, LOAD, REPLY], "metrics-hangs");
        assert_violated(&[system, LOAD, STILL_WORKS], "metrics-recovery-hangs");
    }
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_call_that_the_server_does_not_keep_repeating_excuses_nothing() {
    for mode in ["hangs", "recovery-hangs", "gives-up", "recovery-gives-up", "recovery-exits"] {
        assert_violated(&[SERVER, LOAD, STILL_WORKS], mode);
    }
}

#[test]
#[ignore = "needs ptrace and cc"]
fn waiting_does_not_excuse_a_wrong_answer() {
    assert_violated(&[SERVER, LOAD, "expect: { always: [unique_ids] }"], "duplicates-polls");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn an_installation_and_a_check_name_the_call_too() {
    let error = verdict(&[SERVER, LOAD, REPLY], "at-once-polls");
    assert!(error.contains("AF_KEY"), "{error}");
    let test = "protocol: linux\nnodes: [n0]\nconfig: { workload: echo done, check: \"'PROGRAM' MODE\" }\n\
        expect: { always: [assertions] }";
    assert_excused(&[test], "recovery-at-once-polls");
    assert_excused(&[test], "recovery-at-once-polls-rarely");
    assert_violated(&[test], "recovery-at-once-hangs");
}
