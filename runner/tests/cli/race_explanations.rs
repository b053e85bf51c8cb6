//! Tests that the explanation of a race shows both threads.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use serde_json::{Value, json};

use super::sandbox::{Sandbox, assert_in_order, files};

const SCENARIO: &str = "protocol: linux\nconfig: { test: ./program, pauses: memory }\n";

fn sandbox(source: &str, flags: &str) -> Sandbox {
    let sandbox = Sandbox::new();
    sandbox.write("a.yaml", SCENARIO);
    sandbox.write("race.c", source);
    sandbox.shell(&format!("cc {flags} -pthread race.c -o program")).assert_code(0);
    sandbox
}

/// Shrinks the failure that `source` names to `small.yaml`, and returns the number of its pauses.
fn shrink(sandbox: &Sandbox, source: &[&str]) -> usize {
    let options = ["--out=small.yaml", "--lesson", "--budget=10min", "--jobs=1"];
    sandbox.sim(&[&["shrink"], source, &options].concat()).assert_code(0);
    sandbox.read("small.yaml").matches("thread:").count()
}

/// Builds `two_reads.c`, and shrinks its first failure to one pause.
fn two_reads(flags: &str) -> Sandbox {
    let sandbox = sandbox(include_str!("two_reads.c"), flags);
    sandbox.sim(&["run", "a.yaml", "--seeds=200", "--fail-fast", "--jobs=1"]).assert_code(1);
    sandbox.write("failure.json", &files(&sandbox.at("results/a/failures"))[0].1);
    assert_eq!(shrink(&sandbox, &["failure.json"]), 1);
    sandbox
}

fn explain(sandbox: &Sandbox, format: &str) -> String {
    let arguments = ["explain", "small.yaml", "--no-shrink", "--budget=1ms", "--format", format];
    sandbox.sim(&arguments).assert_code(0).out
}

fn lines_meanwhile(sandbox: &Sandbox) -> Value {
    let explanation: Value = serde_json::from_str(&explain(sandbox, "json")).expect("it is JSON");
    explanation["pauses"]["described"][0]["lines_meanwhile"].clone()
}

fn passed(lines: &[(&str, u32)], is_complete: bool) -> Value {
    let lines = lines
        .iter()
        .map(|(function, line)| json!({ "function": function, "file": "race.c", "line": line }));
    json!([{ "thread": 101, "lines": Vec::from_iter(lines), "is_complete": is_complete }])
}

const LINES: [(&str, u32); 6] =
    [("closer", 8), ("closer", 9), ("close_it", 6), ("closer", 10), ("closer", 11), ("closer", 12)];

#[test]
#[ignore = "needs ptrace and cc"]
fn a_race_has_a_line_on_each_side_under_ptrace() {
    for flags in ["-g -DROUNDS=3", "-g -gz=zlib -DROUNDS=3"] {
        let sandbox = &two_reads(flags);
        assert_eq!(lines_meanwhile(sandbox), passed(&LINES, true));
        let parts = [
            "main at race.c:18",
            "Meanwhile, thread 101 passes these lines:",
            "closer at race.c:8, 9",
            "close_it at race.c:6",
            "closer at race.c:10, 11, 12",
        ];
        assert_in_order(&explain(sandbox, "human"), &parts);
    }
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_long_computation_is_only_traced_in_part_under_ptrace() {
    let sandbox = &two_reads("-g -DROUNDS=100000");
    assert_eq!(lines_meanwhile(sandbox), passed(&LINES[..4], false));
}

#[test]
#[ignore = "needs ptrace and cc"]
fn without_debug_information_only_calls_are_shown_under_ptrace() {
    let sandbox = &two_reads("-DROUNDS=3");
    assert_eq!(lines_meanwhile(sandbox), json!([]));
    assert_in_order(
        &explain(sandbox, "human"),
        &["main in program", "Meanwhile, thread 101 runs:"],
    );
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_seed_that_needs_many_pauses_is_replaced_under_ptrace() {
    let sandbox = &sandbox(include_str!("many_delays.c"), "-g");
    let needs_many =
        |seed: &String| sandbox.sim(&["replay", "a.yaml", seed]).out.contains("10 of 10 delays");
    let seed = (0..200).map(|it| format!("--seed={it}")).find(needs_many).unwrap();
    assert_eq!(shrink(sandbox, &["a.yaml", &seed]), 1);
    let explanation = explain(sandbox, "human");
    assert!(explanation.contains("1 of 1 delays"), "{explanation}");
}
