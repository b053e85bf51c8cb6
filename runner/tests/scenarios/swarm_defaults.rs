//! Tests how the defaults of `swarm: all` combine with what a scenario writes.

use sim_core::{Duration, Time};
use sim_protocols::raft::RaftSubject;
use sim_runner::Catalogue;
use sim_scenario::{ScenarioSettings, ScenarioSource};

use crate::as_scenario::check;
use crate::compiled::compiled;
use crate::swarm_all::{count, error, source, sweep, written};

fn raft(overrides: &[&str]) -> ScenarioSettings {
    compiled::<RaftSubject>(&source("raft", overrides))
        .unwrap_or_else(|it| panic!("{it}"))
        .plan
        .settings
}

fn warnings(protocol: &str, overrides: &[&str]) -> String {
    sweep(&source(protocol, overrides), 1).warnings().join("\n")
}

#[test]
fn a_range_beats_a_written_value_which_beats_the_preset() {
    let fsync = |overrides| raft(overrides).swarm.and_then(|swarm| swarm.fsync);
    let up_to = |millis| Some((Duration::ZERO, Duration::from_millis(millis)));
    assert_eq!(fsync(&[]), up_to(20));
    assert_eq!(fsync(&["disk.fsync=7ms"]), None);
    assert_eq!(fsync(&["disk.fsync=7ms", "swarm.disk.fsync=0s..9ms"]), up_to(9));

    let pinned = source("raft", &["network.loss=0%", "clock.drift=0ppm", "config.noop=true"]);
    let prepared = Catalogue::standard().prepare(&pinned).expect("the scenario is valid");
    assert_eq!(prepared.compiled().pinned(), ["network.loss", "clock.drift", "config.noop"]);
    assert!(prepared.drawn(0).is_some_and(|drawn| drawn.contains(" nodes, ")));
}

#[test]
fn regions_and_links_keep_their_latency_during_faults() {
    let overrides = [
        "nodes=[{ name: A, region: eu }, { name: B, region: us }, { name: C, region: us }]",
        "network={ regions: { eu -> us: 23ms }, links: { B -> C: { latency: 17ms } } }",
        "swarm.enable_chance=100%",
    ];
    let text = check(&source("raft", &overrides), 1);
    let (_, later) = text.split_once("link: all").expect("the seed draws network settings");
    assert!(later.contains("latency: 23ms") && later.contains("latency: 17ms"), "{text}");
}

#[test]
fn a_written_expectation_removes_no_other() {
    let usual = raft(&[]).expect;
    assert_eq!(raft(&["expect.always=all"]).expect, usual);
    let mut changed = usual.clone();
    changed.eventually[0] = ("reply", Duration::from_secs(4));
    assert_eq!(raft(&["expect.eventually.reply=4s"]).expect, changed);
    changed.eventually.remove(0);
    assert_eq!(raft(&["expect.eventually.reply=~"]).expect, changed);
    changed.eventually.clear();
    assert_eq!(raft(&["expect.eventually=~"]).expect, changed);
    assert_eq!(raft(&["expect.always=~"]).expect.eventually, usual.eventually);
    assert!(error(&source("raft", &["expect.eventually.rely=~"])).contains("`rely`"));
}

#[test]
fn all_includes_an_unguaranteed_property_only_if_it_is_named() {
    let excludes =
        |always| count(&written(&source("percolator", &[always]), 1), "not serializable");
    assert_eq!(excludes("expect.always=all"), 1);
    assert_eq!(excludes("expect.always=[all, serializable]"), 0);
}

#[test]
fn the_verdict_names_what_is_left_out_or_replaced() {
    let list = "expect.always=[linearizable]";
    let expect = raft(&[list]).expect;
    assert_eq!((expect.always, expect.eventually), (vec!["linearizable"], Vec::new()));
    assert_eq!(warnings("raft", &[]), "");
    for (protocol, given, named) in [
        ("raft", list, "one_vote_per_term"),
        ("raft", "clients.mix={ put: 9, remove: 1 }", "stable_leader"),
        ("raft", "clients.until=5s", "reply"),
        ("raft", "clients.timeout=100ms", "clients.timeout"),
        ("raft", "network.loss=20%", "never ends"),
        ("raft", "network.processing=30ms", "a round trip"),
        ("percolator", "faults=[{ crash: A, at: 1s }]", "needs every node to return"),
        ("raft", "expect={ always: [linearizable], core: A }", "`core` has no effect"),
        ("cache", "config.consistency=eventual", "linearizable"),
    ] {
        assert!(warnings(protocol, &[given]).contains(named), "{given}");
    }
}

