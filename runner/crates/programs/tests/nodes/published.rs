//! Tests the messages in which programs report their state to the special node `sim`. Each property of that state is
//! tested with both a correct and a flawed program.

use serde_json::{Value, json};
use sim_search::verdict::VerdictKind;
use sim_search::verdict::summary::SweepSummary;

use crate::{IDLE, faults, init_ok, scripted_program, sweep, to, try_sweep, violation};

/// Builds a program that sends the messages in `bodies` to the node `sim`. It sends the first message at start-up, and
/// one more after each request.
fn reports(bodies: impl IntoIterator<Item = Value>) -> String {
    let mut groups: Vec<Vec<Value>> = bodies.into_iter().map(|it| vec![to("sim", it)]).collect();
    groups[0].push(init_ok());
    scripted_program(&groups)
}

fn publishes(states: &[Value]) -> String {
    reports(states.iter().map(|state| json!({ "type": "state", "state": state })))
}

/// A scenario fragment that sends one request to each of two nodes.
const REQUESTS: &str = "
script: [{ at: 10ms, through: n0, do: generate }, { at: 20ms, through: n1, do: generate }]
run: { for: 1s, seeds: 0..1 }
";

/// Runs two nodes that each publish one value of `x` at start-up and another after a request. Returns the violation.
fn violation_of(values: [[Value; 2]; 2], scenario: &str) -> String {
    let programs = values.map(|values| publishes(&values.map(|value| json!({ "x": value }))));
    violation(&sweep(&programs, &format!("{REQUESTS}{scenario}")))
}

#[test]
fn a_number_must_not_fall_even_across_a_crash() {
    let scenario = "config: { state: { never_falls: [x] } }\nexpect: { always: [never_falls] }";
    let rising = || [[json!(1), json!(2)], [json!(null), json!(1)]];
    assert_eq!(violation_of(rising(), scenario), "");
    let crash = format!("{scenario}\nfaults: [{{ crash: n0, at: 100ms, until: 200ms }}]");
    assert_eq!(violation_of(rising(), &crash), "never_falls: `x` on n0 decreased from 2 to 1");
    let clocks = [[json!({ "a": 1 }), json!({ "a": 2 })], [json!([3, 3]), json!([4, 2])]];
    assert_eq!(violation_of(clocks, scenario), "never_falls: `x[1]` on n1 decreased from 3 to 2");
    let text = violation_of([[json!(1), json!("2")], [json!(1), json!(1)]], scenario);
    assert_eq!(text, "never_falls: n0 published \"2\" as `x`, which must be a whole number");
}

#[test]
fn logs_must_agree_as_far_as_they_reach() {
    let scenario = "config: { state: { agreement: [x] } }\nexpect: { always: [agreement] }";
    let logs = |last: Value| [[json!([]), json!([5, 6])], [json!([5]), last]];
    assert_eq!(violation_of(logs(json!([null, 6, 7])), scenario), "");
    assert_eq!(
        violation_of(logs(json!([5, 7])), scenario),
        "agreement: `x[1]` is 7 on n1, but was 6 on n0"
    );
}

#[test]
fn replicas_must_converge_and_stay_equal() {
    let scenario =
        "config: { state: { converged: [x] } }\nexpect: { eventually: { converged: 500ms } }";
    let replicas = |last: Value| [[json!([]), json!([5])], [json!([]), last]];
    assert_eq!(violation_of(replicas(json!([5])), scenario), "");
    let message = violation_of(replicas(json!([])), scenario);
    assert!(message.contains("n0 published `x` [5]; n1 published `x` []"), "{message}");
    let silent = [publishes(&[json!({ "x": 1 })]), scripted_program(&[vec![init_ok()]])];
    let message = violation(&sweep(&silent, &format!("{REQUESTS}{scenario}")));
    assert!(message.contains("n1 published no state"), "{message}");
}

