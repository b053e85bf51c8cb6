//! Tests that a pass needs evidence that the system worked, and that valid scenarios have enough of it.

use serde_json::json;

use super::sandbox::{CommandOutput, Sandbox};

const SCENARIO: &str = "\
protocol: raft
nodes: [A, B, C]
network: { latency: 1ms..10ms }
clients: { count: 3, rate: 10/s, from: 1s, timeout: 500ms, mix: { put: 50%, get: 50% } }
run: { for: 6s, seeds: 0..4 }
expect: { always: [linearizable] }
";

/// Only A ever stands for election, so the cluster does not recover from losing it.
const ONE_CANDIDATE: &str = "--set=nodes=[A, { name: B, config: { election_timeout: 90s..99s } }, \
                             { name: C, config: { election_timeout: 90s..99s } }]";
const A_DIES: &str = "--set=faults=[{ crash: A, at: 3s }]";
const TOO_MANY_KEYS: &str = "--set=clients.keys=1_000_000";
const NO_ENDING: &str = "--set=run.ending={ enabled: false }";

fn run(sandbox: &Sandbox, flags: &[&str]) -> CommandOutput {
    sandbox.write("s.yaml", SCENARIO);
    sandbox.sim(&[&["run", "s.yaml"], flags].concat())
}

/// Asserts the exit code of a sweep, and the kinds of evidence that it lacks.
#[track_caller]
fn assert_lacks(flags: &[&str], code: i32, expected: &[&str]) {
    let sandbox = Sandbox::new();
    run(&sandbox, flags).assert_code(code);
    let summary = sandbox.json("results/s/summary.json");
    let gaps = summary["missing_evidence"].as_array().into_iter().flatten();
    assert_eq!(gaps.filter_map(|gap| gap["kind"].as_str()).collect::<Vec<_>>(), expected);
}

#[test]
fn reads_must_observe_writes() {
    assert_lacks(&[], 0, &[]);
    assert_lacks(&[TOO_MANY_KEYS], 0, &[]);
    assert_lacks(&[TOO_MANY_KEYS, NO_ENDING], 3, &["no_write_observed"]);
    assert_lacks(&["--set=clients.mix={ cas: 1, get: 1 }"], 3, &["no_write_succeeded"]);
    assert_lacks(&["--set=clients.mix={ put: 1 }", NO_ENDING], 0, &["only_writes"]);
}

#[test]
fn runs_in_which_the_nodes_only_start_do_not_pass() {
    let flags = ["--set=clients=~", "--set=expect.always=[one_leader_per_term]", "--for=1ms"];
    let output = run(&Sandbox::new(), &flags).assert_code(3);
    assert!(output.words().contains("make the runs longer"), "{}", output.out);
}

#[test]
fn invariants_scripts_replays_and_the_opt_out_are_exempt() {
    assert_lacks(&[TOO_MANY_KEYS, "--set=expect.evidence=optional"], 0, &[]);
    assert_lacks(&[TOO_MANY_KEYS, "--set=expect.always=[one_leader_per_term]"], 0, &[]);
    let script =
        "--set=script=[{ at: 1s, through: A, do: get x }, { at: 2s, through: A, do: put x 1 }]";
    assert_lacks(&["--set=clients=~", script], 0, &[]);
    let sandbox = Sandbox::new();
    run(&sandbox, &["--set=expect.evidence=no"]).assert_code(2);
    sandbox.sim(&["replay", "s.yaml", "--seed=0", TOO_MANY_KEYS]).assert_code(0);
}

#[test]
fn merged_shards_have_the_same_evidence_as_one_sweep() {
    for (evidence, code) in
        [("--set=expect.evidence=required", 1), ("--set=expect.evidence=optional", 0)]
    {
        let sandbox = Sandbox::new();
        run(&sandbox, &[A_DIES, ONE_CANDIDATE, evidence]).assert_code(code);
        for shard in ["--shard=1/2", "--shard=2/2"] {
            run(&sandbox, &[A_DIES, ONE_CANDIDATE, evidence, shard, "--out=shards"]);
        }
        sandbox.sim(&["merge", "shards", "--out=merged"]).assert_code(code);
        assert_eq!(sandbox.json("merged/s/summary.json"), sandbox.json("results/s/summary.json"));
    }
}

