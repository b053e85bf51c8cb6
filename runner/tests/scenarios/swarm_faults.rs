//! Tests a swarm's kills, clock jumps and final reads, the order after a pause, and the list of faults left out.

use sim_runner::Catalogue;
use sim_scenario::ScenarioSource;

use crate::fingerprints::{prepare, run};
use crate::swarm_all::{count, error, source, sweep, written};

fn runs_with(part: &str, protocol: &str, overrides: &[&str]) -> usize {
    count(&written(&source(protocol, overrides), 24), part)
}

#[test]
fn each_addition_occurs_and_can_be_switched_off() {
    for (part, switches) in [
        ("kill:", &["swarm.faults.crash.kill=0%", "swarm.faults.crash=~"][..]),
        ("clock_jump:", &["swarm.faults.clock_jump=~", "swarm.clock=~", "clock.skew=1ms"]),
        ("do: ", &["swarm.clients.final_reads=false", "clients.count=1", "clients.mix={ put: 1 }"]),
        ("retry: 400ms", &["clients.timeout=2s", "clients.retry=200ms"]),
        ("resume: seeded", &["resume=arrival", "ties=arrival"]),
        ("role: leader", &["swarm.faults.triggered=~"]),
    ] {
        assert!(runs_with(part, "raft", &[]) > 0, "{part}");
        for switch in switches {
            assert_eq!(runs_with(part, "raft", &[switch]), 0, "{switch}");
        }
    }
}

#[test]
fn some_runs_are_partitioned_from_the_start_unless_partitions_are_configured() {
    let runs = |overrides| {
        let texts = written(&source("raft", overrides), 24);
        let faults = texts.iter().flat_map(|text| text.split("\n  - "));
        faults.filter(|fault| fault.starts_with("partition:") && fault.contains("at: 0s")).count()
    };
    assert!(runs(&[]) > 0);
    assert_eq!(runs(&["swarm.faults.partition.every=1s"]), 0);
    assert_eq!(runs(&["swarm.faults.triggered=~"]), 0);
}

#[test]
fn byzantine_protocols_get_rounds_if_they_tolerate_partitions() {
    // Only the triggers of rounds wait for one particular occurrence of their event.
    assert!(runs_with("nth:", "pbft", &[]) > 0);
    for switch in ["swarm.faults.partition.every=1s", "swarm.faults.triggered=~"] {
        assert_eq!(runs_with("nth:", "pbft", &[switch]), 0, "{switch}");
    }
    for protocol in ["raft", "bracha"] {
        assert_eq!(runs_with("nth:", protocol, &[]), 0, "{protocol}");
    }
}

#[test]
fn colluding_nodes_only_have_the_listed_behaviours() {
    let runs = |part, how| runs_with(part, "pbft", &[&format!("swarm.faults.byzantine.how={how}")]);
    assert_eq!(runs("how: ", "[twins]"), runs("how: twins", "[twins]"));
    assert!(runs("how: mute", "[mute]") > 0);
    assert_eq!(runs("how: twins", "[mute]"), 0);
    assert_eq!(runs_with("byzantine:", "pbft", &["swarm.faults.byzantine=~"]), 0);
}

#[test]
fn a_ring_change_that_leaves_a_write_behind_is_found_without_a_read() {
    let path = crate::root().join("scenarios/dynamo/bootstrap_from_majority.yaml");
    let fails = |flaw| {
        let overrides = [flaw, "expect={ always: [acknowledged_writes_durable] }"];
        run(&prepare(&path, &overrides), 0..3, 1, true).failures
    };
    assert!(
        format!("{:?}", fails("config.flaw=bootstraps_from_one_replica")).contains("took effect")
    );
    assert!(fails("config.flaw=~").is_empty());
}

#[test]
fn faults_that_do_not_apply_are_not_drawn() {
    for (part, protocol) in [("disk_", "swim"), ("kill:", "swim"), ("clock_jump:", "clocks")] {
        assert_eq!(runs_with(part, protocol, &[]), 0, "{part}");
    }
}

#[test]
fn final_reads_cover_every_key_on_every_node() {
    let texts = written(&source("raft", &["clients.keys=3", "swarm.node_count=[3]"]), 24);
    let runs = count(&texts, "script:");
    assert!(runs > 0);
    for node in ["A", "B", "C"] {
        for key in ["x", "y", "z"] {
            let reads = |verb| count(&texts, &format!("through: {node}, do: {verb} {key}"));
            assert_eq!(reads("get") + reads("read"), runs);
        }
    }
}

#[test]
fn faults_that_are_left_out_are_listed() {
    let listed = |overrides| {
        let prepared = Catalogue::standard().prepare(&source("raft", overrides));
        prepared.unwrap_or_else(|errors| panic!("{errors}")).compiled().unvaried.join(", ")
    };
    assert_eq!(
        listed(&[]),
        "faults left out: upgrade (new config), start (late node), leave (node gone), \
         clock_stops, disk_wipe, byzantine"
    );
    let fewer = listed(&["swarm.faults.clock_jump=~", "swarm.faults.crash.kill=0%"]);
    assert!(fewer.contains("clock_jump") && fewer.contains("kill"), "{fewer}");
    assert!(listed(&["swarm.faults.crash=~"]).contains("crash (except after disk errors)"));
}

#[test]
fn a_sweep_that_is_too_short_for_liveness_asks_for_more_seeds() {
    let verdict = sweep(&source("crdt", &[]), 9).verdict().why().join("\n");
    assert!(verdict.contains("run at least 100 seeds"), "{verdict}");
}

#[test]
fn incomplete_settings_are_reported() {
    let swarm = "swarm={ enable_chance: 50%, clients: { final_reads: true }, faults: { clock_jump: { every: 1s, lasting: 1s } } }";
    let message = error(&source("raft", &[swarm, "nodes=3", "run={ chaos: 1s, calm: 1s }"]));
    assert!(message.contains("key `by`") && message.contains("`final_reads` only"), "{message}");
}

#[test]
fn resuming_follows_ties_except_in_plans_that_predate_the_key() {
    let text = "protocol: raft\nnodes: 3\nties: seeded\nclients: { count: 3, think: 10ms }\n\
                faults: [{ pause: A, at: 500ms, until: 1s }]\nrun: { for: 2s }\nexpect: { always: all }\n";
    let fingerprints = |source: &ScenarioSource| {
        let prepared = Catalogue::standard().prepare(source);
        let prepared = prepared.unwrap_or_else(|errors| panic!("{errors}"));
        [0, 1, 2].map(|seed| prepared.worker().run(seed).fingerprint)
    };
    let of = |text: &str| ScenarioSource::new("pause.yaml", text);
    let (seeded, arrival) =
        (fingerprints(&of(text)), fingerprints(&of(&format!("{text}resume: arrival\n"))));
    assert_ne!(seeded, arrival);
    assert_eq!(fingerprints(&crate::migrated_plan(text, 8)), arrival);
    let plan = &written(&of(text), 1)[0];
    assert_eq!(fingerprints(&crate::migrated_plan(plan, 8)), seeded);
}
