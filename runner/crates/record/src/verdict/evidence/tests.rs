use super::*;

const TIMEOUT: RequestEnd<'_> = RequestEnd::Failed(None);

/// Returns the name of each gap, and whether it prevents a pass.
fn gaps(evidence: &RequestEvidence) -> Vec<(&'static str, bool)> {
    evidence.gaps().iter().map(|gap| (gap.name(), gap.prevents_pass())).collect()
}

#[test]
fn a_write_must_reach_a_read() {
    let of = |flows: &[DataFlow]| {
        let mut evidence = RequestEvidence::default();
        flows.iter().for_each(|flow| evidence.add_flow(*flow));
        gaps(&evidence)
    };
    let (write, read) = (DataFlow::write, DataFlow::read);
    assert_eq!(of(&[write(true), read(true), write(false), read(false)]), []);
    assert_eq!(of(&[write(false), read(true)]), []);
    assert_eq!(of(&[write(false), read(false)]), [("no_write_succeeded", true)]);
    assert_eq!(of(&[write(true), read(false)]), [("no_write_observed", true)]);
    assert_eq!(of(&[write(true)]), [("only_writes", false)]);
    assert_eq!(of(&[read(false)]), [("only_reads", false)]);
    assert_eq!(of(&[write(true), DataFlow::OTHER]), []);
}

#[test]
fn a_kind_of_request_must_be_answered_unless_it_is_rare() {
    let mut evidence = RequestEvidence::default();
    (1..ENOUGH_FAILURES).for_each(|_| evidence.count("cas", TIMEOUT));
    assert_eq!(gaps(&evidence), [("always_failed", false)]);
    evidence.count("cas", TIMEOUT);
    assert_eq!(gaps(&evidence), [("always_failed", true)]);
    assert_eq!(evidence.gaps_except(&["cas"]), []);
    evidence.count("cas", RequestEnd::Declined);
    assert_eq!(gaps(&evidence), []);
    (0..FEW_ANSWERS).for_each(|_| evidence.count("cas", TIMEOUT));
    assert_eq!(gaps(&evidence), [("few_answers", false)]);
}

#[test]
fn errors_that_differ_in_numbers_count_together() {
    let mut errors = ErrorCounts::default();
    for message in ["reset", "reset", "bad key k3", "bad key k1", "bad key k22"] {
        errors.count(Some(message));
    }
    assert_eq!(errors.most_frequent().as_deref(), Some("bad key k1"));
}

#[test]
fn errors_beyond_the_limit_merge_in_any_order() {
    let of = |numbers: std::ops::Range<usize>| {
        let mut errors = ErrorCounts::default();
        numbers.for_each(|number| errors.count(Some(&"e".repeat(number * 37 % 101))));
        errors
    };
    for cut in [1, 70, 150] {
        let mut merged = of(cut..250);
        merged.merge(&of(0..cut));
        assert_eq!(merged, of(0..250));
    }
}
