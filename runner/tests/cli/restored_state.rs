//! Tests `state_is_restored` and its exemptions, and how both durability checks treat a failed sync.

use sim_core::report::{PropertyResult, ReasonKind};
use sim_run::scenario::RunnableScenario;
use sim_runner::Catalogue;
use sim_runner::parts::early::{DurabilityChecker, DurableProtocol, DurableStateCollector};
use sim_runner::prelude::*;
use sim_scenario::ScenarioSource;
use sim_search::verdict::summary::SweepSummary;

const RESTORED: &str = "state_is_restored";
const DURABLE: &str = "state_is_durable";
const FAILING_DISK: &str = "faults: [{ disk_fails: A, at: 29ms, until: 32500us }]";

/// Counts every 10 ms, and announces the count once it is synced.
#[derive(Debug, Subject)]
#[subject(invariants = [DurabilityChecker<Ticker>])]
struct Ticker {
    behaviour: Behaviour,
    counts: Counts,
}

#[derive(Default, Debug)]
struct Counts {
    own: u64,
    /// `restore` never sets this, so it needs no exemption.
    heard: u64,
}

#[derive(Clone, Hash, Debug)]
struct Count(u64);

#[derive(Clone, Hash, Debug)]
struct Announce;

#[derive(Clone, Default, Debug, serde::Deserialize)]
struct Config {
    behaviour: Behaviour,
}

#[derive(Clone, Copy, Default, PartialEq, Debug, serde::Deserialize)]
enum Behaviour {
    #[default]
    Rewrites,
    Checkpoints,
    RollsBack,
    RetriesSync,
    RewritesOldCount,
    SendsEarly,
    SendsFirst,
    StopsWriting,
    RestoresNothing,
}

impl Protocol for Ticker {
    type Config = Config;
    type Message = Announce;
    type Timer = ();
    type Request = Never;
    type Reply = Never;
    type Record = Count;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        Self { behaviour: cluster.config(me).behaviour, counts: Counts::default() }
    }

    fn initial_disk(_: NodeId, _: &Cluster<Config>) -> Vec<Count> {
        vec![Count(100)]
    }

    fn restore(&mut self, disk: RecoveredRecords<Count>) {
        if self.behaviour != Behaviour::RestoresNothing {
            disk.records().for_each(|Count(count)| self.counts.own = count);
        }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.broadcast(Announce);
        cx.set_timer((), Duration::from_millis(10));
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, (): ()) {
        self.counts.own += 1;
        if self.behaviour == Behaviour::SendsFirst {
            cx.broadcast(Announce);
        }
        if self.behaviour != Behaviour::StopsWriting || self.counts.own < 103 {
            cx.write(Count(self.counts.own));
        }
        if self.behaviour == Behaviour::SendsEarly {
            cx.broadcast(Announce);
        }
        cx.sync(Tag(0));
        cx.set_timer((), Duration::from_millis(10));
    }

    fn on_disk(&mut self, cx: &mut Context<Self>, done: SyncOutcome) {
        match (done, self.behaviour) {
            (SyncOutcome::Synced(_), _) => return cx.broadcast(Announce),
            (_, Behaviour::RollsBack) => {
                self.counts.own -= 1;
                return cx.broadcast(Announce);
            }
            (_, Behaviour::RetriesSync) => {}
            (_, Behaviour::Checkpoints) => cx.checkpoint(vec![Count(self.counts.own)]),
            (_, Behaviour::RewritesOldCount) => cx.write(Count(self.counts.own - 1)),
            _ => cx.write(Count(self.counts.own)),
        }
        cx.sync(Tag(0));
    }

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, Announce: Announce) {
        self.counts.heard += 1;
    }
}

impl DurableProtocol for Ticker {
    fn must_survive(&self, state: &mut DurableStateCollector) {
        state.part("count", &self.counts.own);
    }
}

fn source(behaviour: &str, expect: &str, more: &str) -> ScenarioSource {
    let text = format!(
        "protocol: ticker\nnodes: [A, B]\nconfig: {{ behaviour: {behaviour} }}\ndisk: {{ fsync: 1ms }}\n\
         network: {{ latency: 1ms }}\nrun: {{ for: 95ms, seeds: 2 }}\nexpect: {{ {expect} }}\n{more}"
    );
    ScenarioSource::new("ticker.yaml", text)
}

fn scenario(behaviour: &str, expect: &str, more: &str) -> RunnableScenario {
    let prepared = Catalogue::empty().with::<Ticker>().prepare(&source(behaviour, expect, more));
    prepared.unwrap_or_else(|errors| panic!("{errors}"))
}

/// Returns the result of `property` in a run in which two syncs in a row fail.
fn result(behaviour: &str, property: &str, exemptions: &str) -> PropertyResult {
    let expect = format!("always: [{property}], {exemptions}");
    let results = scenario(behaviour, &expect, FAILING_DISK).worker().run(0).results;
    results.into_iter().find(|(name, _)| *name == property).expect("it is listed").1
}

