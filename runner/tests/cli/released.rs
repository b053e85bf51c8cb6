//! Tests backward compatibility with the saved failures and starter crates that release `f659712` generated.
//!
//! The fixtures represent files that users of that release already have, so they must never be edited. See
//! `tests/released/README.md`.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::Value;

use super::sandbox::{CommandOutput, SIM};

fn workspace() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the runner is in the workspace")
}

fn release() -> PathBuf {
    workspace().join("runner/tests/released/f659712")
}

/// Replays a saved failure with `program`, and asserts that the same violation occurs at the same event as in the
/// original run.
fn assert_replays(program: &Path, failure: &str) {
    let folder = release().join("failures");
    let saved = fs::read_to_string(folder.join(failure)).expect("the saved failure exists");
    let saved: Value = serde_json::from_str(&saved).expect("a saved failure is JSON");
    let mut replay = Command::new(program);
    replay.args(["replay", failure, "--color=never"]).current_dir(folder);
    let output = CommandOutput::run(&mut replay).assert_code(1).words();
    let property = saved["property"].as_str().expect("a saved failure names its property");
    assert!(output.contains(&format!("VIOLATED: {property}")), "{failure}: {output}");
    // If the violation is only detected at the end of the run, the output has no event number to compare. Exit code 1
    // still shows that all events matched the saved ones.
    let violation = &saved["violation"];
    let at_end = violation["node"].is_null() && output.contains("Detected at the end of the run.");
    assert!(at_end || output.contains(&format!("event {}", violation["event"])), "{output}");
}

#[test]
fn a_failure_of_a_wasi_program_replays() {
    assert_replays(Path::new(SIM), "wasi_program.json");
}

#[test]
fn failures_of_protocols_that_embed_raft_replay() {
    assert_replays(Path::new(SIM), "kraft.json");
    assert_replays(Path::new(SIM), "transfers.json");
}

/// Builds a generated crate with its own manifest and profiles, runs its tests, and runs a sweep of `scenario`. Returns
/// the path of the built executable.
///
/// The build uses a lock file from this repository, so that a new release of a dependency cannot break the test.
fn build_and_sweep(folder: &str, lock_file: &str, scenario: &str) -> PathBuf {
    let folder = release().join(folder);
    fs::copy(workspace().join(lock_file), folder.join("Cargo.lock")).expect("a lock file");
    let target = workspace().join("target/starters");
    let cargo = |command: &str| {
        let mut cargo = Command::new(env!("CARGO"));
        CommandOutput::run(cargo.args([command, "--target-dir"]).arg(&target).current_dir(&folder))
            .assert_code(0)
    };
    let tested = cargo("test");
    assert!(tested.out.contains("3 passed"), "{}", tested.out);
    cargo("build");

    let name = folder.file_name().expect("the folder is named after the crate");
    let program = target.join("debug").join(name).with_extension(std::env::consts::EXE_EXTENSION);
    let results = tempfile::tempdir().expect("a temporary folder");
    let mut sweep = Command::new(&program);
    sweep.args(["run", scenario, "--seeds=30", "--out"]).arg(results.path()).current_dir(folder);
    let swept = CommandOutput::run(&mut sweep).assert_code(0);
    assert!(swept.last_line().starts_with("PASSED"), "{}", swept.out);
    program
}

#[test]
#[ignore = "builds the simulator again: `.ci/run starters`"]
fn a_generated_state_machine_builds_and_sweeps() {
    build_and_sweep("ledger", "Cargo.lock", "lossy");
}

#[test]
#[ignore = "builds the simulator again: `.ci/run starters`"]
fn a_generated_async_node_builds_sweeps_and_replays() {
    assert_replays(&build_and_sweep("async_ledger", "Cargo.lock", "lossy"), "async_node.json");
}

#[test]
#[ignore = "builds the simulator again: `.ci/run nightly starters`"]
fn a_generated_tokio_service_builds_sweeps_and_replays() {
    let program = build_and_sweep("shop/simulation", "runner/tokio/Cargo.lock", "faults");
    assert_replays(&program, "tokio_service.json");
}
