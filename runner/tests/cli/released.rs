//! Tests backward compatibility with the files that releases wrote. This module covers saved failures and shards.
//!
//! The fixtures represent files that users already have, so they must never be edited. See
//! `tests/released/README.md`.

mod crates;
mod scenarios;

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
    assert_replays(Path::new(SIM), "184e760f", "swarm_all.json");
}

#[test]
fn a_failure_of_a_long_run_replays() {
    assert_replays(Path::new(SIM), "184e760f", "long_run.json");
}

#[test]
fn a_failure_with_twins_replays() {
    assert_replays(Path::new(SIM), "184e760f", "twins.json");
}

#[test]
fn a_failure_whose_twin_had_the_name_of_an_unused_node_says_that_it_differs() {
    let output = replay(Path::new(SIM), "184e760f", "twins_and_all_links.json").assert_code(3);
    assert!(output.words().contains("NOT THE SAME RUN"), "{}", output.out);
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
    for failure in ["row.json", "shared_volume.json", "race_with_priorities.json"] {
        assert_replays(Path::new(SIM), "184e760f", failure);
    }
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
    assert_merges("184e760f", true);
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