#[test]
fn a_written_calm_phase_is_used_or_refused() {
    let refusal = error(&source("raft", &["run.calm=1s"]));
    assert!(refusal.contains("write `20s`") && refusal.matches("help:").count() == 1, "{refusal}");
    for calm in [20, 25, 30, 60] {
        let plan = raft(&[&format!("run.calm={calm}s")]).plan;
        assert_eq!(plan.end.since(plan.chaos), Duration::from_secs(calm));
    }
    // The limits that would suit this phase need a longer one, whereas the usual limits fit.
    let plan = raft(&["clients.until=30s", "run.calm=40s"]).plan;
    assert_eq!(plan.end.since(plan.chaos), Duration::from_secs(40));
}

#[test]
fn clients_outlast_the_reply_limit() {
    let own = ["expect={ always: [linearizable], eventually: { reply: 4s } }", "run.calm=8s"];
    for (overrides, limit) in [(&own[..], 4), (&["expect.eventually.reply=60s"], 60)] {
        let plan = raft(overrides).plan;
        let last = plan.chaos + Duration::from_secs(limit) + plan.clients.timeout;
        assert!((last..plan.end).contains(&plan.clients.until), "{overrides:?}");
    }
}

#[test]
fn times_grow_with_timers_and_latency() {
    let patient = "config.election_timeout=500ms..1s";
    for given in
        ["config.election_timeout=3s..6s", "network.latency=80ms..150ms", "disk.fsync=120ms"]
    {
        let ScenarioSettings { expect, plan, .. } = raft(&[patient, given]);
        assert_eq!(expect.within("reply"), Some(Duration::from_secs(30)), "{given}");
        assert_eq!(plan.chaos, Time::ZERO + Duration::from_secs(60), "{given}");
    }
}

#[test]
fn only_runs_that_check_safety_have_an_open_loop() {
    let source = source("raft", &["clients.rate=20/s"]);
    assert!(check(&source, 0).contains("think: 0s..400ms"));
    assert!(check(&source, 1).contains("rate: 20/s"));
}

#[test]
fn a_spared_node_is_among_those_that_must_make_progress() {
    let texts =
        written(&source("raft", &["nodes=[{ name: A, no_random_faults: true }, B, C]"]), 400);
    assert!(count(&texts, "core: ") > 0);
    assert_eq!(
        count(&texts, "core: "),
        count(&texts, "core: A") + count(&texts, "core: \"A") + count(&texts, "core: 'A")
    );
}

#[test]
fn correct_protocols_pass_with_unusual_settings() {
    let alone = &["nodes=1", "swarm.node_count=[1]"][..];
    for (protocol, overrides) in [
        ("crdt", &["config.type=g_counter"][..]),
        ("mvcc", &["config.retain=2"]),
        ("quorum_store", &["nodes=4", "config={ read_quorum: 1, write_quorum: 4 }"]),
        ("circuit_breaker", &["config={ failure_threshold: 5, cooldown: 60s }"]),
        ("query_tasks", &["config.retry=query"]),
        ("byzantine_generals", &["nodes=4"]),
        ("dynamo", alone),
        ("gossip", alone),
    ] {
        let summary = sweep(&source(protocol, overrides), 25);
        assert!(!summary.has_failed(), "{protocol}: {:?}", summary.failures);
    }
    assert!(error(&source("lock_service", alone)).contains("needs at least 2 nodes"));
}

#[test]
fn a_single_paxos_node_may_crash_right_after_it_replies() {
    let text = "protocol: paxos\nnodes: [A]\nnetwork: { latency: 1ms }\nclients: { count: 1 }\n\
        script: [{ at: 40ms, by: c1, do: propose 1 }]\n\
        schedule: [{ crash: A, when: { step: request#1, after_effect: 11 } }]\n\
        run: { for: 1s }\nexpect: { always: [returned_value_is_chosen] }\n";
    assert!(!sweep(&ScenarioSource::new("alone.yaml", text), 1).has_failed());
}

#[test]
fn no_further_node_is_lost_if_the_scenario_loses_one() {
    let swarm = raft(&["faults=[{ leave: C, at: 1s }]"]).swarm.expect("a swarm");
    assert!(swarm.remains.is_never() && swarm.disks.rots.is_none());
    assert!(swarm.crash.is_some_and(|crash| crash.permanent.is_never()));
}

#[test]
fn default_variations_make_room_for_written_ones() {
    let source = source("raft", &["swarm.config.heartbeat=[40ms, 50ms]"]);
    let prepared = Catalogue::standard().prepare(&source).expect("the scenario is valid");
    assert_eq!(prepared.compiled().pinned(), ["config.reads (too many combinations)"]);
}

#[test]
fn a_suggested_fix_has_the_values_of_the_defaults() {
    assert!(error(&source("raft", &["run.for=1s"])).contains("chaos: 1s, calm: 20s"));
}
