//! Tests that `--budget` stops the runs that are under way when time runs out.

use super::sandbox::{RAFT, Sandbox};

/// A scenario that runs practically forever, unless its only request is lost and the run fails early. That happens with
/// seed 25, but not with seeds 17 to 24.
const ENDLESS: &str = "\
protocol: raft
nodes: [A, B, C]
network: { latency: 1ms..10ms, loss: 30% }
script: [{ at: 2s, through: A, do: put x 1, expect: ok }]
limits: { events: 1000000000000 }
run: { for: 800000h, seeds: 17..100 }
expect: { always: [one_leader_per_term] }
";

#[test]
fn a_sweep_whose_first_seed_does_not_finish_is_inconclusive() {
    let sandbox = Sandbox::new();
    sandbox.write("endless.yaml", ENDLESS);
    let output = sandbox
        .sim(&["run", "endless.yaml", "--seeds=24..100", "--budget=1ms", "--jobs=2"])
        .assert_code(3);
    let words = output.words();
    assert!(words.contains("INCONCLUSIVE: the first seed did not finish"), "{output:#?}");
    assert!(words.contains("stopped by --budget: seeds 24 and 26"), "{output:#?}");
    // Slow seeds are claimed one at a time, so the second thread runs seed 25 while the first is stuck on seed 24.
    assert!(words.contains("seed 25 violated script, but the budget was over"), "{output:#?}");
}

#[test]
fn a_pass_says_how_many_of_the_requested_seeds_the_budget_allowed() {
    let sandbox = Sandbox::new();
    sandbox.write("raft.yaml", RAFT);
    let run = |flags: &[&str]| {
        sandbox.sim(&[&["run", "raft.yaml", "--jobs=1"], flags].concat()).assert_code(0).words()
    };
    let cut = run(&["--seeds=1000000", "--budget=1s"]);
    assert!(cut.contains("of the 1,000,000 requested seeds ran"), "{cut}");
    let complete = run(&["--seeds=2", "--budget=1h"]);
    assert!(!complete.contains("requested seeds"), "{complete}");
}

#[test]
fn each_scenario_of_a_folder_has_time_for_one_seed() {
    let sandbox = Sandbox::new();
    sandbox.write("some/a.yaml", ENDLESS);
    sandbox.write("some/b.yaml", RAFT);
    let output = sandbox.sim(&["run", "some", "--budget=1ns", "--jobs=1"]).assert_code(3);
    assert!(output.words().contains("stopped by --budget: seed 17"), "{output:#?}");
    assert_eq!(output.last_line(), "INCONCLUSIVE: 1 of 2 scenarios inconclusive", "{output:#?}");
}

#[test]
fn a_grid_names_the_cell_whose_seed_was_stopped() {
    let sandbox = Sandbox::new();
    sandbox.write(
        "grid.yaml",
        &format!("{ENDLESS}matrix: {{ run.for: [800000h, 5s] }}\nmeasure: [latency]"),
    );
    let output = sandbox.sim(&["run", "grid.yaml", "--seed=17", "--budget=1ms"]).assert_code(3);
    let verdict =
        "note: in [800000h]: stopped by --budget: seed 17 INCONCLUSIVE: 1 of 2 cells inconclusive";
    assert!(output.words().ends_with(verdict), "{output:#?}");
}

#[test]
fn a_run_that_outlasts_the_budget_of_a_search_neither_passes_nor_fails() {
    let sandbox = Sandbox::new();
    sandbox.write("endless.yaml", ENDLESS);
    for command in ["shrink", "explain"] {
        let output =
            sandbox.sim(&[command, "endless.yaml", "--seed=24", "--budget=1ms"]).assert_code(3);
        assert!(output.err.contains("did not finish within the budget"), "{output:#?}");
    }
}

/// Seed 25 fails early, but every variation of it that passes is endless.
#[test]
fn a_search_stops_the_runs_that_are_under_way() {
    let sandbox = Sandbox::new();
    sandbox.write("endless.yaml", ENDLESS);
    let explain = ["explain", "endless.yaml", "--seed=25", "--budget=1s", "--no-shrink"];
    let output = sandbox.sim(&explain).assert_code(0);
    assert!(output.err.starts_with("seed 25 violated script: "), "{output:#?}");
    assert!(output.words().contains("comparisons with other runs"), "{output:#?}");
}

#[test]
fn failing_fast_does_not_wait_for_later_seeds() {
    let sandbox = Sandbox::new();
    sandbox.write("endless.yaml", ENDLESS);
    let run = ["run", "endless.yaml", "--seeds=25..27", "--fail-fast", "--jobs=2"];
    let _ = sandbox.sim(&run).assert_code(1);
}
