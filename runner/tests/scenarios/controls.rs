//! Negative controls for the manual's worked examples. Each example must fail when the mechanism that it demonstrates
//! is disabled. This shows that the example really tests the mechanism.
//!
//! `controls.txt` lists the overrides that disable each mechanism. Its format is explained in the file itself.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use crate::fingerprints::prepare;
use crate::{index, root};

/// A set of overrides that must make an example command fail.
#[derive(Default)]
struct NegativeControl<'a> {
    /// The command as written in the manual, without the leading `sim`.
    command: &'a str,
    removes: &'a str,
    overrides: Vec<&'a str>,
    /// The seeds to run. This is empty for `sim explore`, which does not use seeds.
    seeds: &'a str,
    /// The property, coverage point or quantity that must be reported as the reason for the failure.
    fails: &'a str,
}

fn read(path: &str) -> String {
    fs::read_to_string(root().join(path)).unwrap_or_else(|error| panic!("{path}: {error}"))
}

fn controls(table: &str) -> Vec<NegativeControl<'_>> {
    let mut controls = Vec::new();
    for line in table.lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
        if let Some(command) = line.strip_prefix("sim ") {
            controls.push(NegativeControl { command, ..NegativeControl::default() });
            continue;
        }
        let control = controls.last_mut().expect("the table begins with a command");
        let (key, value) = line.trim().split_once(' ').unwrap_or_default();
        let value = value.trim();
        match key {
            "removes" => control.removes = value,
            "set" => control.overrides.push(value),
            "seeds" => control.seeds = value,
            "fails" => control.fails = value,
            "limit" => {}
            _ => panic!("controls.txt: cannot read the line `{line}`"),
        }
    }
    controls
}

/// Returns the commands of the worked examples, and a command for each scenario linked in the table of
/// `choosing-a-protocol.md`.
fn examples() -> BTreeSet<String> {
    let choosing = read("docs/course/choosing-a-protocol.md");
    let linked = choosing.lines().filter_map(|row| {
        let (_, name) = row.strip_suffix(".yaml) |")?.rsplit_once("(../../scenarios/")?;
        Some(format!("run {name}"))
    });
    let linked: Vec<String> = linked.collect();
    assert_eq!(linked.len(), 16, "each requirement has an example");
    index::worked_examples()
        .iter()
        .map(|example| example.arguments.to_owned())
        .chain(linked)
        .collect()
}

/// Runs the example's command with the given overrides, and returns its exit code and output.
fn run(sim: &Path, control: &NegativeControl<'_>, overrides: &[&str]) -> (Option<i32>, String) {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let mut command = Command::new(sim);
    command.args(control.command.split(' ')).arg("--quiet");
    command.arg("--out").arg(folder.path().join("out"));
    if !control.seeds.is_empty() {
        // Override `run.seeds` instead of passing `--seeds`, so that expectations about coverage points and measured
        // values are still enforced with only a few seeds.
        command.args(["--fail-fast", "--set"]).arg(format!("run.seeds={}", control.seeds));
    }
    command.args(overrides.iter().flat_map(|&given| ["--set", given]));
    command.current_dir(root()).env("NO_COLOR", "1").stdin(Stdio::null());
    let ran = command.output().expect("sim runs");
    let output = [ran.stdout, ran.stderr].concat();
    (ran.status.code(), String::from_utf8_lossy(&output).into_owned())
}

/// Whether the output reports that the expectation `name` failed. Only the text from the first reason or verdict onwards
/// is searched, because the tables before it also list the expectations that were met.
fn reports_failure_of(output: &str, name: &str) -> bool {
    let verdicts = ["reason:", "FAILED:", "UNMET:", "VIOLATED:"];
    let first = verdicts.into_iter().filter_map(|verdict| output.find(verdict)).min();
    let is_separator = |letter: char| !letter.is_alphanumeric() && letter != '_';
    first.is_some_and(|first| output[first..].split(is_separator).any(|word| word == name))
}

/// Checks that the example command passes unmodified, and that it fails for the expected reason when
/// `control.overrides` are applied.
fn check(sim: &Path, control: &NegativeControl<'_>) -> Result<(), String> {
    let (code, output) = run(sim, control, &[]);
    if code != Some(0) {
        return Err(format!("does not pass as it is written:\n{output}"));
    }
    let (code, output) = run(sim, control, &control.overrides);
    if code != Some(1) || !reports_failure_of(&output, control.fails) {
        let NegativeControl { fails, overrides, .. } = control;
        return Err(format!("does not fail `{fails}` with {overrides:?}:\n{output}"));
    }
    Ok(())
}

#[test]
fn every_example_has_a_control_and_every_control_an_example() {
    let table = read("runner/tests/controls.txt");
    let controlled: BTreeSet<String> =
        controls(&table).iter().map(|control| control.command.to_owned()).collect();
    let examples = examples();
    let missing: Vec<&String> = examples.difference(&controlled).collect();
    assert!(missing.is_empty(), "add controls for these commands to controls.txt: {missing:#?}");
    let stale: Vec<&String> = controlled.difference(&examples).collect();
    assert!(stale.is_empty(), "the manual no longer has these commands: {stale:#?}");
}

#[test]
fn every_control_is_complete_and_leaves_the_expectations_alone() {
    let table = read("runner/tests/controls.txt");

    for NegativeControl { command, removes, overrides, seeds, fails } in controls(&table) {
        let is_complete = !removes.is_empty() && !overrides.is_empty() && !fails.is_empty();
        assert!(is_complete, "`{command}` needs `removes`, `set` and `fails`");
        let is_a_sweep = command.starts_with("run ");
        assert_eq!(!seeds.is_empty(), is_a_sweep, "`{command}`: `seeds` goes with `sim run`");
        for given in &overrides {
            assert!(!given.contains("expect"), "`{command}`: `{given}` changes an expectation");
        }
        let name = command.split(' ').nth(1).expect("a command names a scenario");
        // This panics if the scenario no longer accepts the overrides.
        drop(prepare(&root().join(format!("scenarios/{name}.yaml")), &overrides));
    }
}

#[test]
#[ignore = "has sweeps that need a release build: `.ci/run manual`"]
fn every_example_passes_and_fails_under_its_controls() {
    let sim =
        std::env::var_os("SIM").map_or_else(|| env!("CARGO_BIN_EXE_sim").into(), PathBuf::from);
    let table = read("runner/tests/controls.txt");
    let mut problems = Vec::new();
    for control in controls(&table) {
        if let Err(problem) = check(&sim, &control) {
            problems.push(format!("`sim {}` {problem}", control.command));
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn a_control_that_changes_nothing_or_fails_for_another_reason_is_rejected() {
    let sim = Path::new(env!("CARGO_BIN_EXE_sim"));
    let checked = |given: &str, fails: &str| {
        let (command, overrides) = ("run mvcc/time_travel_reads", vec![given]);
        check(sim, &NegativeControl { command, overrides, seeds: "0..3", fails, removes: "" })
    };
    assert_eq!(checked("config.retain=0", "script"), Ok(()));
    assert!(checked("config.retain=20", "script").is_err(), "the scenario still passes");
    assert!(checked("config.retain=0", "reply").is_err(), "another property is violated");
    assert!(checked("config.unknown=0", "script").is_err(), "the scenario is invalid");
}
