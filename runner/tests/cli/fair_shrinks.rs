//! `sim shrink` writes scenarios that a correct implementation passes, with or without a control.

use super::place::Place;

/// Shrinks the first seed that fails with a flaw, and returns the report and the scenario.
fn shrunk(place: &Place, scenario: &str, flaw: &str, options: &[&str]) -> (String, String) {
    let flaw = format!("--set=config.flaw={flaw}");
    let swept = place.sim(&["run", scenario, &flaw, "--fail-fast", "--format=json"]).ends_with(1);
    let summary: serde_json::Value = serde_json::from_str(&swept.out).expect("JSON");
    let seed = summary["failures"][0]["seeds"][0].as_str().expect("a seed");
    let command = ["shrink", scenario, &flaw, "--seed", seed, "--budget=1h", "--out=small.yaml"];
    let said = place.sim(&[&command[..], options].concat()).ends_with(0);
    let _ = place.sim(&["run", "small.yaml"]).ends_with(1);
    (said.words(), place.read("small.yaml"))
}

#[track_caller]
fn passes_without_the_flaw(place: &Place) {
    let _ = place.sim(&["run", "small.yaml", "--set=config.flaw=none"]).ends_with(0);
    let _ = place.sim(&["run", "small.yaml", "--set=config.flaw=none", "--seeds=20"]).ends_with(0);
}

#[cfg(feature = "programs")]
#[test]
fn a_final_read_keeps_its_pause_and_a_hundred_runs_remove_most_requests() {
    let place = Place::new();
    let options = ["--no-control", "--runs=100"];
    let (said, text) = shrunk(&place, "maelstrom/broadcast", "tells_once", &options);
    assert!(said.contains("control none: no correct implementation has run"), "{said}");
    assert!(text.contains("messages finally") && text.matches("do: ").count() <= 6, "{text}");
    assert!(!text.contains("ns\n") && !text.contains("ns,"), "the times are rounded: {text}");
    passes_without_the_flaw(&place);
}

#[test]
fn a_missed_goal_keeps_the_nodes_and_the_request_that_it_needs() {
    let place = Place::new();
    let options = ["--no-control", "--runs=300"];
    let (_, text) = shrunk(&place, "paxos/lossy", "accepts_only_above_promise", &options);
    assert!(text.contains("do: propose"), "{text}");
    passes_without_the_flaw(&place);
    let idle = "protocol: paxos\nnodes: 3\nnetwork: { latency: 1ms }\n\
                run: { for: 2s, seeds: 0..1 }\nexpect: { eventually: { learned: 1s } }\n";
    place.write("idle.yaml", idle);
    let idle = place.sim(&["run", "idle.yaml"]).ends_with(3);
    assert!(idle.words().contains("no value was proposed"), "{}", idle.out);
}

#[test]
fn a_bug_that_needs_impatient_clients_gets_a_request_after_the_violation() {
    let place = Place::new();
    let options = ["--no-control", "--runs=1500"];
    let (_, text) = shrunk(&place, "paxos/reborn_proposers", "ballot_not_durable", &options);
    assert!(text.contains("timeout: 50ms") && text.contains("through: P"), "{text}");
    passes_without_the_flaw(&place);
}

#[test]
fn a_schedule_is_optional_unless_the_fixed_code_has_applied_it() {
    let place = Place::new();
    let text = |options| shrunk(&place, "raft/lost_vote", "vote_not_durable", options).1;
    assert!(text(&["--no-control"]).contains("schedule: optional"));
    passes_without_the_flaw(&place);
    let controlled = text(&[]);
    assert!(controlled.contains("schedule:\n") && !controlled.contains("optional"), "{controlled}");
}

#[test]
fn the_user_can_name_a_control() {
    let place = Place::new();
    let shrunk =
        |control| shrunk(&place, "raft/lost_vote", "vote_not_durable", &[control, "--runs=300"]).0;
    let said = shrunk("--control-set=config.flaw=none");
    assert!(said.contains("control passes on 20 seeds with config.flaw=none"), "{said}");
    let said = shrunk("--control-set=config.flaw=vote_not_durable");
    assert!(said.contains("either, so this scenario may not show the bug"), "{said}");
    let said = place.sim(&["shrink", "small.yaml", "--control-program=good"]).ends_with(2);
    assert!(said.err.contains("replaces `config.program`"), "{}", said.err);
    let unknown = ["shrink", "small.yaml", "--control-set=config.fixed=true"];
    let said = place.sim(&unknown).ends_with(2);
    assert!(
        said.err.contains("invalid with the control") && said.err.contains("fixed"),
        "{}",
        said.err
    );
}
