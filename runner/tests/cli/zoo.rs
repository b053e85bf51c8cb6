//! `sim zoo`: searches for the known flaws.

use super::place::{Place, RING};

const EXAMPLES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/examples");

#[test]
fn a_flaw_of_an_own_protocol_is_found_with_any_number_of_threads() {
    let place = Place::new();
    let hunt = |jobs: &str| {
        place.lock(&["zoo", "lease", "--scenarios", EXAMPLES, "--searches=4", "--jobs", jobs])
    };
    let said = hunt("1").ends_with(0);
    assert_eq!(
        said.last_line(),
        "PASSED: every search found its flaw (1 flaw), and nothing else failed"
    );
    assert!(said.out.contains("\n  violates `one_holder` in scenario lock\n"), "{}", said.out);
    assert_eq!(said.out, hunt("3").ends_with(0).out);
    assert!(!place.at("results").exists(), "a table of one flaw takes the place of none");
}

#[test]
fn a_flaw_that_is_not_found_is_reported_and_ends_with_1() {
    let place = Place::new();
    let hunt = || place.ring(&["zoo", "keeps_a_copy", "--fast", "--quiet"]);
    let why = "error: the scenario of the flaw keeps_a_copy is missing: scenarios/my_ring.yaml";
    assert!(hunt().ends_with(2).err.starts_with(why));
    place.write("scenarios/my_ring.yaml", RING);
    let _ = hunt().ends_with(0);
    // The flaw acts when the token is passed on for the twentieth time, and this run is shorter.
    place.write("scenarios/my_ring.yaml", &RING.replace("for: 3s", "for: 10ms"));
    let said = hunt().ends_with(1);
    let why = "keeps_a_copy was not found by my_ring in 10000 seeds starting at 0";
    assert!(said.out.contains(why), "{}", said.out);
}

#[test]
fn a_flaw_that_is_unknown_or_not_checked_is_rejected() {
    let place = Place::new();
    place.write("scenarios/my_ring.yaml", RING);
    let said = place.ring(&["zoo", "keeps_copy"]).ends_with(2);
    assert!(said.err.contains("unknown flaw `keeps_copy`"), "{}", said.err);
    assert!(said.err.contains("keeps_a_copy"), "{}", said.err);
    let said = place.ring(&["zoo", "looks_outside"]).ends_with(2);
    let why = "looks_outside violates determinism, which my_ring does not check";
    assert!(said.err.contains(why), "{}", said.err);
}
