//! Tests that some seeds of `swarm: all` last for minutes, and that a pass says how far its runs went.

use sim_core::subject::FaultModel;
use sim_runner::prelude::*;
use sim_runner::{Catalogue, TestErrorKind};
use sim_scenario::ScenarioSource;
use sim_search::verdict::summary::SweepSummary;

use super::sandbox::Sandbox;

/// Gossips, and evicts a peer forever after 30 seconds of silence.
#[derive(Debug, Subject)]
#[subject(always = [nobody_is_evicted])]
struct Evicting {
    heard: BTreeMap<NodeId, Time>,
    evicted: Option<NodeId>,
}

/// The same protocol, which declares its assumption.
#[derive(Subject)]
#[subject(protocol = Evicting, always = [nobody_is_evicted], fault_model = SHORT_FAULTS)]
struct Declared;

const SHORT_FAULTS: FaultModel =
    FaultModel::CRASH_RECOVERY.faults_end_within(Duration::from_secs(25));

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Timer {
    Gossip,
    RotateKey,
    Archive,
}

impl Protocol for Evicting {
    type Config = ();
    type Message = ();
    type Timer = Timer;
    type Request = Never;
    type Reply = Never;
    type Record = Never;

    fn new(_: NodeId, _: &Cluster<()>) -> Self {
        Self { heard: BTreeMap::new(), evicted: None }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(Timer::RotateKey, Duration::from_secs(45));
        cx.set_timer(Timer::Archive, Duration::from_secs(3_600));
        self.on_timer(cx, Timer::Gossip);
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, _: Timer) {
        cx.broadcast(());
        cx.set_timer(Timer::Gossip, Duration::from_secs(1));
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, (): ()) {
        let last = self.heard.insert(from, cx.now()).unwrap_or_else(|| cx.now());
        if cx.now().since(last) > Duration::from_secs(30) {
            self.evicted = Some(from);
        }
    }
}

fn nobody_is_evicted(nodes: &RunningNodes<'_, Evicting>) -> Result<(), String> {
    match nodes.iter().find_map(|(me, node)| Some((me, node.evicted?))) {
        Some((me, peer)) => Err(format!("{me} has evicted {peer}")),
        None => Ok(()),
    }
}

fn prepare(catalogue: &Catalogue, text: &str) -> sim_run::scenario::RunnableScenario {
    catalogue.prepare(&ScenarioSource::new("long.yaml", text)).expect("the scenario is valid")
}

#[test]
fn a_long_outage_finds_an_eviction_and_names_the_declaration() {
    let catalogue = Catalogue::empty().with::<Evicting>();
    let report = prepare(&catalogue, "{ protocol: evicting, swarm: all }").worker().run(50);
    assert_eq!(report.violated().map(|(property, _)| property), Some("nobody_is_evicted"));
    assert!(report.warnings.iter().any(|it| it.text.contains("faults_end_within")), "{report:?}");

    let folder = tempfile::tempdir().unwrap();
    let error = Test::of::<Evicting>().seeds(60).regressions(folder.path()).try_run().unwrap_err();
    assert_eq!(error.kind(), TestErrorKind::Violated("nobody_is_evicted"));
    Test::of::<Declared>().seeds(260).regressions(folder.path().join("none")).run();
}

#[test]
fn written_times_keep_every_run_short() {
    let catalogue = Catalogue::empty().with::<Evicting>();
    let scenario = prepare(&catalogue, "{ protocol: evicting, swarm: all, run: { chaos: 10s } }");
    for seed in [50, 150] {
        let report = scenario.worker().run(seed);
        assert!(report.has_passed() && report.ended.as_millis() <= 30_000, "{report:?}");
    }
}

#[cfg(feature = "all-protocols")]
#[test]
fn no_outage_of_gossip_outlasts_its_tombstones() {
    let longest = |ttl: &str| {
        let text =
            format!("{{ protocol: gossip, config: {{ tombstone_ttl: {ttl} }}, swarm: all }}");
        let scenario = prepare(&Catalogue::standard(), &text);
        let mut summary = SweepSummary::of(&scenario, 650..651, 1);
        summary.add(&scenario.worker().run(650));
        summary.extent().unwrap().longest_fault()
    };
    assert!(longest("15s") < Duration::from_secs(15));
    assert!(longest("1h") >= Duration::from_secs(30));
}

#[test]
fn a_pass_names_the_timers_that_never_fired() {
    let catalogue = Catalogue::empty().with::<Declared>();
    let scenario = prepare(&catalogue, "{ protocol: declared, swarm: all }");
    let unfired = |seeds: std::ops::Range<u64>| {
        let (mut summary, mut worker) =
            (SweepSummary::of(&scenario, seeds.clone(), 1), scenario.worker());
        seeds.for_each(|seed| summary.add(&worker.run(seed)));
        summary.extent().unwrap().unfired_timers().collect::<Vec<_>>().join(" ")
    };
    assert_eq!(unfired(0..9), "Archive RotateKey");
    assert_eq!(unfired(149..151), "Archive");
}

#[test]
fn the_scenario_of_a_long_run_keeps_its_longer_limits() {
    let (catalogue, text) = (Catalogue::standard(), "{ protocol: raft, swarm: all }");
    let scenario = prepare(&catalogue, text);
    let (drawn, explicit) = (scenario.worker().run(50), scenario.as_scenario(text, 50, None));
    let written = prepare(&catalogue, &explicit);
    assert_eq!(written.worker().run(50).fingerprint, drawn.fingerprint, "{explicit}");
    let limits = written.expectations().eventually;
    assert!(limits.iter().all(|(_, limit)| *limit > Duration::from_secs(30)), "{explicit}");
}

#[test]
fn a_report_names_its_longest_run_and_fault() {
    let sandbox = Sandbox::new();
    sandbox.write("all.yaml", "{ protocol: bracha, swarm: all }");
    let run = sandbox.sim(&["run", "all.yaml", "--seeds", "60", "--format", "json"]).assert_code(0);
    let facts = &serde_json::from_str::<serde_json::Value>(&run.out).unwrap()["facts"];
    let [run, fault] =
        ["longest_run_ns", "longest_fault_ns"].map(|key| facts[key].as_u64().unwrap());
    assert!(fault >= 30_000_000_000 && run > fault, "{facts}");
}
