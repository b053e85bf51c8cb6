//! Tests the promise for stored files: each one opens, and each saved failure and regression still shows its bug.
//!
//! The tests walk [the files of all releases](stored), so a new fixture needs no code. The fixtures represent files that
//! users have, and must never be edited. See `tests/released/README.md`.

mod checks;
mod crates;
mod current_names;
mod stored;

use std::panic::catch_unwind;
use std::path::Path;

use self::stored::{Kind, Runner, StoredFile};
use super::sandbox::fastest_sim;

/// Applies `check` to the selected files, and then names all for which it has panicked.
fn check_each(
    is_selected: impl Fn(&StoredFile) -> bool,
    check: impl Fn(&StoredFile) + std::panic::RefUnwindSafe,
) {
    let files = Vec::from_iter(stored::all().into_iter().filter(is_selected));
    assert!(!files.is_empty(), "no stored file was selected");
    let failed = files.iter().filter(|file| catch_unwind(|| check(file)).is_err());
    let failed = Vec::from_iter(failed.map(|file| file.name.as_str()));
    assert!(failed.is_empty(), "of {} stored files, these failed: {failed:#?}", files.len());
}

/// Checks the files of one kind that `sim` can run without `ptrace`.
fn check_built_in(kind: Kind) {
    let is_selected = |file: &StoredFile| file.kind == kind && file.runner == Runner::BuiltIn;
    check_each(is_selected, |file| checks::check(file, &fastest_sim()));
}

/// Checks all files of a runner with `program`.
fn check_with(runner: Runner, program: &Path) {
    check_each(|file| file.runner == runner, |file| checks::check(file, program));
}

#[test]
fn every_scenario_opens() {
    check_built_in(Kind::Scenario);
}

#[test]
fn every_saved_failure_violates_its_property() {
    check_built_in(Kind::SavedFailure);
}

#[test]
fn every_regression_fails_until_its_bug_is_fixed() {
    check_built_in(Kind::Regression);
}

#[test]
fn all_shards_merge_into_the_results_that_they_store() {
    check_built_in(Kind::Shards);
}

#[test]
fn every_summary_keeps_its_folder() {
    check_built_in(Kind::Summary);
}

#[test]
fn every_learner_keeps_their_progress() {
    check_built_in(Kind::Progress);
}

#[test]
#[ignore = "needs ptrace: `.ci/run linux`"]
fn the_files_of_programs_under_ptrace_open_and_show_their_bugs() {
    check_with(Runner::Ptrace, &fastest_sim());
}

#[test]
#[ignore = "needs ptrace: `.ci/run linux`"]
fn the_files_of_servers_under_ptrace_open() {
    check_each(|file| file.runner == Runner::Server, checks::opens_without_its_server);
}

#[test]
fn the_variations_of_a_regression_find_what_its_exact_case_misses() {
    check_each(
        |file| file.name == "released/a6433aba/failures/shrunk_raft.yaml",
        |file| {
            let run = |flags: &[&str]| {
                checks::sweep(
                    file,
                    &fastest_sim(),
                    &[&["--set=network.latency=10ms"], flags].concat(),
                )
            };
            run(&["--set=regression=null"]).assert_code(0);
            checks::assert_violates(&run(&[]).assert_code(1), &file.property());
        },
    );
}
