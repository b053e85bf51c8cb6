//! What each kind of stored file promises.

use std::collections::BTreeMap;
use std::fs;
use std::io::{BufRead, BufReader};
use std::path::Path;
use std::process::Command;

use serde_json::Value;
use sim_core::internal::hash::content;

use super::current_names::current_name;
use super::stored::{Kind, StoredFile, entries, read, read_json};
use crate::sandbox::{CommandOutput, RAFT, Sandbox, fastest_sim};

/// The commands that replace the broken ones in regressions of programs.
const FIXED_COMMANDS: [(&str, &str); 3] = [
    ("./broken stall", "./broken serve"),
    ("./broken race", "./broken race locked"),
    ("./counter serve lazily", "./counter serve"),
];

/// A saved failure whose server also lacks `SO_REUSEADDR`, and the flags that let it outwait `TIME_WAIT` and reach its bug.
const MASKED_BY_TIME_WAIT: (&str, [&str; 2]) = (
    "released/a6433aba/failures/server_ending.json",
    ["--set=faults=[{ kill: n0, at: 1s, until: 62s }]", "--set=run.for=63s"],
);

/// The number of seeds on which a regression may show its bug, if its own seed and variations do not.
const REGRESSION_SEEDS: &str = "--seeds=100";

/// Panics unless `file` keeps its promise. `program` has the protocol of a scenario, regression or saved failure.
pub(super) fn check(file: &StoredFile, program: &Path) {
    match file.kind {
        Kind::Scenario => drop(CommandOutput::run(&mut open(file, program)).assert_code(0)),
        Kind::Regression => check_regression(file, program),
        Kind::SavedFailure => check_saved_failure(file, program),
        Kind::Shards => check_shards(&file.path),
        Kind::Summary => check_summary(&file.path),
        Kind::Progress => check_progress(&file.path),
    }
}

fn command(file: &StoredFile, program: &Path, subcommand: &str) -> Command {
    let (folder, argument) = file.folder_and_argument();
    let mut command = Command::new(program);
    // Under Cargo, the commands that a report suggests would begin with `cargo run`.
    command.args([subcommand, argument, "--color=never"]).current_dir(folder).env_remove("CARGO");
    command
}

/// Returns a command that compiles a scenario and draws one plan from it.
fn open(file: &StoredFile, program: &Path) -> Command {
    let mut command = command(file, program, "replay");
    command.args(["--seed=0", "--as-scenario"]);
    command
}

/// Hides the programs of the host, and checks that their absence is the only error in the scenario. A scenario's errors
/// are all reported at once, so that one masks no other.
pub(super) fn opens_without_its_server(file: &StoredFile) {
    let nothing = tempfile::tempdir().expect("a temporary folder");
    let mut open = open(file, &fastest_sim());
    let output = CommandOutput::run(open.env("PATH", nothing.path())).assert_code(2);
    let prefix = format!("{}:", file.folder_and_argument().1);
    let errors = Vec::from_iter(output.err.lines().filter(|line| line.starts_with(&prefix)));
    let is_absence = |error: &&str| {
        let absences = ["` was not found", ": there is no executable", ": cannot use the image"];
        absences.iter().any(|absence| error.contains(absence))
    };
    assert!(!errors.is_empty() && errors.iter().all(is_absence), "{}", output.err);
}

/// Runs `sim run`, which prints its summary as JSON.
pub(super) fn sweep(file: &StoredFile, program: &Path, flags: &[&str]) -> CommandOutput {
    let results = tempfile::tempdir().expect("a temporary folder");
    let mut run = command(file, program, "run");
    run.args(["--format=json", "--max-failures=0", "--out"]).arg(results.path()).args(flags);
    CommandOutput::run(&mut run)
}

fn summary(sweep: &CommandOutput) -> Value {
    sweep.out.parse().unwrap_or_else(|error| panic!("{error}: {sweep:#?}"))
}

