//! Tests `faults: each` in a `sim_runner::Test`.

use sim_protocols::two_phase_commit::TwoPhaseCommitSubject;
use sim_runner::prelude::*;
use sim_runner::{TestError, TestErrorKind};

fn try_run(test: Test) -> Result<(), TestError> {
    let folder = tempfile::tempdir().expect("a temporary folder");
    test.seeds(2).regressions(&folder).try_run()
}

fn table() -> Test {
    Test::of::<TwoPhaseCommitSubject>().scenario("faults: each")
}

#[test]
fn a_test_runs_every_row_and_names_the_one_that_fails() {
    try_run(table()).expect("the protocol survives each fault");
    let error = try_run(table().set("expect.answered_within=1s")).expect_err("it blocks");
    assert_eq!(error.kind(), TestErrorKind::Violated("answered_within"));
    assert!(error.to_string().contains("(coordinator, kill), seed 0"), "{error}");
}

#[test]
fn a_table_without_a_fault_does_not_pass() {
    let nodes = "nodes=[{ name: A, no_random_faults: true }, { name: B, no_random_faults: true }]";
    let error = try_run(table().set(nodes)).expect_err("no fault was tried");
    assert_eq!(error.kind(), TestErrorKind::Inconclusive);
    assert!(error.to_string().contains("every fault was skipped"), "{error}");
}
