//! Tests `swarm: all`, which generates random faults from a protocol's fault model, and the ways in which a scenario
//! can restrict those faults.

use sim_core::internal::fault::FaultCategory;
use sim_runner::Catalogue;
use sim_scenario::ScenarioSource;
use sim_search::verdict::VerdictKind;
use sim_search::verdict::summary::SweepSummary;

use crate::as_scenario::check;
use crate::fingerprints::run;

pub(crate) fn source(protocol: &str, overrides: &[&str]) -> ScenarioSource {
    let overrides: Vec<String> = overrides.iter().map(ToString::to_string).collect();
    let source = ScenarioSource::new("all.yaml", format!("protocol: {protocol}\nswarm: all\n"));
    source.with_overrides(&overrides).unwrap_or_else(|errors| panic!("{errors}"))
}

pub(crate) fn sweep(source: &ScenarioSource, seeds: u64) -> SweepSummary {
    let prepared = Catalogue::standard().prepare(source);
    run(&prepared.unwrap_or_else(|errors| panic!("{errors}")), 0..seeds, 1, true)
}

/// Returns the text of the concrete scenario that is generated for each seed in `0..seeds`. The scenarios are not run.
pub(crate) fn written(source: &ScenarioSource, seeds: u64) -> Vec<String> {
    let prepared = Catalogue::standard().prepare(source);
    let prepared = prepared.unwrap_or_else(|errors| panic!("{errors}"));
    (0..seeds).map(|seed| prepared.as_scenario(&source.text, seed, None)).collect()
}

pub(crate) fn count(texts: &[String], part: &str) -> usize {
    texts.iter().filter(|text| text.contains(part)).count()
}

/// The entries of `faults` that crash a node at a fixed time.
fn crashes(texts: &[String]) -> Vec<&str> {
    let lists =
        texts.iter().filter_map(|text| text.split_once("\nfaults:")?.1.split("\nrun:").next());
    let entries = lists.flat_map(|list| list.split("\n  - "));
    entries.filter(|entry| entry.contains("crash: ") && !entry.contains("when:")).collect()
}

pub(crate) fn error(source: &ScenarioSource) -> String {
    Catalogue::standard().prepare(source).err().expect("an error").to_string()
}

/// The ledger compiles and runs each model, which validates its settings.
#[test]
fn every_fault_model_names_what_its_protocol_has() {
    for metadata in sim_protocols::engines().iter().map(|engine| engine.metadata()) {
        let (name, model) = (metadata.name, metadata.fault_model);
        assert!(model.unanswered.iter().all(|it| metadata.operations.contains(it)), "{name}");
        let mut substituted = model.substitutes.iter().flat_map(|(from, to)| [from, to]);
        assert!(substituted.all(|it| metadata.operations.contains(it)), "{name}");
        let mut administrative = model.recoverable.iter().chain(model.terminal);
        assert!(administrative.all(|it| model.unanswered.contains(it)), "{name}");
        let is_property = |it: &&str| metadata.properties.iter().any(|known| known.name == *it);
        assert!(
            model
                .unguaranteed
                .iter()
                .all(|it| ["reply", "durable"].contains(it) || is_property(it)),
            "{name}"
        );
    }
}

#[test]
fn raft_passes_and_its_flaws_are_found() {
    let correct = sweep(&source("raft", &[]), 40);
    assert_eq!(correct.verdict().kind(), VerdictKind::Passed, "{:?}", correct.failures);
    // The second flaw shows up only with an even number of nodes. The third needs a non-default config setting, which
    // the scenario gets only because the fault model varies that setting.
    for flaw in ["no_up_to_date_check", "half_counts_as_majority", "snapshot_without_sessions"] {
        let flawed = source("raft", &[&format!("config.flaw={flaw}")]);
        assert!(sweep(&flawed, 2_000).has_failed(), "{flaw}");
    }
}

#[test]
fn every_seed_can_be_written_as_a_scenario_with_the_same_run() {
    for (protocol, seeds) in
        [("raft", 20), ("registry", 20), ("ben_or", 5), ("mvcc", 5), ("pbft", 8)]
    {
        let source = source(protocol, &[]);
        (0..seeds).for_each(|seed| drop(check(&source, seed)));
    }
}