fn violation(behaviour: &str, property: &str, exemptions: &str) -> String {
    match result(behaviour, property, exemptions) {
        PropertyResult::Violated(evidence) => evidence.text,
        other => panic!("{behaviour}: {other:?}"),
    }
}

#[test]
fn a_message_must_not_precede_the_record_of_its_step() {
    assert!(violation("SendsFirst", RESTORED, "").contains("before its `Count` record was synced"));
    let exemption = "may_lose: [record Count when sending Announce]";
    assert_eq!(result("SendsFirst", RESTORED, exemption), PropertyResult::Held);
}

#[test]
fn a_node_that_makes_up_for_a_failed_sync_passes() {
    for property in [RESTORED, DURABLE] {
        for behaviour in ["Rewrites", "Checkpoints"] {
            assert_eq!(result(behaviour, property, ""), PropertyResult::Held, "{behaviour}");
        }
    }
    assert_eq!(result("RollsBack", DURABLE, ""), PropertyResult::Held);
}

#[test]
fn declared_state_is_still_checked_after_a_failed_sync() {
    for behaviour in ["RetriesSync", "RewritesOldCount"] {
        let text = violation(behaviour, DURABLE, "");
        assert!(text.ends_with("102, since a failed sync may have lost Count(103)"), "{text}");
    }
}

#[test]
fn each_failure_prints_the_line_that_exempts_it() {
    let lost =
        "would not recover `counts.own` after a crash: it has 103, but would restart with 102";
    for (behaviour, problem, line) in [
        ("StopsWriting", lost, "may_lose: [field counts.own]"),
        ("RewritesOldCount", lost, "may_lose: [field counts.own]"),
        ("SendsEarly", "before its `Count` record was synced", "may_lose: [record Count]"),
        ("RetriesSync", "after a failed sync", "may_lose: [record Count after failed sync]"),
    ] {
        let text = violation(behaviour, RESTORED, "");
        assert!(text.contains(problem) && text.contains(line), "{text}");
        assert_eq!(result(behaviour, RESTORED, line), PropertyResult::Held, "{behaviour}");
    }
}

#[test]
fn an_exemption_covers_only_what_it_names() {
    let narrow = "may_lose: [record Count when sending Announce]";
    assert_eq!(result("SendsEarly", RESTORED, narrow), PropertyResult::Held);
    assert_eq!(result("StopsWriting", RESTORED, "may_lose: [field counts]"), PropertyResult::Held);
    violation("SendsEarly", RESTORED, "may_lose: [record Count when sending reply]");
    violation("RetriesSync", RESTORED, "may_lose: [record Count]");
    let text = violation("StopsWriting", RESTORED, "may_lose: [field count]");
    assert!(text.contains("may_lose: [field count, field counts.own]"), "{text}");
}

#[test]
fn a_run_that_verified_nothing_has_not_checked_the_property() {
    let everything = "may_lose: [field self, record Count]";
    for (behaviour, exemptions) in [("RestoresNothing", ""), ("Rewrites", everything)] {
        let PropertyResult::NotChecked(reason) = result(behaviour, RESTORED, exemptions) else {
            panic!("{behaviour} was checked");
        };
        assert_eq!(reason.kind, ReasonKind::NothingToCheck);
    }
}

#[test]
fn the_property_is_not_part_of_all_and_does_not_change_a_run() {
    let [without, with] = ["always: all", "always: [all, state_is_restored]"]
        .map(|expect| scenario("Rewrites", expect, FAILING_DISK).worker().run(0));
    assert!(without.results.iter().all(|(name, _)| *name != RESTORED));
    assert!(with.results.contains(&(RESTORED, PropertyResult::Held)));
    assert_eq!(without.fingerprint, with.fingerprint);
}

#[test]
fn an_exemption_is_reported_if_no_run_needs_it() {
    let expect =
        "always: [state_is_restored], may_lose: [field typo, record Count after failed sync]";
    for faults in [["", FAILING_DISK], [FAILING_DISK, ""]] {
        let scenarios = faults.map(|faults| scenario("RollsBack", expect, faults));
        let mut summary = SweepSummary::of(&scenarios[0], 0..2, 1);
        for (seed, scenario) in (0..).zip(&scenarios) {
            summary.add(&scenario.worker().run(seed));
        }
        let [warning] = summary.warnings() else { panic!("{:?}", summary.warnings()) };
        assert!(warning.starts_with("`field typo` under `may_lose` matched nothing"), "{warning}");
    }
}

#[test]
fn a_malformed_exemption_is_an_error() {
    let source = source("Rewrites", "always: [state_is_restored], may_lose: [own]", "");
    let errors = Catalogue::empty().with::<Ticker>().prepare(&source).err().expect("an error");
    assert!(errors.to_string().contains("`own` is not a valid entry of `may_lose`"), "{errors}");
}
