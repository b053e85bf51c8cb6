//! Tests that no checker's subscription changes the result of a run.
//!
//! Collecting coverage attaches a trace, and a traced run shows every step to every checker.

use sim_run::seed::seed_runner::WorkerOptions;
use sim_runner::Catalogue;
use sim_scenario::ScenarioSource;

use crate::root;

/// The protocols that have subscriptions of their own.
const SUBSCRIBERS: [&str; 12] = [
    "causal_store",
    "crdt",
    "dynamo",
    "gossip",
    "lock_service",
    "nakamoto",
    "paxos",
    "quorum_store",
    "raft",
    "regions",
    "saga",
    "two_phase_commit",
];

fn assert_same_results(catalogue: &Catalogue, name: &str, overrides: &[String]) {
    let source = ScenarioSource::read(root().join(format!("scenarios/{name}.yaml")));
    let source = source.and_then(|source| source.with_overrides(overrides));
    let scenario =
        source.and_then(|source| catalogue.prepare(&source)).expect("the scenario is valid");
    let mut workers = [false, true].map(|coverage| {
        scenario.worker().with_options(WorkerOptions { coverage, signatures: false })
    });
    for seed in scenario.seeds().take(2) {
        let [subscribed, traced] = workers.each_mut().map(|worker| {
            let outcome = worker.run(seed);
            (format!("{:?}", (outcome.violation(), outcome.undecided())), outcome.fingerprint)
        });
        assert_eq!(subscribed, traced, "{name} {overrides:?}, seed {seed}");
    }
}

#[test]
fn every_flaw_is_found_at_the_same_event_without_subscriptions() {
    let catalogue = Catalogue::standard();
    for entry in catalogue.entries() {
        for flaw in entry.metadata.flaws {
            assert_same_results(
                &catalogue,
                &format!("{}/flaws/{}", entry.metadata.name, flaw.name),
                &[],
            );
        }
    }
}

/// A run ends at its first violation, so a checker that is usually second is only tested when it runs alone.
#[test]
fn each_invariant_gives_the_same_results_on_its_own() {
    let catalogue = Catalogue::standard();
    for protocol in SUBSCRIBERS {
        let entry = catalogue.entries().find(|entry| entry.metadata.name == protocol);
        let entry = entry.expect("the protocol is built in");
        let swarm = ScenarioSource::read(root().join(format!("scenarios/{protocol}/swarm.yaml")));
        let swarm = swarm.and_then(|source| catalogue.prepare(&source));
        let invariants = swarm.expect("the scenario is valid").expectations().always;
        assert!(!invariants.is_empty(), "{protocol}");
        for invariant in invariants {
            let only = [format!("expect={{ always: [{invariant}] }}")];
            for flaw in entry.metadata.flaws {
                let scenario = format!("{protocol}/flaws/{}", flaw.name);
                assert_same_results(&catalogue, &scenario, &only);
            }
        }
    }
}
