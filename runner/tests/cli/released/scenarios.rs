//! Runs the scenarios that releases wrote: shrunk regressions, and the rows of tables.

use std::fs;
use std::process::Command;

use super::fixture;
use crate::sandbox::{CommandOutput, SIM};

/// Runs a scenario in the folder `failures` of a release.
fn run(release: &str, scenario: &str, flags: &[&str]) -> CommandOutput {
    let results = tempfile::tempdir().expect("a temporary folder");
    let mut run = Command::new(SIM);
    run.args(["run", scenario, "--color=never", "--out"]).arg(results.path()).args(flags);
    CommandOutput::run(run.current_dir(fixture(release).join("failures")))
}

fn run_regression(release: &str, name: &str, overrides: &[&str]) -> CommandOutput {
    let flags = Vec::from_iter(overrides.iter().flat_map(|setting| ["--set", setting]));
    run(release, &format!("shrunk_{name}.yaml"), &flags)
}

#[track_caller]
fn assert_violates(output: CommandOutput, property: &str) {
    let output = output.assert_code(1);
    let verdict = format!("FAILED: {property} was violated");
    assert!(output.last_line().starts_with(&verdict), "{}", output.out);
}

#[track_caller]
fn assert_regression_fails(release: &str, name: &str, property: &str) {
    assert_violates(run_regression(release, name, &[]), property);
}

#[track_caller]
fn assert_regression_passes(release: &str, name: &str, fix: &str, variations: u32) {
    let output = run_regression(release, name, &[fix]).assert_code(0).words();
    assert!(output.contains(&format!("no violation in {variations} variations")), "{output}");
}

#[test]
fn a_regression_fails_until_its_bug_is_fixed() {
    assert_regression_fails("a6433aba", "lost_write", "durable");
    for (release, name, property, variations) in [
        ("a6433aba", "raft", "one_vote_per_term", 200),
        ("184e760f", "long_run", "old_versions_collected", 200),
        ("184e760f", "twins", "one_ready_value", 470),
    ] {
        assert_regression_fails(release, name, property);
        assert_regression_passes(release, name, "config.flaw=null", variations);
    }
}

#[test]
fn the_variations_of_a_regression_find_what_its_exact_case_misses() {
    let faster = "network.latency=10ms";
    run_regression("a6433aba", "raft", &[faster, "regression=null"]).assert_code(0);
    assert_violates(run_regression("a6433aba", "raft", &[faster]), "one_vote_per_term");
}

#[test]
#[ignore = "needs ptrace: `.ci/run linux`"]
fn regressions_under_ptrace_fail_until_their_bugs_are_fixed() {
    assert_regression_fails("a6433aba", "project", "assertions");
    assert_regression_fails("184e760f", "shared_volume", "assertions");
    assert_regression_fails("a6433aba", "program_ending", "still_works");
    assert_regression_fails("a6433aba", "server_ending", "still_works");
    assert_regression_passes("a6433aba", "server_ending", "config.command=./broken serve", 2);
    for (release, name) in [("a6433aba", "race"), ("184e760f", "race_with_priorities")] {
        assert_regression_fails(release, name, "assertions");
        assert_regression_passes(release, name, "config.command=./broken race locked", 200);
    }
}

#[test]
fn the_saved_rows_of_a_protocol_pass() {
    let rows = fs::read_dir(fixture("184e760f/failures/raft_rows")).expect("the rows exist");
    let rows = Vec::from_iter(rows.map(|row| row.expect("the folder can be read").path()));
    assert_eq!(rows.len(), 12);
    for row in rows {
        run("184e760f", row.to_str().expect("the path is UTF-8"), &["--seeds=2"]).assert_code(0);
    }
}

#[test]
#[ignore = "needs ptrace: `.ci/run linux`"]
fn the_saved_rows_of_a_server_under_ptrace_keep_their_verdicts() {
    let run_row = |row| run("184e760f", &format!("server_rows/{row}.yaml"), &[]);
    for row in ["001-all-no-fault", "002-n0-kill", "004-n0-pause", "005-n0-held-messages"] {
        run_row(row).assert_code(0);
    }
    for row in ["003-n0-power-cut", "006-n0-restart"] {
        assert_violates(run_row(row), "unique_ids");
    }
}