#[test]
fn only_the_faults_of_the_model_are_drawn() {
    let texts = written(&source("ben_or", &[]), 100);
    for part in ["partition:", "cut:", "drop:", "disk_corruption:", "byzantine:"] {
        assert_eq!(count(&texts, part), 0, "{part}");
    }
    let crashes = crashes(&texts);
    assert!(!crashes.is_empty() && crashes.iter().all(|it| !it.contains("until")), "{crashes:?}");
    assert!(count(&written(&source("bracha", &[]), 20), "byzantine:") > 0);
    assert!(count(&written(&source("raft", &[]), 20), "disk_corruption:") > 0);
}

#[test]
fn a_removed_kind_of_fault_never_occurs() {
    let faults = |overrides| sweep(&source("raft", overrides), 20).totals.faults;
    let (all, fewer) = (faults(&[]), faults(&["swarm.faults.pause=~"]));
    assert!(all[FaultCategory::Pause as usize] > 0 && fewer[FaultCategory::Crash as usize] > 0);
    assert_eq!(fewer[FaultCategory::Pause as usize], 0);
}

#[test]
fn what_the_scenario_writes_is_kept() {
    let fixed =
        ["nodes=[P, Q, R, S, T]", "config.max_batch=5", "clients.keys=7", "clients.think=9ms"];
    let texts = written(&source("raft", &fixed), 50);
    for part in [" T", "max_batch: 5", "keys: 7", "think: 9ms"] {
        assert_eq!(count(&texts, part), 50, "{part}");
    }
    assert!((1..50).contains(&count(&texts, "pre_vote: true")), "other settings still vary");
}

#[test]
fn mistakes_are_reported() {
    assert!(error(&source("raft", &["swarm=everything"])).contains("unknown swarm `everything`"));
    assert!(error(&source("raft", &["swarm.extends=al"])).contains("unknown swarm `al`"));
    assert!(error(&source("raft", &["swarm.faults.crsh=~"])).contains("unknown key `crsh`"));
    assert!(error(&source("raft", &["run.for=5s"])).contains("`chaos` and `calm`"));
}

#[test]
fn seeds_differ_in_their_tactics() {
    let texts = written(&source("raft", &[]), 400);
    // Seeds 150 and 350 have a long calm phase. Raft needs requests to recover, so its long outages only have an ending.
    assert_eq!(count(&texts, "eventually:"), 400 / 8 + 2);
    for part in ["step: persisted", "reached:", "role:", "delay:", "drop:", "members:"] {
        assert!(count(&texts, part) > 0, "no seed drew `{part}`");
    }
    let most_crashes = texts.iter().map(|text| text.matches("crash:").count()).max();
    assert!(most_crashes > Some(60), "no storm: {most_crashes:?}");
}

#[test]
fn a_scenario_with_a_plan_keeps_its_length() {
    let texts = written(&source("raft", &["faults=[{ crash: A, at: 9s, until: 10s }]"]), 20);
    assert_eq!(count(&texts, "for: 30s"), 20);
}

#[test]
fn services_may_stay_dead_but_the_registry_may_not() {
    let texts = written(&source("registry", &[]), 200);
    let mut deaths = crashes(&texts);
    deaths.retain(|entry| !entry.contains("until"));
    assert!(!deaths.is_empty() && deaths.iter().all(|it| !it.contains("crash: A")), "{deaths:?}");
}

#[test]
fn a_swarm_says_if_its_byzantine_nodes_forge_no_reply() {
    let gap = |protocol, overrides: &[&str]| {
        let prepared = Catalogue::standard().prepare(&source(protocol, overrides));
        let prepared = prepared.unwrap_or_else(|errors| panic!("{errors}"));
        prepared.compiled().unvaried.iter().find(|it| it.contains("forged")).cloned()
    };
    let trusting = "no forged reply (the client trusts the node that it asks)";
    assert_eq!(gap("bracha", &[]).as_deref(), Some(trusting));
    let only_mute = "swarm={ extends: all, faults: { byzantine: { how: [mute] } } }";
    assert_eq!(gap("pbft", &[only_mute]).as_deref(), Some("no forged reply"));
    assert_eq!((gap("pbft", &[]), gap("raft", &[])), (None, None));
}