#[test]
fn every_format_compares_violations_with_the_runs_that_checked_the_property() {
    let sandbox = Sandbox::new();
    sandbox.write(
        "s.yaml",
        "protocol: raft\nswarm: all\nconfig: { election_timeout: 100s..200s }\n\
         run: { chaos: 2s }\nexpect: { always: all, eventually: { reply: 1s } }\n",
    );
    let sweep =
        |format| sandbox.sim(&["run", "s.yaml", "--seeds=4", "--format", format]).assert_code(1);
    for format in ["human", "json", "github", "junit", "markdown", "html"] {
        let text = sweep(format).words();
        assert!(text.contains("reply was violated in 1 of 1 run, not checked in 3"), "{text}");
    }
    let summary = sandbox.json("results/s/summary.json");
    let mut properties = summary["properties"].as_array().into_iter().flatten();
    let reply = properties.find(|property| property["name"] == "reply").expect("`reply` is listed");
    assert_eq!(reply["tally"], json!({ "held": 0, "violated": 1, "not_checked": 3 }));
}

#[test]
fn a_healthy_cluster_is_always_available_under_any_load() {
    let output =
        run(&Sandbox::new(), &["--set=matrix={ clients.rate: [2/s, 50/s] }"]).assert_code(0);
    assert_eq!(output.out.matches("100.0%").count(), 2, "{}", output.out);
}

#[test]
fn a_deadline_longer_than_the_run_does_not_excuse_pending_requests() {
    let flags = ["--seeds=1", "--set=clients.timeout=9s", "--set=expect.answered_within=8s"];
    let outage = "--set=faults=[{ crash: 'A,B,C', at: 2s }]";
    run(&Sandbox::new(), &[&flags[..], &[outage]].concat()).assert_code(3);
    run(&Sandbox::new(), &[&flags[..], &["--set=clients.until=3s"]].concat()).assert_code(0);
}

#[test]
fn a_damaged_event_in_a_text_history_is_not_skipped() {
    let sandbox = Sandbox::new();
    let events = "0 :invoke :write 1\n0 :ok :write 1\n0 :invoke :read nil\n0 ";
    for (last, code) in [(":ok :read 1", 0), (":OK :read 2", 2), (":o", 2)] {
        sandbox.write("history.txt", &format!("{events}{last}").replace(' ', "\t"));
        sandbox.sim(&["check", "history.txt"]).assert_code(code);
    }
}

#[test]
fn nodes_without_clients_must_communicate() {
    let sandbox = Sandbox::new();
    sandbox.write(
        "s.yaml",
        "protocol: raft\nnodes: [A, B]\nnetwork: { latency: 1ms }\nrun: { chaos: 4s, calm: 2s, seeds: 4 }\n\
         expect: { always: [one_leader_per_term] }",
    );
    let swarm = "--set=swarm={ enable_chance: 100%, faults: { crash: { every: 1s, lasting: 10ms, at_most: any } } }";
    let run = |flags: &[&str]| sandbox.sim(&[&["run", "s.yaml"], flags].concat());
    run(&[swarm]).assert_code(0);
    let lost = "--set=network.links={ 'A -> B': { loss: 100% }, 'B -> A': { loss: 100% } }";
    assert!(
        run(&[swarm, lost])
            .assert_code(3)
            .words()
            .contains("no message between nodes was delivered")
    );
    assert_eq!(
        sandbox.json("results/s/summary.json")["missing_evidence"][0]["kind"],
        "no_message_delivered"
    );
    assert!(
        run(&[lost, "--set=run={ for: 6s, seeds: 4 }"])
            .assert_code(0)
            .words()
            .contains("no message between nodes was delivered")
    );
    run(&[swarm, lost, "--set=expect.evidence=optional"]).assert_code(0);
    let idle = "--set=config.election_timeout=90s..99s";
    assert!(run(&[swarm, idle]).assert_code(3).words().contains("no node sent a message"));
}

#[test]
fn a_sweep_reports_what_it_verified() {
    let sandbox = Sandbox::new();
    let output = run(&sandbox, &["--verbose"]).assert_code(0);
    assert!(output.words().contains("verified linearizable: at least "), "{}", output.out);
    let summary = sandbox.json("results/s/summary.json");
    assert!(summary["verified"]["linearizable"]["observed_writes"].as_u64() > Some(4), "{summary}");
}
