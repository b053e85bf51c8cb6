use serde_json::json;
use sim_core::history::DataFlow;

use super::*;

const TIMEOUT: RequestEnd<'_> = RequestEnd::Failed(None);

/// Returns the name of each gap, and whether it prevents a pass.
fn names(gaps: &[EvidenceGap]) -> Vec<(&'static str, bool)> {
    gaps.iter().map(|gap| (gap.name(), gap.prevents_pass())).collect()
}

#[test]
fn a_write_must_reach_a_read() {
    let of = |flows: &[DataFlow]| {
        let mut verified = Verified::NOTHING;
        for flow in flows {
            verified.count_attempts(*flow, true);
            verified.observed_writes += u64::from(flow.found_data);
        }
        names(&RequestEvidence::default().gaps(&verified))
    };
    let (write, read) = (DataFlow::write, DataFlow::read);
    assert_eq!(of(&[write(true), read(true), write(false), read(false)]), []);
    assert_eq!(of(&[write(false), read(true)]), []);
    assert_eq!(of(&[write(false), read(false)]), [("no_write_succeeded", true)]);
    assert_eq!(of(&[write(true), read(false)]), [("no_write_observed", true)]);
    assert_eq!(of(&[write(true)]), [("only_writes", false)]);
    assert_eq!(of(&[read(false)]), [("only_reads", false)]);
    assert_eq!(of(&[write(true), DataFlow::OTHER]), []);
    assert_eq!(of(&[]), [("nothing_verified", true)]);
}

#[test]
fn a_kind_of_request_must_be_answered_unless_it_is_rare() {
    let gaps = |evidence: &RequestEvidence| names(&evidence.gaps_except(&[], None));
    let mut evidence = RequestEvidence::default();
    (1..ENOUGH_FAILURES).for_each(|_| evidence.count("cas", TIMEOUT));
    assert_eq!(gaps(&evidence), [("always_failed", false)]);
    evidence.count("cas", TIMEOUT);
    assert_eq!(gaps(&evidence), [("always_failed", true)]);
    assert_eq!(evidence.gaps_except(&["cas"], None), []);
    evidence.count("cas", RequestEnd::Succeeded);
    assert_eq!(gaps(&evidence), []);
}

#[test]
fn the_overall_evidence_of_a_shard_applies_to_each_property() {
    let rule = EvidenceRule { properties: vec!["linearizable"], unanswered: Vec::new() };
    let gaps = |observed: u64, has_stopped: bool| {
        let verified = json!({ "writes": 1, "acknowledged_writes": 1, "reads": 1, "observed_writes": observed });
        let stored =
            json!({ "runs": 5, "overall": { "verified": verified, "has_stopped": has_stopped } });
        let mut evidence = SweepEvidence::default();
        evidence.merge(&serde_json::from_value(stored).unwrap());
        assert_eq!(evidence, serde_json::from_value::<SweepEvidence>(json!(evidence)).unwrap());
        names(&evidence.gaps(&rule, "linearizable"))
    };
    assert_eq!(gaps(1, false), []);
    assert_eq!(gaps(0, false), [("no_write_observed", true)]);
    assert_eq!(gaps(1, true), [("stopped_answering", true)]);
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
