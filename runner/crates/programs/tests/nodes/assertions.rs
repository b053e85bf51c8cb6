//! Tests the library and the files of Antithesis's SDKs, and the evidence that each assertion needs.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use std::process::Command;
use std::sync::LazyLock;

use serde_json::{Value, json};
use sim_scenario::ScenarioSource;
use sim_search::verdict::summary::SweepSummary;

use crate::{sweep_source, violation};

/// `say KIND MESSAGE HIT CONDITION` writes an assertion without a newline. The installation ends during the first sleep.
const SCENARIO: &str = r#"
protocol: linux
nodes: [n0]
config:
  antithesis: true
  command: sh -c '. /etc/say.sh; sleep 1; eval "$RUN"; sleep 99'
  setup: . /etc/say.sh; eval "$SETUP"
  env: { RUN: say always fine true true, SETUP: "true" }
  files:
    /etc/say.sh: |
      say() {
        printf '{"antithesis_assert":{"must_hit":true,"assert_type":"%s","message":"%s","hit":%s,"condition":%s}}' \
          "$@" >>"$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"
      }
run: { for: 4s, seeds: 0..2 }
expect: { always: [stays_up] }
"#;

static PROGRAM: LazyLock<&str> = LazyLock::new(|| {
    let source = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/nodes/assertions.c");
    let program = concat!(env!("CARGO_TARGET_TMPDIR"), "/assertions");
    let status = Command::new("cc").args([source, "-o", program, "-ldl", "-pthread"]).status();
    assert!(status.expect("`cc` is installed").success());
    program
});

/// Asserts the verdict, and the kinds of its reasons and remarks.
#[track_caller]
fn expect(overrides: &[&str], name: &str, kinds: &[&str]) -> SweepSummary {
    let overrides: Vec<String> = overrides.iter().map(|it| it.to_string()).collect();
    let source = ScenarioSource::new("test.yaml", SCENARIO).with_overrides(&overrides);
    let summary =
        sweep_source(&source.expect("the keys exist")).unwrap_or_else(|errors| panic!("{errors}"));
    let verdict = summary.verdict();
    let found: Value =
        verdict.reasons().iter().chain(verdict.remarks()).map(|it| json!(it.kind)).collect();
    assert_eq!(
        (verdict.kind().name(), found),
        (name, json!(kinds)),
        "{verdict:?} {}",
        violation(&summary)
    );
    summary
}

fn tallies(summary: &SweepSummary) -> Value {
    summary
        .assertions()
        .map(|(status, it)| json!([it.message, status, it.held, it.violated]))
        .collect()
}

fn program(argument: &str) -> String {
    format!("config.command=\"'{}' {argument}\"", *PROGRAM)
}

#[test]
#[ignore = "needs ptrace and cc"]
fn the_library_delivers_assertions() {
    assert_eq!(expect(&[&program("all")], "passed", &["no_violation"]).assertions().count(), 3);
    let failed = expect(&[&program("false")], "failed", &["violation"]);
    assert_eq!(tallies(&failed), json!([["is fine", "violated", 0, 2]]));
    expect(&[&program("null")], "inconclusive", &["unsupported"]);
}

#[test]
#[ignore = "needs ptrace and cc"]
fn generated_code_pauses_at_its_callbacks() {
    let (pauses, seeds) = ("config.pauses=memory", "run.seeds=0..12");
    expect(&[&program("instrumented"), pauses, seeds], "failed", &["violation"]);
    expect(&[&program("instrumented"), seeds], "passed", &["no_violation"]);
    expect(&[&program("plain"), pauses, seeds], "passed", &["no_violation"]);
}

#[test]
#[ignore = "needs ptrace"]
fn a_sweep_without_any_assertion_does_not_pass() {
    let (silent, any) = ("config.env.RUN=true", "config.optional_assertions=['.*']");
    expect(&[silent, any], "inconclusive", &["nothing_to_check"]);
    expect(
        &[silent, "config.env.SETUP=say always fine true true"],
        "inconclusive",
        &["nothing_to_check"],
    );
    expect(
        &["config.env.RUN=say always rare false false", any],
        "inconclusive",
        &["nothing_to_check"],
    );
    expect(&[silent, "expect.evidence=optional"], "passed", &["no_violation"]);
}

#[test]
#[ignore = "needs ptrace"]
fn a_workload_that_only_reaches_an_assertion_has_done_work() {
    let crash_test = |workload| {
        [
            "config.command=~",
            r#"config.workload=sh -c '. /etc/say.sh; eval "$RUN"'"#,
            "config.check=sh -c '. /etc/say.sh; say always fine true true'",
            "faults=[{ crash: n0, at: 1s, until: 2s }]",
            "expect.always=[assertions]",
            workload,
        ]
    };
    let reaches = crash_test("config.env.RUN=say always fine true true");
    expect(&reaches, "passed", &["no_violation"]);
    let declares = crash_test("config.env.RUN=say always fine false false");
    expect(&declares, "inconclusive", &["nothing_to_check"]);
}

#[test]
#[ignore = "needs ptrace"]
fn each_assertion_must_be_reached_unless_it_is_optional() {
    for missed in
        ["always rare false false", "sometimes rare true false", "reachability rare false true"]
    {
        let run = &*format!("config.env.RUN=say always fine true true; say {missed}");
        let summary = expect(
            &[run, "config.optional_assertions=[fine]"],
            "inconclusive",
            &["assertion_unreached"],
        );
        assert_eq!(tallies(&summary), json!([["fine", "held", 2, 0], ["rare", "unreached", 0, 0]]));
        expect(
            &[run, "config.optional_assertions=[^ra]"],
            "passed",
            &["no_violation", "assertion_unreached"],
        );
    }
}