fn violates(sweep: &CommandOutput, property: &str) -> bool {
    let summary = summary(sweep);
    summary["failures"].as_array().into_iter().flatten().any(|it| it["property"] == property)
}

#[track_caller]
pub(super) fn assert_violates(sweep: &CommandOutput, property: &str) {
    let summary = summary(sweep);
    assert!(
        violates(sweep, property),
        "{property}: {:#} {:#}",
        summary["why"],
        summary["failures"]
    );
}

fn check_regression(file: &StoredFile, program: &Path) {
    let property = file.property();
    let mut output = sweep(file, program, &[]);
    if !violates(&output, &property) {
        output = sweep(file, program, &[REGRESSION_SEEDS]);
    }
    assert_violates(&output.assert_code(1), &property);

    let text = read(&file.path);
    let command = FIXED_COMMANDS.iter().find(|(broken, _)| text.contains(broken));
    let fix = match command {
        Some((_, fixed)) => format!("--set=config.command={fixed}"),
        None if text.contains("flaw: ") => "--set=config.flaw=null".into(),
        None => return,
    };
    sweep(file, program, &[&fix]).assert_code(0);
}

#[expect(clippy::print_stdout, reason = "`.ci/run` lists what could not be compared")]
fn check_saved_failure(file: &StoredFile, program: &Path) {
    let (saved, property) = (read_json(&file.path), file.property());
    let replay = CommandOutput::run(&mut command(file, program, "replay"));
    if let Some(differing) = differing_host_file(&saved) {
        println!("SKIPPED: the violation of {}, because {differing} differs", file.name);
        assert!(matches!(replay.code, Some(1..=3)), "it must not pass: {replay:#?}");
    } else if file.name == MASKED_BY_TIME_WAIT.0 {
        assert!(replay.words().contains("VIOLATED: "), "{}", replay.out);
        assert_violates(&sweep(file, program, &MASKED_BY_TIME_WAIT.1), &property);
    } else if replay.code == Some(3) {
        let start = format!(" run {} ", file.folder_and_argument().1);
        let flags = replay.out.lines().find_map(|line| Some(line.split_once(&start)?.1));
        let flags = flags.unwrap_or_else(|| panic!("no command sweeps the plan: {}", replay.out));
        assert_violates(&sweep(file, program, &Vec::from_iter(flags.split(' '))), &property);
    } else {
        let replay = replay.assert_code(if saved["expected"] == true { 0 } else { 1 });
        assert!(replay.words().contains(&format!("VIOLATED: {property} ")), "{}", replay.out);
    }
}

/// Returns a file of the host that the saved run read, and that is missing or different here. This does not ask `sim`,
/// because a bug in its comparison would then switch the test off.
fn differing_host_file(saved: &Value) -> Option<&String> {
    let hash = |bytes: Vec<u8>| {
        format!("{:016x}", bytes.chunks(1 << 20).fold(0_u64, |hash, chunk| content(&(hash, chunk))))
    };
    let image = saved["image"].as_object()?;
    // The fixtures were recorded in /tmp, and a saved failure can list its own program by that path.
    let mut host_files =
        image.keys().filter(|path| path.starts_with('/') && !path.starts_with("/tmp/"));
    host_files.find(|path| !fs::read(path).is_ok_and(|bytes| image[*path] == hash(bytes)))
}

/// Merges the shards, and compares the result with their counts, and with the summary of their release if there is one.
fn check_shards(folder: &Path) {
    let sandbox = Sandbox::new();
    let merge = ["merge", folder.to_str().expect("the path is UTF-8"), "--format=json"];
    let output = sandbox.sim(&merge);
    let merged = summary(&output);
    let failures = merged["failures"].as_array().expect("a summary lists its failures").iter();
    let failures = failures.map(|it| (text(&it["property"]).into(), count(&it["count"])));
    let stored = stored_failures(folder);
    assert_eq!(BTreeMap::from_iter(failures), stored);

    let original = folder.join("summary.json");
    if !original.exists() {
        output.assert_code(i32::from(!stored.is_empty()));
        return;
    }
    let original = read_json(&original);
    assert_eq!(original["exit_code"], output.code.expect("sim is not killed by a signal"));
    for key in ["seeds", "verdict", "fingerprint", "simulated_ns", "properties", "exercised"] {
        assert_extends(&merged[key], &original[key], key);
    }
}

