//! Builds and runs the crates that releases generated.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use super::{assert_replays, fixture, workspace};
use crate::sandbox::CommandOutput;

fn cargo(command: &str, folder: &Path) -> Command {
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args([command, "--target-dir"]).arg(target_folder()).current_dir(folder);
    cargo
}

fn target_folder() -> PathBuf {
    workspace().join("target/starters")
}

/// Builds a generated crate with its own manifest and profiles, runs its tests, and runs a sweep of `scenario`. Returns
/// the path of the built executable.
///
/// The build uses a lock file from this repository, so that a new release of a dependency cannot break the test.
fn build_and_sweep(folder: &str, lock_file: &str, scenario: &str) -> PathBuf {
    let folder = fixture(folder);
    fs::copy(workspace().join(lock_file), folder.join("Cargo.lock")).expect("a lock file");
    // Releases generated crates of the same name, and Cargo would take the build of one for that of the other.
    let name = folder.file_name().expect("the folder is named after the crate");
    CommandOutput::run(cargo("clean", &folder).arg("--package").arg(name)).assert_code(0);
    let tested = CommandOutput::run(&mut cargo("test", &folder)).assert_code(0);
    let source = fs::read_to_string(folder.join("src/main.rs")).expect("the crate is a program");
    let tests = source.matches("#[test]").count();
    assert!(tests > 0 && tested.out.contains(&format!("{tests} passed")), "{}", tested.out);
    CommandOutput::run(&mut cargo("build", &folder)).assert_code(0);

    let program =
        target_folder().join("debug").join(name).with_extension(std::env::consts::EXE_EXTENSION);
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
    build_and_sweep("f659712/ledger", "Cargo.lock", "lossy");
    build_and_sweep("f9257e88/payments", "Cargo.lock", "swarm");
}

#[test]
#[ignore = "builds the simulator again: `.ci/run starters`"]
fn a_saved_regression_passes_until_its_bug_returns() {
    for folder in ["1ed99455/payments", "a6433aba/payments", "184e760f/payments"] {
        build_and_sweep(folder, "Cargo.lock", "swarm");
        let mut test = cargo("test", &fixture(folder));
        test.args(["--test", "highest"]).env("BUG", "1");
        let output = CommandOutput::run(&mut test).assert_code(101).words();
        assert!(output.contains("all_agree was violated"), "{output}");
        assert!(output.contains("This is a saved regression."), "{output}");
    }
}

#[test]
#[ignore = "builds the simulator again: `.ci/run starters`"]
fn the_generated_crate_of_each_workload_builds_and_sweeps() {
    for workload in ["register", "kv", "counter", "set", "log", "transactions"] {
        for release in ["f9257e88", "1ed99455", "a6433aba", "184e760f"] {
            build_and_sweep(&format!("{release}/{workload}_starter"), "Cargo.lock", "swarm");
        }
    }
    build_and_sweep("184e760f/appends_starter", "Cargo.lock", "swarm");
}

#[test]
#[ignore = "builds the simulator again: `.ci/run starters`"]
fn a_generated_async_node_builds_sweeps_and_replays() {
    assert_replays(
        &build_and_sweep("f659712/async_ledger", "Cargo.lock", "lossy"),
        "f659712",
        "async_node.json",
    );
    build_and_sweep("f9257e88/async_payments", "Cargo.lock", "swarm");
    build_and_sweep("1ed99455/async_payments", "Cargo.lock", "swarm");
    build_and_sweep("a6433aba/async_payments", "Cargo.lock", "swarm");
    build_and_sweep("184e760f/async_payments", "Cargo.lock", "swarm");
}

#[test]
#[ignore = "builds the simulator again: `.ci/run nightly starters`"]
fn a_generated_tokio_service_builds_sweeps_and_replays() {
    let program = build_and_sweep("f659712/shop/simulation", "runner/tokio/Cargo.lock", "faults");
    assert_replays(&program, "f659712", "tokio_service.json");
    build_and_sweep("f9257e88/shop/simulation", "runner/tokio/Cargo.lock", "faults");
    build_and_sweep("1ed99455/shop/simulation", "runner/tokio/Cargo.lock", "faults");
    build_and_sweep("a6433aba/shop/simulation", "runner/tokio/Cargo.lock", "faults");
    build_and_sweep("184e760f/shop/simulation", "runner/tokio/Cargo.lock", "faults");
}
