//! Tests `sim explore`, which exhaustively searches the possible runs of a small scenario, and saves a failing run if
//! it finds one.

use super::sandbox::Sandbox;

const ELECTION: &str = include_str!("../../../scenarios/raft/every_election.yaml");

fn sandbox() -> Sandbox {
    let sandbox = Sandbox::new();
    sandbox.write("election.yaml", ELECTION);
    sandbox
}

const EXPLORE: [&str; 4] = ["explore", "election.yaml", "--set", "nodes=[A, B]"];
const FLAWED: [&str; 2] = ["--set", "config.flaw=half_counts_as_majority"];

/// Removes the line with the elapsed time, which varies between runs.
fn without_timing(out: &str) -> String {
    out.lines().filter(|line| !line.starts_with("took ")).map(|line| format!("{line}\n")).collect()
}

#[test]
fn a_search_without_a_violation_reports_its_states() {
    let sandbox = sandbox();
    let output = sandbox.sim(&EXPLORE).assert_code(0);
    assert_eq!(output.err, "", "no progress without a terminal");
    assert!(output.last_line().starts_with("HELD: in all 753 states"), "{}", output.out);
    let alone = sandbox.sim(&[&EXPLORE[..], &["--jobs", "1"]].concat()).assert_code(0);
    assert_eq!(without_timing(&alone.out), without_timing(&output.out));
    assert!(!sandbox.at("results").exists());
    // An exhaustive search can prove that no run reaches this coverage point.
    let never = ["--set", "expect.sometimes=[old_term_entry_on_majority]"];
    let output = sandbox.sim(&[&EXPLORE[..], &never].concat()).assert_code(1);
    assert_eq!(output.last_line(), "NEVER: no run reaches old_term_entry_on_majority");
}

#[test]
fn a_violation_is_shown_and_written_as_a_scenario() {
    let sandbox = sandbox();
    let output = sandbox.sim(&[&EXPLORE[..], &FLAWED].concat()).assert_code(1);
    let mut lines = output.out.lines().filter(|line| line.trim() != output.replay_line());
    assert!(lines.all(|line| line.chars().count() <= 80), "{}", output.out);
    assert_eq!(
        output.last_line(),
        "VIOLATED: one_leader_per_term after 4 steps; no shorter run violates it"
    );
    assert!(output.out.contains("A and B are both leader of term 1"), "{}", output.out);
    let file = "results/election/failures/one_leader_per_term-explored.yaml";
    let text = sandbox.read(file);
    assert!(text.contains("No run fails in fewer than 4 steps."), "{text}");
    assert!(!text.contains("explore:"), "{text}");
    let _ = sandbox.sim(&["run", file]).assert_code(1);
    let _ = sandbox.sim(&["run", file, "--seeds", "50", "--set", "config.flaw=none"]);
    let replay: Vec<&str> =
        output.replay_line().split(' ').skip_while(|word| *word != "replay").collect();
    let replayed = sandbox.sim(&replay).assert_code(1);
    assert!(replayed.out.contains("VIOLATED: one_leader_per_term"), "{}", replayed.out);
    let lesson = ["--lesson", "--out", "lesson.yaml"];
    let _ = sandbox.sim(&[&EXPLORE[..], &FLAWED, &lesson].concat()).assert_code(1);
    let _ = sandbox.sim(&["run", "lesson.yaml"]).assert_code(0);
}

#[test]
fn a_scenario_that_cannot_be_searched_is_rejected() {
    let sandbox = sandbox();
    let plain = ELECTION.lines().filter(|line| !line.starts_with("explore:"));
    sandbox.write("plain.yaml", &plain.map(|line| format!("{line}\n")).collect::<String>());
    let output = sandbox.sim(&["explore", "plain.yaml"]).assert_code(2);
    assert!(
        output.err.contains("explore: { timers: { Election: 2 }, crashes: 1 }"),
        "{}",
        output.err
    );
    let lease = ["--set", "config.reads=lease"];
    let output = sandbox.sim(&[&EXPLORE[..], &lease].concat()).assert_code(2);
    assert!(output.err.contains("depends on its clock"), "{}", output.err);
    let output = sandbox.sim(&["explore", "election.yaml", "--memory", "1"]).assert_code(3);
    assert!(output.last_line().starts_with("INCONCLUSIVE: "), "{}", output.out);
}

