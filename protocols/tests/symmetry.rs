//! Tests symmetry reduction, which skips states that differ only by a permutation of nodes that the protocol declares
//! to be interchangeable. A reduced search must find the same violation at the same depth as a full search. It must
//! also cover exactly the same states, up to symmetry.

use std::ops::ControlFlow;

use sim_core::explore::Exploration;
use sim_core::internal::check::builtin::EARLY_WARNINGS;
use sim_core::internal::client::ScriptedTask;
use sim_core::internal::explore::{
    ExplorationModel, SearchLimits, SearchResult, SingleThreadedPool, StateSpaceBounds, StopReason,
};
use sim_core::protocol::Cluster;
use sim_core::subject::{CheckerFactory, ConfigOf, Subject};
use sim_core::{NodeId, Time};
use sim_protocols::paxos::{self, PaxosSubject};
use sim_protocols::two_phase_commit::{self, TwoPhaseCommitSubject};

/// Explores every run of the cluster that is possible within the bounds in `budget`, given the client requests in
/// `script`.
fn search<S: Subject>(
    cluster: &Cluster<ConfigOf<S>>,
    script: &[(u32, &str)],
    budget: &StateSpaceBounds,
    alike: fn(&Cluster<ConfigOf<S>>, NodeId, NodeId) -> bool,
) -> SearchResult {
    let mut model = ExplorationModel::new(cluster.clone());
    model.alike = alike;
    model.budget = budget.clone();
    let named = |name: &str| Some(NodeId(u32::from(name.as_bytes()[0] - b'A')));
    model.script.extend(script.iter().map(|&(through, request)| {
        let task = (S::OPERATIONS.parse)(request, &named).expect("the request is valid");
        ScriptedTask { at: Time::ZERO, through: NodeId(through), task, expect: None }
    }));
    // Check the same invariants as a scenario with `always: all`, which excludes those in `EARLY_WARNINGS`.
    for property in S::PROPERTIES.iter().filter(|property| !EARLY_WARNINGS.contains(&property.name))
    {
        if let CheckerFactory::Invariant(make) = &property.check {
            model.invariants.push((property.name, make(cluster)));
        }
    }
    let begin: fn(_) -> Exploration = S::EXPLORE.expect("the protocol supports exploration");
    let keep_searching = |_: &_| ControlFlow::Continue(());
    begin(model)
        .run(&SearchLimits::default(), &SingleThreadedPool, keep_searching)
        .expect("the protocol supports exploration")
}

/// Returns the name of the property that a search found to be violated, if any, and the depth that the search reached.
fn verdict(found: &SearchResult) -> (Option<&'static str>, u32) {
    match &found.ending {
        StopReason::Violated(example) => (Some(example.property), found.depth),
        StopReason::Complete => (None, found.depth),
        ending => panic!("{ending:?}"),
    }
}

/// Asserts that a search gives the same results with and without symmetry reduction.
fn assert_symmetry_is_sound<S: Subject>(
    cluster: &Cluster<ConfigOf<S>>,
    script: &[(u32, &str)],
    budget: &StateSpaceBounds,
    namings: usize,
) {
    let with = search::<S>(cluster, script, budget, S::alike);
    let without = search::<S>(cluster, script, budget, |_, _, _| false);
    assert_eq!(verdict(&with), verdict(&without));
    assert_eq!((with.namings, without.namings), (namings, 1));
    if with.ending == StopReason::Complete {
        assert_eq!((with.stand_for, without.stand_for), (without.states, without.states));
        assert_eq!(with.points, without.points);
        assert!(with.states < without.states);
    }
}

/// Returns a cluster with `acceptors` acceptors and two proposers.
fn paxos_cluster(acceptors: usize, flaw: Option<paxos::Flaw>) -> Cluster<paxos::Config> {
    let config = |role| paxos::Config {
        roles: [role].into(),
        max_round: Some(1),
        flaw,
        ..paxos::Config::default()
    };
    let mut configs = vec![config(paxos::Role::Acceptor); acceptors];
    configs.extend(vec![config(paxos::Role::Proposer); 2]);
    Cluster::new(configs)
}

#[test]
fn acceptors_are_alike_and_proposers_are_not() {
    let requests = [(2, "propose 1"), (3, "propose 2")];
    assert_symmetry_is_sound::<PaxosSubject>(
        &paxos_cluster(2, None),
        &requests,
        &StateSpaceBounds::default(),
        2,
    );
    let crash = StateSpaceBounds { crashes: 1, ..StateSpaceBounds::default() };
    assert_symmetry_is_sound::<PaxosSubject>(&paxos_cluster(2, None), &requests, &crash, 2);
    let requests = [(3, "propose 1"), (4, "propose 2")];
    let flawed = paxos_cluster(3, Some(paxos::Flaw::IgnoresAccepted));
    assert_symmetry_is_sound::<PaxosSubject>(&flawed, &requests, &StateSpaceBounds::default(), 6);
}

#[test]
fn participants_are_alike_unless_the_script_names_one() {
    let timers = ["Votes", "Doubt", "Acknowledgements"].map(|name| (name.to_owned(), 1));
    let budget = StateSpaceBounds { crashes: 1, copies: 0, timers: timers.to_vec() };
    for flaw in [None, Some(two_phase_commit::Flaw::AbortsWhenBlocked)] {
        let abort_chance = sim_core::chance::Probability::from_percent(50);
        let config = two_phase_commit::Config { abort_chance, flaw, ..Default::default() };
        let cluster = Cluster::new(vec![config; 3]);
        assert_symmetry_is_sound::<TwoPhaseCommitSubject>(
            &cluster,
            &[(0, "transaction B,C")],
            &budget,
            2,
        );
        let found = search::<TwoPhaseCommitSubject>(
            &cluster,
            &[(0, "transaction B")],
            &budget,
            TwoPhaseCommitSubject::alike,
        );
        assert_eq!(found.namings, 1);
    }
}
