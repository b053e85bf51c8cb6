//! Tests backward compatibility with the saved failures, shards and starters that releases generated.
//!
//! The fixtures represent files that users already have, so they must never be edited. See
//! `tests/released/README.md`.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::Value;

use super::sandbox::{CommandOutput, SIM, Sandbox};

fn workspace() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the runner is in the workspace")
}

fn fixture(path: &str) -> PathBuf {
    workspace().join("runner/tests/released").join(path)
}

/// Replays a saved failure with `program`, and asserts that the same violation occurs at the same event as in the
/// original run.
fn assert_replays(program: &Path, release: &str, failure: &str) {
    let folder = fixture(release).join("failures");
    let saved = fs::read_to_string(folder.join(failure)).expect("the saved failure exists");
    let saved: Value = serde_json::from_str(&saved).expect("a saved failure is JSON");
    let mut replay = Command::new(program);
    replay.args(["replay", failure, "--color=never"]).current_dir(folder);
    let output = CommandOutput::run(&mut replay).assert_code(1).words();
    let property = saved["property"].as_str().expect("a saved failure names its property");
    let catalogue = sim_runner::Catalogue::standard();
    let protocol = catalogue.entries().find(|it| saved["scenario"]["protocol"] == it.name());
    let property = protocol.map_or(property, |it| it.renames().property(property));
    assert!(output.contains(&format!("VIOLATED: {property}")), "{failure}: {output}");
    // If the violation is only detected at the end of the run, the output has no event number to compare. Exit code 1
    // still shows that all events matched the saved ones.
    let violation = &saved["violation"];
    let at_end = violation["node"].is_null() && output.contains("Detected at the end of the run.");
    assert!(at_end || output.contains(&format!("event {}", violation["event"])), "{output}");
}

#[test]
fn a_failure_of_a_wasi_program_replays() {
    assert_replays(Path::new(SIM), "f659712", "wasi_program.json");
}

#[test]
fn failures_of_protocols_that_embed_raft_replay() {
    assert_replays(Path::new(SIM), "f659712", "kraft.json");
    assert_replays(Path::new(SIM), "f659712", "transfers.json");
}

#[test]
fn a_failure_of_swarm_all_replays() {
    assert_replays(Path::new(SIM), "f9257e88", "swarm_all.json");
}

#[test]
#[ignore = "needs ptrace: `.ci/run linux`"]
fn failures_under_ptrace_replay() {
    assert_replays(Path::new(SIM), "f9257e88", "linux_program.json");
    assert_replays(Path::new(SIM), "f9257e88", "server.json");
}

/// Asserts that `new` has every key of `old` with the same value. It may have further keys.
fn assert_extends(new: &Value, old: &Value, path: &str) {
    match old {
        Value::Object(fields) => {
            for (key, old) in fields {
                assert_extends(&new[key], old, &format!("{path}.{key}"));
            }
        }
        Value::Array(items) => {
            assert_eq!(new.as_array().map(Vec::len), Some(items.len()), "{path}");
            for (index, old) in items.iter().enumerate() {
                assert_extends(&new[index], old, &format!("{path}[{index}]"));
            }
        }
        _ => assert_eq!(new, old, "{path}"),
    }
}

#[test]
fn shards_merge_into_the_results_that_their_release_reported() {
    let (sandbox, shards) = (Sandbox::new(), fixture("f9257e88/shards"));
    sandbox.sim(&["merge", shards.to_str().expect("the path is UTF-8")]).assert_code(0);
    let new = sandbox.json("results/partition/summary.json");
    let old = fs::read_to_string(shards.join("summary.json")).expect("the summary exists");
    let old: Value = serde_json::from_str(&old).expect("a summary is JSON");
    for key in ["seeds", "verdict", "fingerprint", "simulated_ns", "properties", "exercised"] {
        assert_extends(&new[key], &old[key], key);
    }
}

/// Builds a generated crate with its own manifest and profiles, runs its tests, and runs a sweep of `scenario`. Returns
/// the path of the built executable.
///
/// The build uses a lock file from this repository, so that a new release of a dependency cannot break the test.
fn build_and_sweep(folder: &str, lock_file: &str, scenario: &str) -> PathBuf {
    let folder = fixture(folder);
    fs::copy(workspace().join(lock_file), folder.join("Cargo.lock")).expect("a lock file");
    let target = workspace().join("target/starters");
    let cargo = |command: &str| {
        let mut cargo = Command::new(env!("CARGO"));
        CommandOutput::run(cargo.args([command, "--target-dir"]).arg(&target).current_dir(&folder))
            .assert_code(0)
    };
    let tested = cargo("test");
    let source = fs::read_to_string(folder.join("src/main.rs")).expect("the crate is a program");
    let tests = source.matches("#[test]").count();
    assert!(tests > 0 && tested.out.contains(&format!("{tests} passed")), "{}", tested.out);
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
    build_and_sweep("f659712/ledger", "Cargo.lock", "lossy");
    build_and_sweep("f9257e88/payments", "Cargo.lock", "swarm");
}

#[test]
#[ignore = "builds the simulator again: `.ci/run starters`"]
fn the_generated_crate_of_each_workload_builds_and_sweeps() {
    for workload in ["register", "kv", "counter", "set", "log", "transactions"] {
        build_and_sweep(&format!("f9257e88/{workload}_starter"), "Cargo.lock", "swarm");
    }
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
}

#[test]
#[ignore = "builds the simulator again: `.ci/run nightly starters`"]
fn a_generated_tokio_service_builds_sweeps_and_replays() {
    let program = build_and_sweep("f659712/shop/simulation", "runner/tokio/Cargo.lock", "faults");
    assert_replays(&program, "f659712", "tokio_service.json");
    build_and_sweep("f9257e88/shop/simulation", "runner/tokio/Cargo.lock", "faults");
}