#[test]
#[ignore = "needs ptrace"]
fn an_always_must_be_reached_in_a_run_with_a_fault() {
    let crash = "faults=[{ crash: it, when: { reached: ready, chance: 50%, times: 1, after: 1500ms }, lasting: 1s }]";
    // The crash comes before the second assertion, which the restarted program skips.
    let late = "config.env.RUN=say always fine true true; \
                [ -e seen ] || (touch seen; sync; sleep 1; say always late true true)";
    expect(&[crash, "run.seeds=0..8"], "passed", &["no_violation"]);
    expect(&[crash, "run.seeds=0..8", late], "inconclusive", &["not_checked_under_faults"]);
}

#[test]
#[ignore = "needs ptrace"]
fn the_assertions_of_the_installation_count() {
    let failed =
        expect(&["config.env.SETUP=say always first true false; exit 1"], "failed", &["violation"]);
    assert!(violation(&failed).starts_with("assertions: an assertion failed on n0: first"));
    let run = "config.env.RUN=say always fine true true; say sometimes first true false";
    let summary = expect(
        &["config.env.SETUP=say sometimes first true true", run],
        "passed",
        &["no_violation"],
    );
    assert_eq!(tallies(&summary)[1], json!(["first", "held_in_installation", 0, 0]));
}

#[test]
#[ignore = "needs ptrace"]
fn the_output_directory_holds_other_files_and_survives_a_crash() {
    let log = "mkdir -p $ANTITHESIS_OUTPUT_DIR/logs && echo >>$ANTITHESIS_OUTPUT_DIR/logs/a && sync || exit 1";
    let run = format!(
        "config.env.RUN={log}; [ $(wc -l <$ANTITHESIS_OUTPUT_DIR/logs/a) = 3 ] && say always fine true true"
    );
    let crash = "faults=[{ crash: n0, at: 1500ms, until: 2s }]";
    expect(&[&format!("config.env.SETUP={log}"), &run, crash], "passed", &["no_violation"]);
    let replaces = "config.env.RUN=rm -rf $ANTITHESIS_OUTPUT_DIR/*; say always fine true false";
    expect(&[replaces], "failed", &["violation"]);
}

#[test]
#[ignore = "needs ptrace"]
fn an_assertion_in_the_wrong_file_counts() {
    let run = "config.env.RUN=say always fine true true; ANTITHESIS_OUTPUT_DIR=. say always lost true false";
    expect(&[run], "failed", &["violation"]);
}

#[test]
#[ignore = "needs ptrace"]
fn an_sdk_is_only_ignored_on_request() {
    for usage in [
        "test -e /usr/lib/libvoidstar.so",
        r#"test -z "$ANTITHESIS_OUTPUT_DIR" || say always lost true false"#,
        r#"test -z "$ANTITHESIS_SDK_LOCAL_OUTPUT" || echo >>$ANTITHESIS_SDK_LOCAL_OUTPUT"#,
    ] {
        let (run, done) = (format!("config.env.RUN={usage}; echo fine"), "config.done=fine");
        expect(&[&run, done, "config.antithesis=~"], "inconclusive", &["unsupported"]);
        expect(&[&run, done, "config.antithesis=false"], "passed", &["no_violation"]);
    }
    let own_file = "config.env.RUN=ANTITHESIS_OUTPUT_DIR=. say always lost true false; echo fine";
    expect(
        &[own_file, "config.done=fine", "config.antithesis=~"],
        "inconclusive",
        &["unsupported"],
    );
}

#[test]
#[ignore = "needs ptrace"]
fn the_output_of_a_crash_test_reaches_points() {
    let crash_test = [
        "config.workload=/bin/echo saved",
        "config.check=/bin/true",
        "config.points.saved=saved",
        "expect.sometimes=[saved]",
        "faults=[{ crash: n0, at: 1500ms, until: 2s }]",
    ];
    expect(&crash_test, "passed", &["no_violation"]);
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_false_assertion_fails_a_program_for_maelstrom() {
    for (mode, fails) in [("false", true), ("all", false)] {
        let text = format!(
            "protocol: maelstrom\nnodes: [n0]\nconfig: {{ program: '{}', args: ['{mode}'] }}\n\
             run: {{ for: 2s, seeds: 0..1 }}\nexpect: {{ always: [no_panic] }}",
            *PROGRAM
        );
        let found = violation(&sweep_source(&ScenarioSource::new("test.yaml", text)).unwrap());
        assert_eq!(found.contains("an assertion failed"), fails, "{found}");
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_program_for_maelstrom_finds_the_output_files() {
    for file in ["$ANTITHESIS_OUTPUT_DIR/sdk.jsonl", "$ANTITHESIS_SDK_LOCAL_OUTPUT", "own.jsonl"] {
        for condition in [false, true] {
            let record = json!({ "antithesis_assert": {
                "assert_type": "always", "message": "m", "must_hit": true, "hit": true, "condition": condition,
            } });
            let script = json!(format!("echo '{record}' >>{file}; sleep 99"));
            let text = format!(
                "protocol: maelstrom\nnodes: [n0]\nconfig: {{ program: /bin/sh, args: [-c, {script}] }}\n\
                 run: {{ for: 2s, seeds: 0..1 }}\nexpect: {{ always: [no_panic] }}"
            );
            let found = violation(&sweep_source(&ScenarioSource::new("test.yaml", text)).unwrap());
            assert_eq!(found.contains("an assertion failed"), !condition, "{file}: {found}");
        }
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_regression_that_skips_its_variations_must_reach_its_assertion() {
    expect(&["regression={ variations: 9, assertion: fine }"], "passed", &["no_violation"]);
    expect(
        &["regression={ variations: 9, assertion: gone }"],
        "inconclusive",
        &["nothing_to_check"],
    );
}
