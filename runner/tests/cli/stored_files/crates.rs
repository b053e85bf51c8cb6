//! Builds the starters and the examples of the latest release, runs their tests, and checks the stored files of their
//! protocols.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use super::stored::{LATEST, Runner, WORKLOAD_STARTERS, tests_folder};
use super::{check_each, check_with};
use crate::sandbox::CommandOutput;

const TOKIO_STARTER: &str = "shop/simulation";

fn workspace() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the runner is in the workspace")
}

/// All crates share this folder, so that the simulator is only built once for them.
fn target_folder() -> PathBuf {
    workspace().join("target/starters")
}

/// Returns a command of Cargo for a crate, with the crate's own manifest and profiles.
///
/// It uses a lock file from this repository, so that a new release of a dependency cannot break the test.
fn cargo(command: &str, name: &str) -> Command {
    let folder = tests_folder().join("released").join(LATEST).join(name);
    let lock_file = if name == TOKIO_STARTER { "runner/tokio/Cargo.lock" } else { "Cargo.lock" };
    fs::copy(workspace().join(lock_file), folder.join("Cargo.lock")).expect("a lock file");
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args([command, "--target-dir"]).arg(target_folder()).current_dir(folder);
    cargo
}

fn assert_tests_pass(cargo_test: &mut Command) {
    let output = CommandOutput::run(cargo_test).assert_code(0);
    let results =
        Vec::from_iter(output.out.lines().filter(|line| line.starts_with("test result:")));
    assert!(!results.is_empty(), "{}", output.out);
    assert!(results.iter().all(|line| !line.contains(" 0 passed")), "{}", output.out);
}

fn check_stored_files(name: &'static str) {
    CommandOutput::run(&mut cargo("build", name)).assert_code(0);
    let package = Path::new(name).file_name().expect("the folder is named after the crate");
    let program = target_folder().join("debug").join(package);
    check_with(Runner::Crate(name), &program.with_extension(std::env::consts::EXE_EXTENSION));
}

#[test]
#[ignore = "builds the simulator again: `.ci/run starters`"]
fn the_starters_and_the_examples_pass_their_tests_and_run_their_files() {
    for name in ["payments", "async_payments", "abd"] {
        assert_tests_pass(&mut cargo("test", name));
        check_stored_files(name);
    }
    for name in WORKLOAD_STARTERS {
        assert_tests_pass(&mut cargo("test", name));
    }
}

#[test]
#[ignore = "builds the simulator again: `.ci/run starters`"]
fn every_regression_of_a_test_fails_until_its_bug_is_fixed() {
    check_each(
        |file| file.runner == Runner::Test,
        |file| {
            let regressions = tempfile::tempdir().expect("a temporary folder");
            let copy = regressions.path().join(file.path.file_name().expect("a file has a name"));
            fs::copy(&file.path, copy).expect("the regression can be copied");
            let mut test = cargo("test", "payments");
            assert_tests_pass(test.arg("--test=highest").env("REGRESSIONS", regressions.path()));
            let output = CommandOutput::run(test.env("BUG", "1")).assert_code(101).words();
            assert!(output.contains(&format!("{} was violated", file.property())), "{output}");
            assert!(output.contains("This is a saved regression."), "{output}");
        },
    );
}

#[test]
#[ignore = "builds each starter again: `.ci/run nightly starters`"]
fn the_scenarios_of_each_workload_open() {
    WORKLOAD_STARTERS.into_iter().for_each(check_stored_files);
}

#[test]
#[cfg(any(target_os = "macos", target_env = "gnu"))]
#[ignore = "builds the simulator again: `.ci/run nightly starters`"]
fn the_example_with_hash_maps_passes() {
    let flags = ["--features=seed-hash-maps", "--test=examples", "hash_maps"];
    assert_tests_pass(cargo("test", "abd").args(flags));
}

#[test]
#[ignore = "builds the simulator again: `.ci/run nightly starters`"]
fn the_tokio_service_passes_its_tests_and_runs_its_files() {
    assert_tests_pass(&mut cargo("test", TOKIO_STARTER));
    check_stored_files(TOKIO_STARTER);
}
