//! Tests that a server cannot pass if it rejects requests that its peers serve, unless its role explains that.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use sim_scenario::ScenarioSource;
use sim_search::verdict::single_run;

use crate::completion::{PROGRAM, expect, source};
use crate::hung_servers::{CLIENT, ERROR, LOAD, PING, READY};
use crate::{catalogue, sweep_source};

/// A restart cures this server.
const SERVER: &str = "echo up; sleep 1; mkdir /data/once || touch /data/cured; exec sleep infinity";

const CLUSTER: &[&str] = &[CLIENT, PING, READY, LOAD, "nodes=[n0, n1]", "clients.count=2"];

/// Returns the setting that makes the client reject some requests. The pattern matches the name of the node, and a number that
/// grows by one in every five of its requests.
fn rejecting(pattern: &str) -> String {
    let client = format!(
        "case {{{{ name }}}}-$(((n += 1) / 5))-$(field type) in *init|*setup) ;; {pattern}) [ -e /data/cured ] || {{ code=14; {ERROR}; continue; }}; esac"
    );
    format!("config.env.ON_REQUEST={}", serde_json::json!(client))
}

#[track_caller]
fn expect_with(pattern: &str, setting: &str, verdict: &str) {
    let client = rejecting(pattern);
    let settings = [CLUSTER, &[&client, "run.for=4s", setting]].concat();
    let text = if verdict == "passed" { "" } else { "n0 no longer serves" };
    expect(PROGRAM, SERVER, &settings, verdict, text);
}

#[test]
#[ignore = "needs ptrace"]
fn a_node_must_keep_serving_what_it_has_served_beside_a_peer() {
    for (rejected, faults, verdict) in [
        ("n1-1-*", "faults=[]", "passed"),
        ("n1-0*|n0-[1-9]*", "faults=[]", "passed"),
        ("n0-[1-9]*", "faults=[{ pause: n1, at: 0s, until: 10ms }]", "inconclusive"),
        ("n0-[1-9]*", "faults=[]", "inconclusive"),
        ("n0-[1-9]*", "faults=[{ kill: n0, at: 3500ms, until: 3900ms }]", "inconclusive"),
    ] {
        expect_with(rejected, faults, verdict);
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_node_must_serve_what_the_scenario_lists_for_it() {
    for (nodes, verdict) in [("[n1]", "passed"), ("[n0, n1]", "inconclusive")] {
        expect_with("n0-*", &format!("run.ending.served_by={{ ping: {nodes} }}"), verdict);
    }
}

#[test]
#[ignore = "needs ptrace"]
fn the_standalone_scenario_of_a_seed_has_the_same_ending() {
    let doubts = |source: &ScenarioSource| {
        let scenario = catalogue().prepare(source).unwrap();
        single_run::doubts(&scenario, &scenario.worker().run(0))
    };
    // Every success follows this fault, so `served_by` decides whether the two nodes are peers.
    let fault = "faults=[{ pause: n1, at: 0s, until: 10ms }]";
    let client = rejecting("n0-[1-9]*");
    // Only a swarm that draws faults measures its start-up.
    for (faults, is_noticed, other_value) in [("{ crash: ~ }", true, "{}"), ("~", false, "~")] {
        let swarm = format!("swarm={{ extends: all, faults: {faults} }}");
        let settings = [&swarm, &client, fault, "run={ chaos: 1s, calm: 4s }"];
        let original = source(PROGRAM, SERVER, &[CLUSTER, &settings].concat());
        let expected = doubts(&original);
        assert_eq!(expected.concat().contains("n0 no longer serves"), is_noticed, "{expected:?}");

        let text = catalogue().prepare(&original).unwrap().as_scenario(&original.text, 0, None);
        let standalone = ScenarioSource::new("plan.yaml", &text);
        assert_eq!(doubts(&standalone), expected, "{text}");
        let changed = standalone.with_overrides(&[format!("run.ending.served_by={other_value}")]);
        assert_ne!(doubts(&changed.unwrap()), expected, "{text}");
    }
}

#[test]
#[ignore = "needs ptrace"]
fn an_unknown_operation_or_node_cannot_be_listed() {
    for (entry, error) in [("pong: n0", "unknown operation `pong`"), ("ping: n7", "`n7`")] {
        let setting = format!("run.ending.served_by={{ {entry} }}");
        let source = source(PROGRAM, SERVER, &[CLUSTER, &[&setting]].concat());
        let errors = sweep_source(&source).err().unwrap();
        assert!(errors.contains(error), "{errors}");
    }
}
