//! Messages to the node `sim`, and the properties of published states: each holds for a correct program, and not for a
//! flawed one.

use serde_json::{Value, json};
use sim_runner_lib::summary::{Summary, SweepVerdict};

use crate::{IDLE, faults, init_ok, player, sweep, to, violation};

/// A program that sends `sim` one of these bodies at its start, and one at each request.
fn tells(bodies: impl IntoIterator<Item = Value>) -> String {
    let mut groups: Vec<Vec<Value>> = bodies.into_iter().map(|it| vec![to("sim", it)]).collect();
    groups[0].push(init_ok());
    player(&groups)
}

fn publishes(states: &[Value]) -> String {
    tells(states.iter().map(|state| json!({ "type": "state", "state": state })))
}

/// Each of two nodes gets one request.
const REQUESTS: &str = "
script: [{ at: 10ms, through: n0, do: generate }, { at: 20ms, through: n1, do: generate }]
run: { for: 1s, seeds: 0..1 }
";

/// The violation of two nodes whose field `x` has one value at their start, and another after their request.
fn judged(values: [[Value; 2]; 2], scenario: &str) -> String {
    let programs = values.map(|values| publishes(&values.map(|value| json!({ "x": value }))));
    violation(&sweep(&programs, &format!("{REQUESTS}{scenario}")))
}

#[test]
fn a_number_must_not_fall_even_across_a_crash() {
    let scenario = "config: { state: { never_falls: [x] } }\nexpect: { always: [never_falls] }";
    let rising = || [[json!(1), json!(2)], [json!(null), json!(1)]];
    assert_eq!(judged(rising(), scenario), "");
    let crash = format!("{scenario}\nfaults: [{{ crash: n0, at: 100ms, until: 200ms }}]");
    assert_eq!(judged(rising(), &crash), "never_falls: `x` on n0 decreased from 2 to 1");
    let clocks = [[json!({ "a": 1 }), json!({ "a": 2 })], [json!([3, 3]), json!([4, 2])]];
    assert_eq!(judged(clocks, scenario), "never_falls: `x[1]` on n1 decreased from 3 to 2");
    let text = judged([[json!(1), json!("2")], [json!(1), json!(1)]], scenario);
    assert_eq!(text, "never_falls: n0 published \"2\" as `x`, which must be a whole number");
}

#[test]
fn logs_must_agree_as_far_as_they_reach() {
    let scenario = "config: { state: { agreement: [x] } }\nexpect: { always: [agreement] }";
    let logs = |last: Value| [[json!([]), json!([5, 6])], [json!([5]), last]];
    assert_eq!(judged(logs(json!([null, 6, 7])), scenario), "");
    assert_eq!(
        judged(logs(json!([5, 7])), scenario),
        "agreement: `x[1]` is 7 on n1, but was 6 on n0"
    );
}

#[test]
fn replicas_must_converge_and_stay_equal() {
    let scenario =
        "config: { state: { converged: [x] } }\nexpect: { eventually: { converged: 500ms } }";
    let replicas = |last: Value| [[json!([]), json!([5])], [json!([]), last]];
    assert_eq!(judged(replicas(json!([5])), scenario), "");
    let told = judged(replicas(json!([])), scenario);
    assert!(told.contains("n0 published `x` [5]; n1 published `x` []"), "{told}");
    let silent = [publishes(&[json!({ "x": 1 })]), player(&[vec![init_ok()]])];
    let told = violation(&sweep(&silent, &format!("{REQUESTS}{scenario}")));
    assert!(told.contains("n1 published no state"), "{told}");
}

#[test]
fn a_term_has_one_leader_and_a_fault_can_strike_it() {
    let leads = |term: u32| {
        publishes(&[json!({ "role": "follower" }), json!({ "role": "leader", "term": term })])
    };
    let scenario = format!("{REQUESTS}expect: {{ always: [one_leader_per_term] }}");
    let told = violation(&sweep(&[leads(1), leads(1)], &scenario));
    assert_eq!(told, "one_leader_per_term: n0 and n1 were both leader in term 1");
    let hunted = format!("{scenario}\nfaults: [{{ crash: it, when: {{ role: leader }} }}]");
    let summary = sweep(&[leads(1), leads(2)], &hunted);
    assert_eq!((violation(&summary), faults(&summary)), (String::new(), 2));
}

#[test]
fn a_point_is_counted_and_triggers_a_fault() {
    let reaches = |last| tells(["wrote", last].map(|it| json!({ "type": "reached", "point": it })));
    let scenario = format!(
        "{REQUESTS}faults: [{{ crash: it, when: {{ reached: voted }} }}]\nexpect: {{ sometimes: [voted] }}"
    );
    let is_unmet = |summary: &Summary| matches!(summary.verdict(), SweepVerdict::Unmet(_));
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
        let unnamed = judged(ones(), &format!("expect: {{ {expect} }}"));
        assert!(
            unnamed
                .contains("names no field for this property to check; write `config: { state: {"),
            "{unnamed}"
        );
        let config = "config: { state: { never_falls: [y], agreement: [y], converged: [y] } }";
        let other = judged(ones(), &format!("{config}\nexpect: {{ {expect} }}"));
        assert!(other.contains("n0 published a state without `y` (its fields are [x])"), "{other}");
    }
}

#[test]
fn a_wrong_message_to_sim_is_named_with_its_remedy() {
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
        let told = violation(&sweep(&[tells([body])], IDLE));
        assert!(told.starts_with("no_panic: ") && told.contains(why), "{told}");
    }
}
