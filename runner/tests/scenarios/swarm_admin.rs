//! Tests liveness after administrative requests, under `swarm: all` and with `clients.admin`.

use sim_scenario::ScenarioSource;
use sim_search::verdict::VerdictKind;

use crate::as_scenario::check;
use crate::swarm_all::{count, error, source, sweep, written};

fn violated(text: &str, overrides: &[&str]) -> Vec<&'static str> {
    let overrides: Vec<String> = overrides.iter().map(ToString::to_string).collect();
    let source = ScenarioSource::new("admin.yaml", text).with_overrides(&overrides);
    sweep(&source.unwrap_or_else(|errors| panic!("{errors}")), 1).failures.into_keys().collect()
}

#[test]
fn a_ring_change_that_cannot_complete_is_found() {
    let text = "protocol: hash_ring\nnodes: [K, A, B, C]\nswarm: all\nfaults: [{ cut: A -> B, at: 0s }]\n\
        expect: { eventually: { rebalancing_completes: 18s, reply: ~ } }\n";
    assert!(
        sweep(&ScenarioSource::new("cut.yaml", text), 100)
            .failures
            .contains_key("rebalancing_completes")
    );
}

#[test]
fn a_property_is_only_checked_in_runs_that_have_its_change() {
    for (protocol, property) in
        [("hash_ring", "rebalancing_completes"), ("raft", "reconfiguration_completes")]
    {
        let checks = |overrides| {
            let summary = sweep(&source(protocol, overrides), 17);
            assert_eq!(summary.verdict().kind(), VerdictKind::Passed, "{protocol}");
            summary.checked.get(property).is_some_and(|runs| *runs > 0)
        };
        assert!(checks(&[]) && !checks(&["clients.admin=~"]), "{protocol}");
    }
}

#[test]
fn runs_with_changes_stay_within_the_fault_model() {
    let mut runs = written(&source("raft", &["expect.always=~"]), 60);
    runs.retain(|text| text.contains("admin:"));
    assert_eq!(runs.len(), 30);
    assert_eq!(count(&runs, "core:") + count(&runs, "disk_corruption:"), 0);
    assert!(runs.iter().all(|text| text.contains("remove:") == text.contains("pre_vote: true")));
    assert!((1..30).contains(&count(&runs, "transfer: 16")));

    let own_mix = source("raft", &["clients.mix={ put: 1, remove: 1 }"]);
    let runs: Vec<_> = written(&own_mix, 80).into_iter().step_by(8).collect();
    assert_eq!(count(&runs, "core:") + count(&runs, "disk_corruption:"), 0);
}

#[test]
fn the_scenario_decides_whether_the_swarm_manages_the_requests() {
    let mix = "clients.mix={ put: 4, get: 4, add: 1, remove: 1 }";
    for (protocol, overrides, expected) in [
        ("hash_ring", &[mix][..], 1),
        ("hash_ring", &[mix, "expect.eventually.reply=5s"], 0),
        ("hash_ring", &["faults=[{ cut: B -> C, at: 0s }]"], 0),
        ("raft", &["clients.until=8s"], 0),
        ("raft", &["faults=[{ crash: A, at: 1s }]", "expect.eventually.same_log=18s"], 0),
        ("registry", &[], 0),
    ] {
        let runs = written(&source(protocol, overrides), 1);
        assert_eq!(count(&runs, "admin:"), expected, "{protocol}: {overrides:?}");
    }
}

#[test]
fn a_written_mix_keeps_the_runs_that_lose_a_node() {
    let overrides = ["clients.mix={ put: 3, get: 3, transfer: 1 }", "expect.always=~"];
    let runs = written(&source("raft", &overrides), 40);
    assert_eq!(count(&runs, "admin:"), 20);
    assert!(count(&runs, "core:") > 0);
}

#[test]
fn a_standalone_scenario_repeats_the_requests() {
    assert!(check(&source("hash_ring", &[]), 0).contains("operations: [add, remove], until: 10s"));
    let retiring = check(&source("causal_memory", &[]), 24);
    assert!(retiring.contains("operations: [retire]") && !retiring.contains("reply:"));
}

#[test]
fn only_administrative_requests_are_exempt_from_reply() {
    // The only member cannot be removed.
    let text = "protocol: raft\nnodes: [A]\nclients: { timeout: 1s }\nrun: { for: 6s }\n\
        expect: { eventually: { reply: 1s } }\n";
    for workload in [
        &["script=[{ at: 2s, through: A, do: remove A }]"][..],
        &["clients.count=1", "script=[{ at: 2s, by: c1, do: remove A }]"],
        &["clients.count=2", "clients.think=50ms", "clients.mix={ put: 1, remove: 1 }"],
    ] {
        let exempting = |admin| violated(text, &[workload, &[admin]].concat());
        assert!(exempting("clients.admin={ operations: remove }").is_empty(), "{workload:?}");
        assert_eq!(exempting("clients.admin={ operations: add }"), ["reply"], "{workload:?}");
    }
}

#[test]
fn administrative_requests_stop_on_time() {
    let text = "protocol: raft\nnodes: 3\nrun: { for: 5s }\nexpect: { eventually: { stable_leader: 3s } }\n\
        clients: { count: 1, think: 50ms, admin: { operations: transfer } }\n";
    for mix in ["clients.mix={ put: 1, transfer: 1 }", "clients.mix={ transfer: 1 }"] {
        assert_eq!(violated(text, &[mix]), ["stable_leader"]);
        assert!(violated(text, &[mix, "clients.admin.until=1s"]).is_empty());
    }
}

#[test]
fn a_node_that_missed_its_removal_does_not_disrupt_raft() {
    let text = "protocol: raft\nnodes: [A, B, C]\nclients: { count: 1 }\n\
        script: [{ at: 1s, by: c1, do: remove C }]\nfaults: [{ crash: C, at: 0s, until: 2s }]\n\
        run: { for: 8s }\nexpect: { eventually: { stable_leader: 3s } }\n";
    assert!(violated(text, &[]).is_empty());
    assert!(violated(text, &["config.pre_vote=true"]).is_empty());
}

#[test]
fn mistakes_are_reported() {
    for (given, message) in [
        ("clients.admin={ operations: [ad] }", "unknown operation `ad`"),
        ("clients.admin={ until: 1s }", "required key `operations`"),
    ] {
        assert!(error(&source("raft", &[given])).contains(message), "{given}");
    }
}