#[test]
fn what_a_swarm_never_varies_is_listed() {
    let unvaried = |overrides: &[&str]| {
        let prepared = Catalogue::standard().prepare(&source("registry", overrides));
        prepared.unwrap_or_else(|errors| panic!("{errors}")).compiled().unvaried.to_vec()
    };
    assert!(unvaried(&[])[0].starts_with("faults left out: "), "everything else varies");
    let narrow = [
        "swarm={ enable_chance: 50%, network: { loss: 0%..5% } }",
        "nodes=3",
        "clients={ count: 1, think: 10ms, mix: { list: 1 } }",
        "run={ chaos: 1s, calm: 1s }",
        "expect={ always: all }",
    ];
    let fixed = [
        "cluster size (3 nodes)",
        "latency",
        "clock error",
        "the protocol's settings",
        "no `watch` request",
        "faults left out: partition",
    ];
    assert_eq!(unvaried(&narrow)[..fixed.len()], fixed);
}

#[test]
fn early_warnings_are_checked_unless_they_are_excluded() {
    let violated = |protocol, overrides: &[&str]| -> Vec<&str> {
        sweep(&source(protocol, overrides), 2_000).failures.into_keys().collect()
    };
    let flaw = "config.flaw=vote_not_durable";
    assert_eq!(violated("raft", &[flaw]), ["state_is_durable"]);
    let without = "expect.always=[all, not state_is_durable]";
    assert_eq!(violated("raft", &[flaw, without]), ["one_vote_per_term"]);
    assert_eq!(violated("paxos", &["config.flaw=stale_promises_counted"]), ["replies_are_fresh"]);
}

#[test]
fn an_embedded_raft_keeps_its_flaws_invariants_and_messages() {
    for (protocol, message) in [
        ("kraft", "Quorum.RequestVote"),
        ("lock_service", "RequestVote"),
        ("transfers", "Raft.RequestVote"),
    ] {
        let flawed =
            ["config.flaw=follower_acks_before_sync", "expect.always=[no_stale_acks_counted]"];
        let summary = sweep(&source(protocol, &flawed), 2_000);
        assert!(summary.failures.contains_key("no_stale_acks_counted"), "{protocol}");

        let text = format!(
            "protocol: {protocol}\nnodes: 6\nfaults: [{{ drop: true, when: {{ message: {message} }} }}]\n\
             run: {{ for: 2s }}\nexpect: {{ always: all, sometimes: [split_vote] }}\n"
        );
        let summary = sweep(&ScenarioSource::new("no_votes.yaml", text), 3);
        assert!(!summary.has_failed(), "{protocol}");
        assert!(summary.totals.faults[FaultCategory::Drop as usize] > 0, "{protocol}");
    }
}

mod unshared {
    use sim_workloads::counter::{self, Reply, Request, StateMachine};
    use sim_workloads::prelude::*;

    /// A deliberately broken replicated counter, whose nodes never tell each other about increments.
    #[derive(Debug, Subject)]
    #[subject(name = "unshared", workload = counter, guarantees = [converges])]
    pub(super) struct DivergentCounter(StateMachine, u64);

    impl Protocol for DivergentCounter {
        type Config = ();
        type Message = Never;
        type Timer = Never;
        type Request = Request;
        type Reply = Reply;
        type Record = Never;

        fn new(_: NodeId, _: &Cluster<()>) -> Self {
            Self(StateMachine::default(), 0)
        }

        fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, request: Request) {
            if let Request::Add(amount) = request {
                self.1 += amount;
            }
            cx.reply(id, self.0.apply(id, &request));
        }

        fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, _: Never) {}
    }

    impl Replica for DivergentCounter {
        type Value = u64;

        fn value(&self) -> u64 {
            self.1
        }
    }
}

#[test]
fn replicas_that_never_converge_are_found_before_the_run_ends() {
    let catalogue = Catalogue::empty().with::<unshared::DivergentCounter>();
    let prepared = catalogue.prepare(&source("unshared", &[]));
    let summary = run(&prepared.unwrap_or_else(|errors| panic!("{errors}")), 0..16, 1, true);
    assert!(summary.failures.contains_key("converges"), "{:?}", summary.verdict());
}

#[test]
fn external_programs_need_their_operations_and_properties_named() {
    for (protocol, overrides) in [("maelstrom", &[][..]), ("linux", &["config.client=client.py"])] {
        let message = error(&source(protocol, overrides));
        assert!(message.contains("add `clients.mix` and `expect.always`"), "{message}");
    }
    assert!(error(&source("linux", &[])).contains("add `expect.always`"));
    let workload = ["config.workload=echo", "clients.mix={ echo: 1 }", "expect.always=[echoes]"];
    assert!(error(&source("maelstrom", &workload[..2])).contains("add `expect.always`"));
    assert_eq!(written(&source("maelstrom", &workload), 1).len(), 1);
}
