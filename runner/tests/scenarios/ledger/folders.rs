//! Sweeps the scenarios in the folders of `tests/ledger`, on their own seeds and with all rows of their tables.
//!
//! | folder | what runs | compared with |
//! |---|---|---|
//! | `tables` | protocols under `faults: each` | `tables.txt` |
//! | `linux` | programs without a C library, whose runs are the same on every host | `linux.txt` |
//! | `host` | programs that read the host's glibc, shell or Python | the binary that `BASELINE` names, or else the debug build |
//! | `tokio` | the binary that `SERVICE` names, which is built if that is not set | `tokio.txt` |
//!
//! The column `runs` hashes the fingerprints of the sweeps, and `summary` their summaries.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

use serde_json::Value;
use sim_core::internal::hash::content;

use super::file::{Ledger, LedgerFile};
use super::summary::recorded_part;
use crate::{files_below, root, scenarios_in};

/// The files in `tests` that the scenarios run, and their paths in the folder of a sweep.
const PROGRAMS: [(&str, &str); 6] = [
    ("released/406f92bd/failures/counter", "counter"),
    ("released/184e760f/failures/broken", "broken"),
    ("ledger/linux/compose.yml", "compose.yml"),
    ("released/184e760f/failures/images/broken.tar", "images/broken.tar"),
    ("released/a6433aba/failures/locks", "locks"),
    ("released/1ed99455/failures/counter.py", "counter.py"),
];

#[test]
#[ignore = "takes long without optimisation: `.ci/run ledger`"]
fn tables_have_their_recorded_behaviour() {
    assert_recorded("tables", &sim("SIM"));
}

#[test]
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
#[ignore = "needs ptrace: `.ci/run linux`"]
fn programs_under_ptrace_have_their_recorded_behaviour() {
    assert_recorded("linux", &sim("SIM"));
}

#[test]
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
#[ignore = "needs ptrace: `.ci/run linux`"]
fn programs_of_the_host_under_ptrace_have_the_runs_of_the_baseline() {
    let runs = |variable| {
        let rows = measure("host", &sim(variable)).into_iter();
        Vec::from_iter(rows.map(|(name, hashes)| format!("{name} {}", hashes[0])))
    };
    assert_eq!(runs("SIM"), runs("BASELINE"));
}

#[test]
#[cfg(all(target_os = "linux", target_env = "gnu"))]
#[ignore = "builds the simulator again: `.ci/run service`"]
fn a_tokio_service_has_its_recorded_behaviour() {
    let build = || {
        let mut cargo = Command::new(env!("CARGO"));
        cargo.args([
            "build",
            "--locked",
            "--example=counter_service",
            "--target-dir=../../target/service",
        ]);
        let status = cargo.current_dir(root().join("runner/tokio")).status().expect("Cargo starts");
        assert!(status.success(), "the service cannot be built");
        "target/service/debug/examples/counter_service".into()
    };
    assert_recorded("tokio", &root().join(env::var_os("SERVICE").unwrap_or_else(build)));
}

/// Returns the binary that an environment variable names, or else the debug build.
fn sim(variable: &str) -> PathBuf {
    root().join(env::var_os(variable).unwrap_or_else(|| OsString::from(env!("CARGO_BIN_EXE_sim"))))
}

fn assert_recorded(folder: &str, program: &Path) {
    let path = root().join(format!("runner/tests/ledger/{folder}.txt"));
    let measured = measure(folder, program);
    LedgerFile { path, columns: &["runs", "summary"] }
        .bless_and_compare(measured.keys(), &measured);
}

fn measure(folder: &str, program: &Path) -> Ledger {
    let scenarios = scenarios_in(&root().join("runner/tests/ledger").join(folder));
    assert!(!scenarios.is_empty(), "{folder} has no scenarios");
    let row = |scenario: &PathBuf| {
        let summaries = sweep(program, scenario);
        let hash = |part: fn(&Value) -> String| {
            let parts = Vec::from_iter(summaries.iter().map(part));
            format!("{:016x}", content(&parts))
        };
        let name = scenario.file_stem().expect("a file has a name").to_string_lossy().into();
        (name, vec![hash(|summary| summary["fingerprint"].to_string()), hash(recorded_part)])
    };
    scenarios.iter().map(row).collect()
}

/// Runs a scenario beside copies of the programs, and returns the summary of its sweep or of each row.
fn sweep(program: &Path, scenario: &Path) -> Vec<Value> {
    let temporary = tempfile::tempdir().expect("a temporary folder");
    let folder = temporary.path();
    fs::create_dir(folder.join("images")).expect("the folder is writable");
    for (source, copy) in PROGRAMS {
        let source = root().join("runner/tests").join(source);
        fs::copy(source, folder.join(copy)).expect("the program can be copied");
    }
    fs::copy(scenario, folder.join("scenario.yaml")).expect("the scenario can be copied");
    let mut run = Command::new(program);
    run.args(["run", "scenario.yaml", "--quiet", "--jobs=1", "--max-failures=0"]);
    let output = run.env("SIM_CACHE_DIR", "").current_dir(folder).output().expect("sim starts");
    // An inconclusive sweep may not have run its programs at all.
    assert!(matches!(output.status.code(), Some(0 | 1)), "{scenario:?}: {output:?}");
    let mut files = files_below(folder, "json");
    files.retain(|file| file.ends_with("summary.json"));
    assert!(!files.is_empty(), "{scenario:?}: {output:?}");
    let read = |file| fs::read_to_string(file).expect("the summary can be read");
    files.iter().map(|file| read(file).parse().expect("a summary is JSON")).collect()
}