/// Applying writes on arrival is only correct if the link neither reorders nor loses them.
const NEEDS_ORDER: &str = "\
protocol: causal_memory
nodes: [A, B]
config: { flaw: applies_before_dependencies }
network: { latency: 1ms..100ms, ordered: true }
script:
  - { at: 0s, through: A, do: put x 1 }
  - { at: 0s, through: A, do: put y 2 }
explore: {}
run: { for: 1s }
expect: { always: [causal_visibility] }
";

#[test]
fn a_search_duplicates_a_message_if_the_network_does() {
    let sandbox = Sandbox::new();
    sandbox.write(
        "copies.yaml",
        "\
protocol: paxos
nodes: [A, B, C]
config: { max_round: 1, flaw: duplicate_promises_counted }
network: { latency: 1ms }
script: [{ at: 0s, through: A, do: propose 1 }]
explore: {}
run: { for: 1s }
expect: { always: [agreement] }
",
    );
    let explore = |sets: &[&str]| {
        let out = sandbox.sim(&[&["explore", "copies.yaml"], sets].concat()).assert_code(0).out;
        let line = |label| out.lines().find(|line| line.starts_with(label)).unwrap().to_owned();
        (line("states"), line("ignored").contains("network.duplicate"))
    };
    let (without, with) = (explore(&[]).0, explore(&["--set=explore.copies=1"]).0);
    assert_ne!(without, with);
    let duplicates = "--set=network.duplicate=30%";
    assert_eq!(explore(&[duplicates]), (with.clone(), false));
    assert_eq!(explore(&["--set=network.links={ A -> B: { duplicate: 1% } }"]).0, with);
    assert_eq!(explore(&["--set=network.duplicate=0%"]).0, without);
    assert_eq!(explore(&[duplicates, "--set=explore.copies=0"]), (without, true));
}

#[test]
fn a_search_honours_ordered_links_and_names_the_keys_that_it_ignores() {
    let sandbox = Sandbox::new();
    sandbox.write("tcp.yaml", NEEDS_ORDER);
    let explore = |set| sandbox.sim(&["explore", "tcp.yaml", "--out", "found.yaml", "--set", set]);
    let out = explore("network.reorder=5%").assert_code(0).out;
    assert!(out.contains("ignored     network.latency, network.reorder and run"), "{out}");
    explore("network.ordered=false").assert_code(1);
    for loss in ["network.loss=1%", "explore.crashes=1"] {
        explore(loss).assert_code(1);
        assert!(sandbox.read("found.yaml").contains("ordered: true"));
        sandbox.sim(&["run", "found.yaml"]).assert_code(1);
    }
}

#[test]
fn a_search_that_ends_before_anything_happens_asks_for_more_depth() {
    let shallow = ["--set", "expect.sometimes=~", "--set", "explore.depth=2"];
    let out = sandbox().sim(&[&EXPLORE[..], &shallow].concat()).assert_code(3).out;
    let out = out.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(out.contains("no timer fired within 2 steps; raise explore.depth"), "{out}");
    assert!(!out.contains("nothing could happen"), "{out}");
}

#[test]
fn a_search_in_which_nothing_can_happen_is_inconclusive() {
    let idle = ["--set", "expect.sometimes=~", "--set", "explore.timers={Heartbeat: 2}"];
    let out = sandbox().sim(&[&EXPLORE[..], &idle].concat()).assert_code(3).out.replace('\n', " ");
    assert!(out.contains("nothing could happen") && out.contains("Heartbeat never fired"), "{out}");
    assert!(!sandbox().sim(&EXPLORE).out.contains("warning"));
}
