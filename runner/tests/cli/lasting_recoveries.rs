//! Tests what a smoke test has to show after a fault, and the figures that a table derives from its runs.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use super::containers::expect;
use super::sandbox::Sandbox;
use super::smoke_tests::{IDLE, KILL, REQUEST, SERVE, after_restart, only, row, seconds, shop};

/// Counts the runs of a smoke test in `$n`.
const COUNT: &str = "n=0; [ ! -e /v/n ] || read n </v/n; n=$((n + 1)); echo $n >/v/n";

/// Runs one seed of the rows with this fault, and returns the report.
#[track_caller]
fn table(sandbox: &Sandbox, fault: &str, flags: &[&str], code: i32) -> String {
    let rows = only(&[fault]);
    let run = [&["run", "a.yaml", "--seeds=1", "--set", &rows], flags].concat();
    sandbox.sim(&run).assert_code(code).words()
}

/// Creates a project whose smoke test fails if `condition` holds for the number of its run since the restart.
fn failing_if(condition: &str) -> Sandbox {
    let smoke = format!("{REQUEST}; [ -e /v/hurt ] || exit 0; {COUNT}; exit $(({condition}))");
    shop(&after_restart(": >/v/hurt"), IDLE, &smoke)
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_recovery_needs_five_passes_in_a_row_or_twenty_after_a_relapse_under_ptrace() {
    let failure = "still failed 15s after all faults (`run.ending.limit`), although it had passed";
    expect(&failing_if("n % 5 == 0"), &[KILL], 1, failure);
    expect(&failing_if("n == 3 || n % 18 == 0"), &[KILL], 1, failure);
    // Each connection of a pool may fail once.
    expect(&failing_if("n == 3 || n == 6 || n > 40"), &[KILL], 0, "PASSED");
    expect(&failing_if("n < 4 || n > 12"), &[KILL], 0, "PASSED");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_run_that_hangs_after_a_fault_does_not_lengthen_the_outage_under_ptrace() {
    let sandbox = &shop(SERVE, IDLE, &format!("{REQUEST} || {IDLE}"));
    table(sandbox, "kill", &[], 0);
    let kill = row(sandbox, "kill");
    assert!((10..=11).contains(&seconds(&kill["outage_ns"])), "{kill:?}");
    assert!(seconds(&kill["recovery_ns"]) < 2, "{kill:?}");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_lost_message_does_not_end_a_slow_run_under_ptrace() {
    let sandbox = &shop(SERVE, IDLE, "peer db 80 0");
    let lossy = ["network.loss=20%", "config.test_interval=100ms", "run.for=10s"];
    expect(sandbox, &lossy, 0, "100% of");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_row_says_that_the_passes_stay_slow_under_ptrace() {
    let slow_while = |condition: &str| {
        let delay =
            format!("[ -e /v/hurt ] || exit 0; {COUNT}; [ $(({condition})) = 0 ] || sleep 2");
        shop(&after_restart(": >/v/hurt"), IDLE, &format!("{REQUEST}; {delay}"))
    };
    let sandbox = &slow_while("1");
    let text = table(sandbox, "kill", &["--format=junit=junit.xml"], 0);
    assert!(text.contains("x slower"), "{text}");
    assert!(sandbox.read("junit.xml").contains("times as long as before the fault"));
    let recovery = &sandbox.json("results/a/matrix.json")["cells"][1]["facts"]["recovery"];
    assert!(
        recovery["has_ended"] == false && recovery["slowdown"].as_u64() > Some(5),
        "{recovery}"
    );

    let text = table(&slow_while("n < 3"), "kill", &[], 0);
    assert!(!text.contains("slower"), "{text}");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_smoke_test_that_wears_out_blames_no_fault_under_ptrace() {
    let sandbox = &shop(SERVE, IDLE, &format!("{COUNT}; [ $n -le 16 ]; {REQUEST}"));
    // A row without a long fault has too few runs.
    let text = table(sandbox, "long outage", &["--set=config.test_interval=5s"], 3);
    for part in ["began to fail after 16 passes", "`config.test_interval`", "no fault was tried"] {
        assert!(text.contains(part), "{text}");
    }
    table(sandbox, "long outage", &["--set=config.test_interval=30s"], 0);
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_table_never_asks_for_a_smoke_test_that_exists_under_ptrace() {
    let text = table(&shop(SERVE, IDLE, "exit 1"), "kill", &[], 1);
    assert!(!text.contains("add a test command"), "{text}");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn drivers_slow_down_but_a_smoke_test_keeps_its_interval_under_ptrace() {
    let sandbox = &shop(SERVE, IDLE, REQUEST);
    let settings = [
        "config.tests.serial_driver_a={ on: web, run: ls }",
        "config.test_interval=250ms",
        "run.slow_load=[{ from: 0s, until: 4s }]",
    ];
    let flags = settings.iter().flat_map(|it| ["--set", it]);
    let replay = ["replay", "a.yaml", "--seed=0", "--kind=note", "--all"];
    let trace = sandbox.sim(&Vec::from_iter(replay.into_iter().chain(flags))).assert_code(0).out;
    assert_eq!(trace.matches("serial_driver_a on web starts").count(), 4, "{trace}");
    assert!(trace.matches("smoke on web starts").count() > 12, "{trace}");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_busy_loop_is_slowed_down_and_named_under_ptrace() {
    let retrying = |delay: &str| {
        let wait = format!(
            "until peer db 80 0 >/v/out; read r </v/out; [ $r = served ]; do {delay}; done"
        );
        shop(SERVE, &format!("while sleep 1; do {wait}; done"), REQUEST)
    };
    let outage = "faults=[{ kill: db, at: 500ms, until: 2s }]";
    let sandbox = &retrying("echo retrying");
    expect(sandbox, &[outage], 0, "name lookups of web failed about");
    let replay = ["replay", "a.yaml", "--seed=0", "--kind=note", "--all", "--set", outage];
    let attempts = sandbox.sim(&replay).assert_code(0).out.matches("retrying").count();
    assert!((100..=120).contains(&attempts), "{attempts}");

    let text =
        retrying("sleep 0.2").sim(&["run", "a.yaml", "--set", outage]).assert_code(0).words();
    assert!(!text.contains("lookups"), "{text}");
}
