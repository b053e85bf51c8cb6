//! `sim explore`: searches all runs of a small scenario, and writes the one that fails.

use super::place::Place;

const ELECTION: &str = include_str!("../../../scenarios/raft/every_election.yaml");

fn place() -> Place {
    let place = Place::new();
    place.write("election.yaml", ELECTION);
    place
}

const EXPLORE: [&str; 4] = ["explore", "election.yaml", "--set", "nodes=[A, B]"];
const FLAWED: [&str; 2] = ["--set", "config.flaw=half_quorum_of_even"];

/// The output without the line about speed.
fn lasting(out: &str) -> String {
    out.lines().filter(|line| !line.starts_with("took ")).map(|line| format!("{line}\n")).collect()
}

#[test]
fn a_search_without_a_violation_reports_its_states() {
    let place = place();
    let said = place.sim(&EXPLORE).ends_with(0);
    assert_eq!(said.err, "", "no progress without a terminal");
    assert!(said.last_line().starts_with("HELD: in all 753 states"), "{}", said.out);
    let alone = place.sim(&[&EXPLORE[..], &["--jobs", "1"]].concat()).ends_with(0);
    assert_eq!(lasting(&alone.out), lasting(&said.out));
    assert!(!place.at("results").exists());
    // No run reaches this point, and a search knows that for certain.
    let never = ["--set", "expect.sometimes=[old_term_counted]"];
    let said = place.sim(&[&EXPLORE[..], &never].concat()).ends_with(1);
    assert_eq!(said.last_line(), "NEVER: no run reaches old_term_counted");
}

#[test]
fn a_violation_is_shown_and_written_as_a_scenario() {
    let place = place();
    let said = place.sim(&[&EXPLORE[..], &FLAWED].concat()).ends_with(1);
    let mut lines = said.out.lines().filter(|line| line.trim() != said.replay_line());
    assert!(lines.all(|line| line.chars().count() <= 80), "{}", said.out);
    assert_eq!(
        said.last_line(),
        "VIOLATED: one_leader_per_term after 4 steps; no shorter run violates it"
    );
    assert!(said.out.contains("A and B are both leader of term 1"), "{}", said.out);
    let file = "results/election/failures/one_leader_per_term-explored.yaml";
    let text = place.read(file);
    assert!(text.contains("No run fails in fewer than 4 steps."), "{text}");
    assert!(!text.contains("explore:"), "{text}");
    let _ = place.sim(&["run", file]).ends_with(1);
    let _ = place.sim(&["run", file, "--seeds", "50", "--set", "config.flaw=none"]);
    let replay: Vec<&str> =
        said.replay_line().split(' ').skip_while(|word| *word != "replay").collect();
    let told = place.sim(&replay).ends_with(1);
    assert!(told.out.contains("VIOLATED: one_leader_per_term"), "{}", told.out);
    let lesson = ["--lesson", "--out", "lesson.yaml"];
    let _ = place.sim(&[&EXPLORE[..], &FLAWED, &lesson].concat()).ends_with(1);
    let _ = place.sim(&["run", "lesson.yaml"]).ends_with(0);
}

#[test]
fn a_scenario_that_cannot_be_searched_is_rejected() {
    let place = place();
    let plain = ELECTION.lines().filter(|line| !line.starts_with("explore:"));
    place.write("plain.yaml", &plain.map(|line| format!("{line}\n")).collect::<String>());
    let said = place.sim(&["explore", "plain.yaml"]).ends_with(2);
    assert!(said.err.contains("explore: { timers: { Election: 2 }, crashes: 1 }"), "{}", said.err);
    let lease = ["--set", "config.reads=lease"];
    let said = place.sim(&[&EXPLORE[..], &lease].concat()).ends_with(2);
    assert!(said.err.contains("depends on its clock"), "{}", said.err);
    let said = place.sim(&["explore", "election.yaml", "--memory", "1"]).ends_with(3);
    assert!(said.last_line().starts_with("INCONCLUSIVE: "), "{}", said.out);
}
