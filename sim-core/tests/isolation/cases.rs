//! Small example histories, both valid and invalid.

use super::*;

const SNAPSHOTS: [IsolationLevel; 2] = [IsolationLevel::Snapshot, IsolationLevel::StrongSnapshot];

/// Returns the isolation levels that the history in `text` satisfies, and asserts that the reference checker agrees.
fn allowed(text: &str) -> Vec<IsolationLevel> {
    let transactions = parse(text);
    let holds = |level: &IsolationLevel| check(*level, &transactions) == PropertyResult::Held;
    let levels: Vec<IsolationLevel> = LEVELS.into_iter().filter(holds).collect();
    let expected = LEVELS.into_iter().filter(|level| allows(*level, &transactions));
    assert_eq!(levels, expected.collect::<Vec<_>>(), "the reference disagrees: {text}");
    levels
}

/// Returns the checker's explanation of why a history violates `level`.
fn reasons(level: IsolationLevel, text: &str) -> Vec<String> {
    let result = check(level, &parse(text));
    let PropertyResult::Violated(why) = result else { panic!("{text}: {result:?}") };
    let (_, reasons) = why.text.split_once("because\n").expect("reasons");
    reasons.lines().map(|line| line.trim().to_owned()).collect()
}

#[test]
fn a_lost_update_is_an_anomaly_although_no_later_read_shows_it() {
    let lost = "r x [], append x 1 | r x [], append x 2";
    assert_eq!(allowed(lost), []);
    let missed = [
        "c1#1 read x but did not see what c2#1 appended",
        "c2#1 read x but did not see what c1#1 appended",
    ];
    LEVELS.iter().for_each(|level| assert_eq!(reasons(*level, lost), missed));
    assert_eq!(allowed(&format!("{lost} | r x [2]")), []);
}

#[test]
fn a_read_of_a_later_append_of_the_same_transaction_is_an_anomaly() {
    assert_eq!(allowed("r x [1], append x 1"), []);
    assert_eq!(allowed("r x [], append x 1, r x [1]"), LEVELS);
    let why = "c1#1 read x and saw its own append before making it";
    assert_eq!(reasons(IsolationLevel::Snapshot, "r x [1], append x 1"), [why]);
    assert_eq!(reasons(IsolationLevel::Snapshot, "r x [1 2], append x 1 | append x 2"), [why]);
}

#[test]
fn an_intermediate_read_is_an_anomaly() {
    assert_eq!(allowed("append x 1, append x 2 | r x [1]"), []);
    assert_eq!(allowed("append x 1, r x [1], append x 2 | r x [1, 2]"), LEVELS);
    assert_eq!(allowed("append x 1, append x 2 | r x [1] | r x [1, 2]"), []);
    let why = "c2#1 read x and saw only a part of what c1#1 appended";
    assert_eq!(reasons(IsolationLevel::Snapshot, "append x 1, append x 2 | r x [1]"), [why]);
}

#[test]
fn appends_of_one_transaction_in_another_order_are_an_anomaly() {
    assert_eq!(allowed("append x 1, append x 2 | r x [2, 1]"), []);
    assert_eq!(allowed("append x 1, append x 2 | append x 3 | r x [1, 3, 2]"), []);
    let why = "c2#1 read x and saw what c1#1 appended, but interleaved or reordered";
    assert_eq!(reasons(IsolationLevel::Snapshot, "append x 1, append x 2 | r x [2, 1]"), [why]);
}

#[test]
fn write_skew_is_allowed_where_transactions_read_from_snapshots() {
    let skewed = "r x [], append y 1 | r y [], append x 2";
    assert_eq!(allowed(skewed), SNAPSHOTS);
    let missed = [
        "c1#1 read x but did not see what c2#1 appended",
        "c2#1 read y but did not see what c1#1 appended",
    ];
    assert_eq!(reasons(IsolationLevel::Serializable, skewed), missed);
}

#[test]
fn write_skew_between_transactions_that_append_to_one_list_is_an_anomaly() {
    let skewed = "r x [], append y 1, append z 1 | r y [], append x 2, append z 2";
    assert_eq!(allowed(skewed), []);
    let reasons = reasons(IsolationLevel::Snapshot, skewed);
    assert_eq!(reasons[2], "c1#1 and c2#1 appended to z, so they must not be concurrent");
    // A read that sees only one of the appends to `z` determines their order. The write conflict then becomes a
    // dependency cycle.
    assert_eq!(allowed(&format!("{skewed} | r z [1]")), []);
}

#[test]
fn half_of_a_transaction_is_an_anomaly() {
    let torn = "append x 1, append y 2 | r x [1], r y []";
    assert_eq!(allowed(torn), []);
    let why =
        ["c2#1 read what c1#1 appended to x", "c2#1 read y but did not see what c1#1 appended"];
    assert_eq!(reasons(IsolationLevel::Snapshot, torn), why);
}

