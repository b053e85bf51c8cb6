//! Tests `sim zoo`, which checks that each known bug is detected.

use super::sandbox::{RING, Sandbox};

const EXAMPLES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/examples");

#[test]
fn a_custom_flaw_is_found_with_any_number_of_threads() {
    let sandbox = Sandbox::new();
    let hunt = |jobs: &str| {
        sandbox.lock(&["zoo", "lease", "--scenarios", EXAMPLES, "--searches=4", "--jobs", jobs])
    };
    let output = hunt("1").assert_code(0);
    assert_eq!(
        output.last_line(),
        "PASSED: every search found its flaw (1 flaw), and nothing else failed"
    );
    assert!(output.out.contains("\n  violates `one_holder` in scenario lock\n"), "{}", output.out);
    assert_eq!(output.out, hunt("3").assert_code(0).out);
    assert!(!sandbox.at("results").exists(), "a partial table is not saved");
}

#[test]
fn a_flaw_that_is_not_found_is_reported_and_exits_with_1() {
    let sandbox = Sandbox::new();
    let hunt = || sandbox.ring(&["zoo", "keeps_a_copy", "--fast", "--quiet"]);
    let why = "error: the scenario of the flaw keeps_a_copy is missing: scenarios/my_ring.yaml";
    assert!(hunt().assert_code(2).err.starts_with(why));
    sandbox.write("scenarios/my_ring.yaml", RING);
    let _ = hunt().assert_code(0);
    // Shorten the run so that the bug cannot be found. The bug occurs only when a node passes the token for the
    // twentieth time.
    sandbox.write("scenarios/my_ring.yaml", &RING.replace("for: 3s", "for: 10ms"));
    let output = hunt().assert_code(1);
    let why = "keeps_a_copy was not found by my_ring in 10000 seeds starting at 0";
    assert!(output.out.contains(why), "{}", output.out);
}

#[test]
fn a_flaw_that_is_unknown_or_not_checked_is_rejected() {
    let sandbox = Sandbox::new();
    sandbox.write("scenarios/my_ring.yaml", RING);
    let output = sandbox.ring(&["zoo", "keeps_copy"]).assert_code(2);
    assert!(output.err.contains("unknown flaw `keeps_copy`"), "{}", output.err);
    assert!(output.err.contains("keeps_a_copy"), "{}", output.err);
    let output = sandbox.ring(&["zoo", "looks_outside"]).assert_code(2);
    let why = "looks_outside violates determinism, which my_ring does not check";
    assert!(output.err.contains(why), "{}", output.err);
}