#[test]
fn a_term_has_one_leader_and_a_fault_can_strike_it() {
    let leads = |term: u32| {
        publishes(&[json!({ "role": "follower" }), json!({ "role": "leader", "term": term })])
    };
    let scenario = format!("{REQUESTS}expect: {{ always: [one_leader_per_term] }}");
    let message = violation(&sweep(&[leads(1), leads(1)], &scenario));
    assert_eq!(message, "one_leader_per_term: n0 and n1 were both leader in term 1");
    let hunted = format!("{scenario}\nfaults: [{{ crash: it, when: {{ role: leader }} }}]");
    let summary = sweep(&[leads(1), leads(2)], &hunted);
    assert_eq!((violation(&summary), faults(&summary)), (String::new(), 2));
}

#[test]
fn a_point_is_counted_and_triggers_a_fault() {
    let reaches =
        |last| reports(["wrote", last].map(|it| json!({ "type": "reached", "point": it })));
    let scenario = format!(
        "{REQUESTS}faults: [{{ crash: it, when: {{ reached: voted }} }}]\nexpect: {{ sometimes: [voted] }}"
    );
    let is_unmet = |summary: &SweepSummary| summary.verdict().kind() == VerdictKind::Unmet;
    let summary = sweep(&[reaches("wrote"), reaches("voted")], &scenario);
    let times = ["wrote", "voted"].map(|point| summary.reached[point].times);
    assert_eq!((times, faults(&summary), is_unmet(&summary)), ([3, 1], 1, false));
    let summary = sweep(&[reaches("wrote"), reaches("wrote")], &scenario);
    assert_eq!((faults(&summary), is_unmet(&summary)), (0, true), "no run reached the point");
}

#[test]
fn a_property_does_not_pass_for_lack_of_its_field() {
    let ones = || [[json!(1), json!(1)], [json!(1), json!(1)]];
    for expect in
        ["always: [never_falls]", "always: [agreement]", "eventually: { converged: 500ms }"]
    {
        let programs = [publishes(&[json!({ "x": 1 })]), publishes(&[json!({ "x": 1 })])];
        let unnamed =
            try_sweep(&programs, &format!("{REQUESTS}expect: {{ {expect} }}")).unwrap_err();
        assert!(unnamed.contains("names no field"), "{unnamed}");
        let config = "config: { state: { never_falls: [y], agreement: [y], converged: [y] } }";
        let other = violation_of(ones(), &format!("{config}\nexpect: {{ {expect} }}"));
        assert!(other.contains("n0 published a state without `y` (its fields are [x])"), "{other}");
    }
}

#[test]
fn an_invariant_is_not_checked_if_no_state_is_published() {
    let config = "config: { state: { never_falls: [x], agreement: [x] } }";
    for property in ["never_falls", "agreement", "one_leader_per_term"] {
        let scenario = format!("{config}\n{}", IDLE.replace("no_panic", property));
        let silent = sweep(&[scripted_program(&[vec![init_ok()]])], &scenario);
        assert_eq!(silent.verdict().kind(), VerdictKind::Inconclusive, "{property}");
        let publishing = sweep(&[publishes(&[json!({ "x": 1, "role": "follower" })])], &scenario);
        assert_eq!(publishing.checked[property], 1);
        let is_unused =
            publishing.warnings().iter().any(|text| text.contains("`state` has no effect"));
        assert_eq!(is_unused, property == "one_leader_per_term");
    }
}

#[test]
fn an_invalid_message_to_sim_is_reported_with_a_fix() {
    for (body, why) in [
        (
            json!({ "type": "reached", "point": "won" }),
            "there is no point `won`; write one of answered, ",
        ),
        (
            json!({ "type": "state", "state": { "role": 2 } }),
            "there is no role `2`; write one of node, ",
        ),
        (json!({ "type": "state", "term": 2 }), r#"; write {"type": "state", "state": "#),
    ] {
        let message = violation(&sweep(&[reports([body])], IDLE));
        assert!(message.starts_with("no_panic: ") && message.contains(why), "{message}");
    }
}
