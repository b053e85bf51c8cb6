//! Tests that faults accept roles and triggers, and are shown, counted and saved under their own names.

use serde_json::{Value, json};

use super::sandbox::{CommandOutput, Sandbox, assert_in_order};

const RAFT: &str = "
protocol: raft
nodes: [A, B, C]
network: { latency: 1ms..5ms }
disk: { fsync: 1ms }
clients: { count: 1, think: 100ms }
run: { for: 5s, seeds: 1 }
expect: { always: [linearizable] }
";

const BY_ROLE: &str = "at: 1s, until: 2s";
const BY_TRIGGER: &str = "when: { role: leader, nth: 1, after: 500ms }, lasting: 1s";

fn sim(command: &[&str], settings: &[&str]) -> (Sandbox, CommandOutput) {
    let sandbox = Sandbox::new();
    sandbox.write("s.yaml", RAFT);
    let flags = settings.iter().flat_map(|setting| ["--set", setting]);
    let output =
        sandbox.sim(&Vec::from_iter(command.iter().copied().chain(["s.yaml"]).chain(flags)));
    (sandbox, output)
}

/// Returns the counts of the faults that a passing run injects.
fn counts(settings: &[&str]) -> Value {
    let (sandbox, output) = sim(&["run"], settings);
    output.assert_code(0);
    let mut counts = sandbox.json("results/s/summary.json")["exercised"]["faults"].clone();
    counts.as_object_mut().expect("the counts are a map").retain(|_, count| *count != 0);
    counts
}

fn trace(settings: &[&str]) -> String {
    sim(&["replay", "--seed=0", "--all"], settings).1.assert_code(0).words()
}

fn assert_refused(settings: &[&str], error: &str) {
    let output = sim(&["run"], settings).1.assert_code(2);
    let words = Vec::from_iter(output.err.split_whitespace()).join(" ");
    assert!(words.contains(error), "{}", output.err);
}

#[test]
fn kills_and_stalls_have_their_own_names_however_they_choose_their_nodes() {
    for (kind, noun, lines) in [
        ("kill", "kill", ["kill ", "restart "]),
        ("disk_stalls", "stalled disk", ["stalls: no fsync completes", "its pending fsyncs"]),
    ] {
        for (nodes, time, count) in [
            ("A", BY_ROLE, 1),
            ("leader", BY_ROLE, 1),
            ("it", BY_TRIGGER, 1),
            ("[it, another]", BY_TRIGGER, 2),
            ("rest", BY_TRIGGER, 2),
        ] {
            let faults = format!("faults=[{{ {kind}: {nodes}, {time} }}]");
            assert_eq!(counts(&[&faults]), json!({ kind: count }), "{faults}");
            assert_in_order(&trace(&[&faults]), &lines);
            let report = sim(&["run", "--verbose"], &[&faults]).1.words();
            assert!(report.contains(&format!("{count} injected: {count} {noun}")), "{report}");
        }
    }
}

#[test]
fn a_swarm_that_only_draws_kills_has_injected_its_faults() {
    let swarm = "swarm={ enable_chance: 100%, faults: { crash: { every: 1s..1s, lasting: 10ms..20ms, \
                 at_most: any, kill: 100% } } }";
    let counts = counts(&[swarm, "run={ chaos: 3s, calm: 3s, seeds: 3 }"]);
    assert_eq!(Vec::from_iter(counts.as_object().unwrap().keys()), ["kill"]);
}

#[test]
fn a_trigger_can_bring_a_node_back() {
    let when = "when: { role: leader, nth: 1, after: 1s }";
    for (down, up) in [("crash", "restart"), ("kill", "restart"), ("pause", "resume")] {
        let faults = format!("faults=[{{ {down}: C, at: 1ms }}, {{ {up}: C, {when} }}]");
        assert_eq!(counts(&[&faults]), json!({ down: 1, up: 1 }));
    }
    let late = "nodes=[A, B, { name: C, start: later }]";
    assert_eq!(counts(&[late, &format!("faults=[{{ start: C, {when} }}]")]), json!({ "start": 1 }));
    assert_refused(&[late, &format!("faults=[{{ start: B, {when} }}]")], "is never started");
}

#[test]
fn the_leader_can_leave() {
    assert_eq!(counts(&["faults=[{ leave: leader, at: 1s }]"]), json!({ "leave": 1 }));
}

#[test]
fn an_upgrade_with_a_role_is_the_only_one_of_its_nodes() {
    let upgrade = "{ upgrade: leader, at: 1s, until: 2s, config: { heartbeat: 20ms } }";
    assert_eq!(counts(&[&format!("faults=[{upgrade}]")]), json!({ "upgrade": 1 }));
    let second = "{ upgrade: B, at: 3s, config: { heartbeat: 30ms } }";
    assert_refused(
        &[&format!("faults=[{upgrade}, {second}]")],
        "another one can affect the same node",
    );
}

#[test]
fn the_default_client_gets_no_false_replies() {
    let faults = "faults=[{ byzantine: A, how: false_replies, at: 0s }]";
    assert_refused(&[faults], "trusts the node that it asks");
}

#[test]
fn each_firing_counts_towards_the_tolerated_byzantine_nodes() {
    let faults = "faults=[{ byzantine: it, how: replay, when: { role: leader, times: 2 } }]";
    assert_refused(&[faults], "2 nodes can become Byzantine");
    let mute = trace(&["faults=[{ byzantine: leader, how: mute, at: 1s, until: 2s }]"]);
    assert_in_order(&mute, &["sends nothing", "follows its protocol again"]);
}

#[test]
fn a_failure_with_a_triggered_kill_and_a_stalled_leader_replays() {
    let scenario = "
protocol: raft
nodes: [A]
disk: { fsync: 1ms }
script: [{ at: 3s, through: A, do: put x 1, expect: ok }]
faults:
  - { kill: it, when: { role: leader, nth: 1, after: 100ms }, lasting: 100ms }
  - { disk_stalls: leader, at: 2s, until: 6s }
run: { for: 8s, seeds: 1 }
expect: { always: [linearizable] }
";
    let sandbox = Sandbox::new();
    sandbox.write("s.yaml", scenario);
    sandbox.sim(&["run", "s.yaml"]).assert_code(1);
    let file = "results/s/failures/script-0.json";
    let labels = ["kill begins", "kill ends", "disk_stalls begins"];
    assert_in_order(&sandbox.read(file), &labels);
    let replay = sandbox.sim(&["replay", file, "--all"]).assert_code(1).words();
    assert_in_order(&replay, &["kill A", "restart A", "the disk of A stalls", "got no reply"]);
}

#[test]
fn a_restart_that_only_meets_running_nodes_is_not_a_pass() {
    let sandbox = Sandbox::new();
    let text = "protocol: raft\nnodes: 3\nclients: { count: 1, think: 100ms }\n\
                faults: [{ kill: leader, at: 1s }, { restart: leader, at: 2s }]\n\
                run: { for: 4s, seeds: 3 }\nexpect: { always: all }\n";
    sandbox.write("s.yaml", text);
    let report = sandbox.sim(&["run", "s.yaml"]).assert_code(3).words();
    assert!(report.contains("restart fault was never injected"), "{report}");
}