/// Sums the failing runs of each property in the first lines of the shards.
fn stored_failures(folder: &Path) -> BTreeMap<String, u64> {
    let mut counts = BTreeMap::new();
    for shard in entries(folder).iter().filter(|name| name.ends_with(".shard")) {
        let shard = fs::File::open(folder.join(shard)).expect("the shard can be read");
        let header = BufReader::new(shard).lines().next().expect("a shard has a header");
        let header: Value = header.expect("the header is UTF-8").parse().expect("it is JSON");
        for (property, runs) in header["sums"]["failures"].as_object().expect("a map of failures") {
            *counts.entry(current_name(property).into()).or_default() += count(&runs["count"]);
        }
    }
    counts
}

/// Asserts that `new` has every key of `old` with the same value, under the current names. It may have further keys.
fn assert_extends(new: &Value, old: &Value, path: &str) {
    match old {
        Value::Object(fields) => {
            for (key, old) in fields {
                assert_extends(&new[current_name(key)], old, &format!("{path}.{key}"));
            }
        }
        Value::Array(items) => {
            assert_eq!(new.as_array().map(Vec::len), Some(items.len()), "{path}");
            for (index, old) in items.iter().enumerate() {
                assert_extends(&new[index], old, &format!("{path}[{index}]"));
            }
        }
        Value::String(name) => assert_eq!(new, current_name(name), "{path}"),
        _ => assert_eq!(new, old, "{path}"),
    }
}

/// `sim` reads a summary to learn which scenario owns its folder. Another scenario of that name must write elsewhere.
fn check_summary(path: &Path) {
    let (sandbox, stored) = (Sandbox::new(), read(path));
    let owner = read_json(path)["scenario"]["path"].take();
    sandbox.write("results/other/summary.json", &stored);
    sandbox.write(text(&owner), RAFT);
    sandbox.write("other.yaml", RAFT);
    sandbox.sim(&["run", "other.yaml", "--seeds=1"]).assert_code(0);
    assert_eq!(sandbox.json("results/other@2/summary.json")["scenario"]["path"], "other.yaml");
    assert_eq!(sandbox.read("results/other/summary.json"), stored);
}

/// The list of exercises counts the passed scenarios, and the next hint is about the stored failure.
fn check_progress(path: &Path) {
    let (sandbox, progress) = (Sandbox::new(), read_json(path));
    let (folder, exercise) = (path.parent().expect("a folder"), text(&progress["exercise"]));
    for name in entries(folder) {
        sandbox.write(&format!("{exercise}/{name}"), &read(&folder.join(&name)));
    }
    let list = sandbox.sim(&["learn"]).assert_code(0).out;
    let passed = progress["passed"].as_object().expect("a map of scenarios").len();
    let has_count =
        |line: &str| line.starts_with(exercise) && line.contains(&format!(" {passed} of "));
    assert!(list.lines().any(has_count), "{list}");

    let hint = sandbox.sim(&["learn", exercise, "--hint"]).assert_code(1).words();
    let failure = &progress["failure"];
    let violation = format!("violates {}", current_name(text(&failure["breaks"])));
    let number = format!("Hint {} of ", count(&progress["hints"]) + 1);
    for part in [text(&failure["scenario"]), &violation, &number] {
        assert!(hint.contains(part), "`{part}` is missing: {hint}");
    }
}

#[track_caller]
fn text(value: &Value) -> &str {
    value.as_str().expect("the value is a string")
}

#[track_caller]
fn count(value: &Value) -> u64 {
    value.as_u64().expect("the value is a number")
}
