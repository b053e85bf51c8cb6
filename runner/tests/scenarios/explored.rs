//! Runs exhaustive searches of small configurations, and checks the number of states and the depth at which each flaw
//! is found.
//!
//! `explored.txt` has the expected numbers. After an intended change to a protocol, regenerate it with `BLESS=1` and
//! explain why in the commit message.

use std::fmt::Write as _;
use std::fs;
use std::ops::ControlFlow;
use std::path::Path;

use sim_core::internal::explore::{SearchLimits, SearchResult, SingleThreadedPool, StopReason};
use sim_run::scenario::RunnableScenario;
use sim_runner::Catalogue;
use sim_scenario::ScenarioSource;

use crate::fingerprints::{prepare, scenarios};

/// The scenarios to search exhaustively, each with its `--set` overrides.
const SEARCHED: &[(&str, &[&str])] = &[
    ("ben_or/bivalent_initial_state", &[]),
    ("bracha/all_interleavings", &[]),
    ("bracha/all_interleavings", &["nodes=3", "explore={}"]),
    ("crdt/all_interleavings", &[]),
    ("crdt/all_interleavings", &["config.flaw=ignores_repeated_add"]),
    ("paxos/all_interleavings", &[]),
    ("paxos/all_interleavings", &[THIRD[0], THIRD[1], "config.flaw=accept_does_not_raise_promise"]),
    ("percolator/all_interleavings", &[]),
    ("percolator/all_interleavings", &["config.flaw=no_rollback_record"]),
    ("primary_backup/every_failover", &[]),
    ("primary_backup/every_failover", &["config.flaw=replies_without_replicating"]),
    ("quorum_store/all_interleavings", &["config.flaw=no_write_back"]),
    ("saga/all_interleavings", &[]),
    ("saga/all_interleavings", &["config.flaw=abort_not_durable"]),
    ("shared_text/all_interleavings", &[]),
    ("shared_text/all_interleavings", &["config.flaw=ties_broken_by_arrival"]),
    ("two_phase_commit/all_interleavings", &[]),
    ("two_phase_commit/all_interleavings", &["config.flaw=aborts_when_blocked"]),
    ("write_ahead_log/every_crash_point", &[]),
    ("write_ahead_log/every_crash_point", &["config.flaw=truncates_before_snapshot_durable"]),
    ("raft/every_election", &["nodes=[A, B]"]),
    ("raft/every_election", &["nodes=[A, B]", "config.flaw=half_counts_as_majority"]),
    ("raft/every_election", &["explore.crashes=0"]),
    ("raft/every_election", &["config.flaw=vote_not_durable"]),
    ("raft/every_election", &["nodes=4", FOUR]),
    ("raft/every_election", &["nodes=4", FOUR, "config.flaw=duplicate_votes_counted"]),
];

/// Overrides for the Paxos scenario that let one of its two proposers retry, so that there are three ballots in total.
const THIRD: [&str; 2] = ["config.max_round=2", "explore.timers.Retry=1"];

/// Search bounds for a four-node cluster: up to two duplicated messages, and enough steps to elect two leaders.
const FOUR: &str = "explore={ timers: { Election: 2 }, copies: 2, depth: 12 }";

fn search(name: &str, overrides: &[&str]) -> SearchResult {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../scenarios");
    let overrides: Vec<String> = overrides.iter().map(ToString::to_string).collect();
    let source = ScenarioSource::read(root.join(format!("{name}.yaml")));
    let source = source.and_then(|source| source.with_overrides(&overrides));
    let scenario = source.and_then(|source| Catalogue::standard().prepare(&source));
    let scenario = scenario.unwrap_or_else(|errors| panic!("{errors}"));
    search_in(&scenario)
}

/// Searches exhaustively for a violation, ignoring any properties that the scenario expects to be violated.
fn search_in(scenario: &RunnableScenario) -> SearchResult {
    let mut properties = scenario.explorable();
    properties.retain(|property| !scenario.expectations().violated.contains(property));
    let (exploration, depth) =
        scenario.exploration(&properties).expect("the scenario supports exhaustive search");
    let limits = SearchLimits { depth, ..SearchLimits::default() };
    let go_on = |_: &_| ControlFlow::Continue(());
    exploration
        .run(&limits, &SingleThreadedPool, go_on)
        .expect("the scenario supports exhaustive search")
}

#[test]
fn the_number_of_states_stays_the_same() {
    let mut now = String::new();
    for (name, overrides) in SEARCHED {
        let found = search(name, overrides);
        let says = match &found.ending {
            StopReason::Violated(example) => format!("breaks {}", example.property),
            StopReason::Complete => "holds".into(),
            ending => format!("holds ({ending:?})"),
        };
        let is_flawed = overrides.iter().any(|it| it.starts_with("config.flaw"));
        assert_eq!(says.starts_with("breaks"), is_flawed, "{name} {overrides:?}: {says}");
        let SearchResult { states, transitions, depth, .. } = found;
        let what = [&[*name][..], overrides].concat().join(" ");
        writeln!(now, "{what}\n    {states} states, {transitions} steps, {depth} in a row: {says}")
            .expect("writing to a string cannot fail");
    }
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/explored.txt");
    if std::env::var_os("BLESS").is_some() {
        fs::write(&path, &now).expect("the golden file can be written");
    }
    let golden = fs::read_to_string(&path).unwrap_or_default().replace("\r\n", "\n");
    assert_eq!(
        now, golden,
        "BLESS=1 cargo test --workspace --test scenarios explored regenerates them"
    );
}

/// If a random run finds a violation while staying within the bounds of the exhaustive search, then the exhaustive
/// search must also find a violation. A run stays within the bounds if no timer fires and it does not exceed the depth
/// limit.
///
/// This is tested for every scenario that has an `explore` section, with each known bug of the scenario's protocol.
#[test]
fn a_search_never_passes_what_a_run_within_its_bounds_fails() {
    let (catalogue, mut compared) = (Catalogue::standard(), 0);
    for (name, path) in scenarios() {
        if !fs::read_to_string(&path).unwrap().contains("\nexplore:") {
            continue;
        }
        let protocol = prepare(&path, &[]).metadata.name;
        for flaw in
            catalogue.entries().find(|it| it.metadata.name == protocol).unwrap().metadata.flaws
        {
            let flaw = format!("config.flaw={}", flaw.name);
            let short =
                ["run.for=20ms", "network={ latency: 10us..1ms }", "expect={ always: all }"];
            let scenario = prepare(&path, &[&short[..], &[&flaw]].concat());
            let (depth, mut worker) =
                (scenario.exploration(&scenario.explorable()).unwrap().1, scenario.worker());
            let fails = (0..20).map(|seed| worker.run(seed)).any(|run| {
                let is_within = run.counters.timers == 0 && run.counters.events <= depth.into();
                is_within && run.violated().is_some()
            });
            if fails {
                let ending = search_in(&scenario).ending;
                assert!(
                    matches!(ending, StopReason::Violated(_)),
                    "{name} with {flaw}: {ending:?}"
                );
                compared += 1;
            }
        }
    }
    assert!(compared >= 10, "only {compared} failing runs were compared");
}
