//! Tests backward compatibility with the saved failures, shards and starters that releases generated.
//!
//! The fixtures represent files that users already have, so they must never be edited. See
//! `tests/released/README.md`.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::Value;
use sim_core::hash::content;

use super::sandbox::{CommandOutput, SIM, Sandbox};

fn workspace() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the runner is in the workspace")
}

fn fixture(path: &str) -> PathBuf {
    workspace().join("runner/tests/released").join(path)
}

fn saved_failure(release: &str, failure: &str) -> Value {
    let saved = fs::read_to_string(fixture(release).join("failures").join(failure));
    saved.expect("the saved failure exists").parse().expect("a saved failure is JSON")
}

fn replay(program: &Path, release: &str, failure: &str) -> CommandOutput {
    let mut replay = Command::new(program);
    replay.args(["replay", failure, "--color=never"]);
    CommandOutput::run(replay.current_dir(fixture(release).join("failures")))
}

/// Replays a saved failure with `program`, and asserts that the same violation occurs at the same event as in the
/// original run.
fn assert_replays(program: &Path, release: &str, failure: &str) {
    let saved = saved_failure(release, failure);
    let output = replay(program, release, failure).assert_code(1).words();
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
    assert_replays(Path::new(SIM), "1ed99455", "swarm_all.json");
    assert_replays(Path::new(SIM), "a6433aba", "swarm_all.json");
}

#[test]
fn failures_of_the_ending_replay() {
    assert_replays(Path::new(SIM), "a6433aba", "stuck.json");
    assert_replays(Path::new(SIM), "a6433aba", "lost_write.json");
}

#[test]
#[ignore = "needs ptrace: `.ci/run linux`"]
fn failures_under_ptrace_replay() {
    assert_replays(Path::new(SIM), "f9257e88", "linux_program.json");
    assert_replays(Path::new(SIM), "f9257e88", "server.json");
    assert_replays(Path::new(SIM), "1ed99455", "server.json");
    for failure in ["server_ending.json", "program_ending.json", "race.json", "project.json"] {
        assert_replays(Path::new(SIM), "a6433aba", failure);
    }
}

/// Runs a scenario that release `a6433aba` shrank, with these overrides.
fn run_regression(name: &str, overrides: &[&str]) -> CommandOutput {
    let results = tempfile::tempdir().expect("a temporary folder");
    let mut run = Command::new(SIM);
    run.args(["run", &format!("shrunk_{name}.yaml"), "--color=never", "--out"]).arg(results.path());
    run.args(overrides.iter().flat_map(|setting| ["--set", setting]));
    CommandOutput::run(run.current_dir(fixture("a6433aba/failures")))
}

#[track_caller]
fn assert_regression_fails(name: &str, overrides: &[&str], property: &str) {
    let output = run_regression(name, overrides).assert_code(1);
    let verdict = format!("FAILED: {property} was violated");
    assert!(output.last_line().starts_with(&verdict), "{}", output.out);
}

#[track_caller]
fn assert_regression_passes(name: &str, fix: &str, variations: u32) {
    let output = run_regression(name, &[fix]).assert_code(0).words();
    assert!(output.contains(&format!("no violation in {variations} variations")), "{output}");
}

#[test]
fn a_regression_fails_until_its_bug_is_fixed() {
    assert_regression_fails("lost_write", &[], "durable");
    assert_regression_fails("raft", &[], "one_vote_per_term");
    assert_regression_passes("raft", "config.flaw=null", 200);
}

#[test]
fn the_variations_of_a_regression_find_what_its_exact_case_misses() {
    let faster = "network.latency=10ms";
    run_regression("raft", &[faster, "regression=null"]).assert_code(0);
    assert_regression_fails("raft", &[faster], "one_vote_per_term");
}

#[test]
#[ignore = "needs ptrace: `.ci/run linux`"]
fn regressions_under_ptrace_fail_until_their_bugs_are_fixed() {
    assert_regression_fails("project", &[], "assertions");
    assert_regression_fails("program_ending", &[], "still_works");
    assert_regression_fails("server_ending", &[], "still_works");
    assert_regression_passes("server_ending", "config.command=./broken serve", 2);
    assert_regression_fails("race", &[], "assertions");
    assert_regression_passes("race", "config.command=./broken race locked", 200);
}

