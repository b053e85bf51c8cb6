//! Tests that each library passes the bundled scenarios, and that every deliberate misuse of a library is detected.

use std::panic::catch_unwind;

use sim_core::subject::Subject;
use sim_runner::internal::ScenarioSource;

use self::fingerprints::print_fingerprints;
use crate::foca::FocaSubject;
use crate::omnipaxos::OmniPaxosSubject;
use crate::tikv_raft::TikvRaftSubject;
use crate::yrs::YrsSubject;

#[path = "../../../runner/tokio/tests/fingerprints/mod.rs"]
mod fingerprints;

fn sweep<S: Subject>(scenario: &str, seeds: u32, flaw: Option<&str>) {
    let mut set = vec![format!("protocol={}", S::NAME), format!("run.seeds=0..{seeds}")];
    // Remove the scenario's coverage requirements, because the adapters do not report all coverage points of the
    // built-in protocols.
    set.push("expect.sometimes=~".into());
    set.extend(flaw.map(|flaw| format!("config.flaw={flaw}")));
    let path = format!("../../scenarios/{scenario}.yaml");
    let words: Vec<&str> = set.iter().map(String::as_str).collect();
    sim_runner::assert_passes(&crate::catalogue(), &path, &words);
    if flaw.is_none() {
        let source = ScenarioSource::read(&path).and_then(|source| source.with_overrides(&set));
        let prepared = source.and_then(|source| crate::catalogue().prepare(&source));
        let prepared = prepared.expect("the scenario is valid");
        let mut worker = prepared.worker();
        let runs = (0..3).map(|seed| worker.run(seed).fingerprint);
        print_fingerprints(&format!("{} {scenario}", S::NAME), runs);
    }
}

fn finds_its_flaws<S: Subject>() {
    for flaw in S::FLAWS {
        let found = catch_unwind(|| sweep::<S>(flaw.scenario, 100, Some(flaw.name)));
        let report = found
            .expect_err(flaw.name)
            .downcast::<String>()
            .expect("the panic payload is a report");
        assert!(report.contains("FAILED: "), "{}: {report}", flaw.name);
    }
}

#[test]
fn raft_of_tikv() {
    sweep::<TikvRaftSubject>("raft/lost_vote", 100, None);
    finds_its_flaws::<TikvRaftSubject>();
}

#[test]
fn omnipaxos() {
    sweep::<OmniPaxosSubject>("raft/lost_vote", 20, None);
    sweep::<OmniPaxosSubject>("multi_paxos/swarm", 20, None);
    finds_its_flaws::<OmniPaxosSubject>();
    // These scenarios expose a bug in the library itself.
    for scenario in ["omnipaxos_left_alone", "omnipaxos_two_left_alone"] {
        let scenario = format!("scenarios/{scenario}.yaml");
        sim_runner::assert_passes(&crate::catalogue(), scenario, &["run.seeds=0..5"]);
    }
}

#[test]
fn yrs() {
    for scenario in ["two_words", "offline", "lossy", "swarm"] {
        sweep::<YrsSubject>(&format!("shared_text/{scenario}"), 20, None);
    }
    finds_its_flaws::<YrsSubject>();
}

#[test]
fn foca() {
    for scenario in ["crashes", "partition", "paused", "lossy"] {
        sweep::<FocaSubject>(&format!("swim/{scenario}"), 20, None);
    }
    finds_its_flaws::<FocaSubject>();
}