#[test]
fn the_order_of_two_appends_is_given_with_the_read_that_shows_it() {
    let crossed = "append x 1, append y 1 | append x 2, append y 2 | r x [1 2], r y [2 1]";
    let why = [
        "c1#1 appended to x before c2#1 did, as the read by c3#1 shows",
        "c2#1 appended to y before c1#1 did, as the read by c3#1 shows",
    ];
    assert_eq!(reasons(IsolationLevel::Serializable, crossed), why);
    let unread = "r x [], append x 1, append z 1 | append x 2, append y 2 | r y [2], r z []";
    let why = "c1#1 appended to x before c2#1 did, as its own read shows";
    assert_eq!(reasons(IsolationLevel::Snapshot, unread)[0], why);
}

#[test]
fn a_short_cycle_is_preferred_to_a_more_severe_one() {
    let ring = "append x 1, append z 1 | append x 2, append y 2 | append y 3, append z 3";
    let lost = "r u [], append u 5 | r u [], append u 6";
    let both = format!("{ring} | r x [1 2], r y [2 3], r z [3 1] | {lost}");
    let why = [
        "c5#1 read u but did not see what c6#1 appended",
        "c6#1 read u but did not see what c5#1 appended",
    ];
    assert_eq!(reasons(IsolationLevel::Serializable, &both), why);
}

#[test]
fn a_transaction_reads_the_same_twice_and_its_own_appends() {
    assert_eq!(allowed("append x 1 | r x [], r x [1]"), []);
    let why = "c2#1 read x twice and got different results";
    assert_eq!(reasons(IsolationLevel::Snapshot, "append x 1 | r x [], r x [1]"), [why]);
    assert_eq!(allowed("append x 1, r x []"), []);
    let why = "c1#1 read x and did not see what it appended";
    assert_eq!(reasons(IsolationLevel::Snapshot, "append x 1, r x []"), [why]);
}

#[test]
fn strong_levels_show_all_transactions_answered_before() {
    assert_eq!(allowed("append x 1 | r x []"), LEVELS);
    let late = "1..2 append x 1 | 3..4 r x []";
    assert_eq!(allowed(late), [IsolationLevel::Snapshot, IsolationLevel::Serializable]);
    let why = [
        "c1#1 was answered before c2#1 was invoked",
        "c2#1 read x but did not see what c1#1 appended",
    ];
    assert_eq!(reasons(IsolationLevel::StrongSnapshot, late), why);
}

#[test]
fn a_read_of_an_aborted_or_unwritten_value_is_an_anomaly() {
    for end in ["refused", "declined"] {
        let undone = format!("append x 1 {end} | r x [1]");
        assert_eq!(allowed(&undone), []);
        let why = "c2#1 read x and saw what c1#1 appended, although that transaction aborted";
        assert_eq!(reasons(IsolationLevel::Snapshot, &undone), [why]);
        assert_eq!(allowed(&format!("r x [], append x 1 | r x [], append x 2 {end}")), LEVELS);
    }
    assert_eq!(allowed("r x [1]"), []);
    let why = "c1#1 read x and saw 1, which no transaction appended";
    assert_eq!(reasons(IsolationLevel::Snapshot, "r x [1]"), [why]);
}

#[test]
fn a_transaction_of_unknown_outcome_took_effect_if_it_was_read() {
    let unknown = "append x 1, append y 2 unknown";
    assert_eq!(allowed(&format!("{unknown} | r x []")), LEVELS);
    assert_eq!(allowed(&format!("{unknown} | r x [1] | r x [1], r y [2]")), LEVELS);
    assert_eq!(allowed(&format!("{unknown} | r x [1] | r x [1], r y []")), []);
}

#[test]
fn all_reads_of_a_list_agree_on_its_order_and_show_each_append_once() {
    let appends = "append x 1 | append x 2";
    let why = "c3#1 and c4#1 read x in different orders";
    let disagree = format!("{appends} | r x [1, 2] | r x [2, 1]");
    assert_eq!(allowed(&disagree), []);
    assert_eq!(reasons(IsolationLevel::Snapshot, &disagree), [why]);
    let twice = format!("{appends} | r x [1, 2, 1]");
    assert_eq!(allowed(&twice), []);
    let why = "c3#1 read x and saw a duplicate of what c1#1 appended";
    assert_eq!(reasons(IsolationLevel::Snapshot, &twice), [why]);
}

#[test]
fn the_verdict_is_unknown_if_a_value_does_not_say_which_transaction_appended_it() {
    let result = check(IsolationLevel::Snapshot, &parse("append x 1 | append x 1 | r x [1]"));
    assert!(matches!(result, PropertyResult::NotChecked(_)), "{result:?}");
}