/// Returns a file of the host that the saved run read, and that is missing or different here. This does not ask `sim`,
/// because a bug in its comparison would then switch the test off.
fn differing_host_file(saved: &Value) -> Option<&String> {
    let hash = |bytes: Vec<u8>| {
        format!("{:016x}", bytes.chunks(1 << 20).fold(0_u64, |hash, chunk| content(&(hash, chunk))))
    };
    let image = saved["image"].as_object().expect("the saved failure lists its files");
    // The fixtures were recorded in /tmp, and a saved failure can list its own program by that path.
    let mut host_files =
        image.keys().filter(|path| path.starts_with('/') && !path.starts_with("/tmp/"));
    host_files.find(|path| !fs::read(path).is_ok_and(|bytes| image[*path] == hash(bytes)))
}

#[test]
#[ignore = "needs ptrace: `.ci/run linux`"]
#[expect(clippy::print_stdout, reason = "`.ci/run` lists what could not be compared")]
fn failures_of_glibc_and_python_under_ptrace_replay() {
    // In this release, a run of Python depends on whether the processor can trap `cpuid`.
    let processor = fs::read_to_string("/proc/cpuinfo").expect("this is Linux");
    let cpuid = if processor.contains("cpuid_fault") { "trapped" } else { "rewritten" };
    for (release, failure) in [
        ("1ed99455", "threads.json"),
        ("1ed99455", &format!("python_cpuid_{cpuid}.json")),
        ("a6433aba", "glibc_race.json"),
        ("a6433aba", "deadlock.json"),
    ] {
        match differing_host_file(&saved_failure(release, failure)) {
            None => assert_replays(Path::new(SIM), release, failure),
            Some(file) => {
                println!("SKIPPED: the exact replay of {failure}, because {file} differs");
                let output = replay(Path::new(SIM), release, failure);
                assert!(matches!(output.code, Some(1..=3)), "it must not pass: {output:?}");
            }
        }
    }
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
    assert_merges("f9257e88", false);
    assert_merges("1ed99455", false);
    assert_merges("a6433aba", true);
}

fn assert_merges(release: &str, has_endings: bool) {
    let (sandbox, shards) = (Sandbox::new(), fixture(release).join("shards"));
    let merged =
        sandbox.sim(&["merge", shards.to_str().expect("the path is UTF-8")]).assert_code(0);
    assert_eq!(merged.words().contains("seeds without an ending"), !has_endings, "{}", merged.out);
    let new = sandbox.json("results/partition/summary.json");
    let old = fs::read_to_string(shards.join("summary.json")).expect("the summary exists");
    let old: Value = serde_json::from_str(&old).expect("a summary is JSON");
    for key in ["seeds", "verdict", "fingerprint", "simulated_ns", "properties", "exercised"] {
        assert_extends(&new[key], &old[key], key);
    }
}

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
    for folder in ["1ed99455/payments", "a6433aba/payments"] {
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
        for release in ["f9257e88", "1ed99455", "a6433aba"] {
            build_and_sweep(&format!("{release}/{workload}_starter"), "Cargo.lock", "swarm");
        }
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
    build_and_sweep("1ed99455/async_payments", "Cargo.lock", "swarm");
    build_and_sweep("a6433aba/async_payments", "Cargo.lock", "swarm");
}

#[test]
#[ignore = "builds the simulator again: `.ci/run nightly starters`"]
fn a_generated_tokio_service_builds_sweeps_and_replays() {
    let program = build_and_sweep("f659712/shop/simulation", "runner/tokio/Cargo.lock", "faults");
    assert_replays(&program, "f659712", "tokio_service.json");
    build_and_sweep("f9257e88/shop/simulation", "runner/tokio/Cargo.lock", "faults");
    build_and_sweep("1ed99455/shop/simulation", "runner/tokio/Cargo.lock", "faults");
    build_and_sweep("a6433aba/shop/simulation", "runner/tokio/Cargo.lock", "faults");
}
