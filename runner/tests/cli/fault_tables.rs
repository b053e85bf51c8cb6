//! Tests `faults: each` with nodes that run in process. `containers.rs` tests it with Linux programs.

use serde_json::Value;

use super::sandbox::{CommandOutput, Sandbox};

const RAFT: &str = "protocol: raft\nfaults: each\n";

fn run(sandbox: &Sandbox, scenario: &str, flags: &[&str]) -> CommandOutput {
    sandbox.write("s.yaml", scenario);
    sandbox.sim(&[&["run", "s.yaml", "--seeds=2"], flags].concat())
}

fn rows(sandbox: &Sandbox) -> Vec<Value> {
    sandbox.json("results/s/matrix.json")["cells"].as_array().expect("a list").clone()
}

fn label(row: &Value) -> String {
    [0, 1].map(|axis| row["values"][axis].as_str().expect("a label")).join(", ")
}

fn labels(sandbox: &Sandbox) -> Vec<String> {
    rows(sandbox).iter().map(label).collect()
}

/// Returns the length of a row's `longest_outage` or `recovery`.
fn millis(sandbox: &Sandbox, wanted: &str, fact: &str) -> u64 {
    let row = rows(sandbox).into_iter().find(|row| label(row) == wanted).expect("the row exists");
    row["facts"][fact]["length_ns"].as_u64().expect("a time") / 1_000_000
}

#[test]
fn raft_is_out_for_an_election_if_it_loses_its_leader() {
    let sandbox = &Sandbox::new();
    let output = run(sandbox, RAFT, &["--set=config.election_timeout=300ms..400ms"]).assert_code(0);
    assert!(output.out.lines().all(|line| line.chars().count() <= 80), "{}", output.out);

    let faults = ["kill", "power cut", "pause", "isolation", "held messages", "lost for good"];
    let each = ["follower", "leader"].map(|role| faults.map(|fault| format!("{role}, {fault}")));
    let expected = [vec!["all, no fault".into()], each.concat(), vec!["all, power cut".into()]];
    assert_eq!(labels(sandbox), expected.concat());

    let outage = |row| millis(sandbox, row, "longest_outage");
    assert!(outage("all, no fault") < 100, "the first election is not an outage");
    assert!(outage("follower, power cut") < 100);
    assert!((300..1_200).contains(&outage("leader, power cut")));
    assert!(millis(sandbox, "leader, power cut", "recovery") < 100);
    assert!((4_300..5_200).contains(&outage("all, power cut")));
    assert!((300..1_200).contains(&millis(sandbox, "all, power cut", "recovery")));
}

#[test]
fn the_counts_are_of_the_requests_that_ended_during_the_fault() {
    let sandbox = &Sandbox::new();
    let text = run(sandbox, RAFT, &[]).assert_code(0).words();
    let rows = rows(sandbox);
    let counts = |row: &Value| {
        ["succeeded", "ended"]
            .map(|key| row["facts"]["during_fault"][key].as_u64().expect("a count"))
    };
    assert!(rows[0]["facts"]["during_fault"].is_null());

    // Only the replies that were already on their way can arrive: one for each of four clients in two seeds.
    let [succeeded, ended] = counts(&rows[13]);
    assert!(succeeded <= 8 && succeeded < ended, "{succeeded} of {ended}");
    assert!(
        text.contains(&format!("all power cut passed 2/20 {succeeded} of {ended} 4.")),
        "{text}"
    );
    assert!(
        sandbox.read("results/s/matrix.csv").ends_with(&format!(",{succeeded},{ended},2,20,\n"))
    );
    assert!(rows[13]["facts"]["succeeded"].as_u64() > Some(100), "this covers the whole load");

    let [succeeded, ended] = counts(&rows[1]);
    assert!(succeeded > 100);
    let without_outage = format!("follower kill passed 2/20 {succeeded} of {ended} none none");
    assert!(text.contains(&without_outage), "{text}");
}

#[test]
fn the_report_states_the_setup_and_what_was_not_tried() {
    let flags = [
        "--set=network.latency=2ms",
        "--set=clients.mix={ put: 1, get: 1 }",
        "--set=expect.answered_within=1ms",
    ];
    let text = run(&Sandbox::new(), RAFT, &flags).assert_code(1).words();
    assert!(
        text.contains("setup 3 nodes; latency 2ms; 4 clients sending put and get until"),
        "{text}"
    );
    assert!(text.contains("not tried 13 more rows (the table ended early)"), "{text}");
}

#[test]
fn the_default_cluster_can_survive_a_loss() {
    let scenario = "protocol: lock_service\nfaults: each\n";
    let sandbox = &Sandbox::new();
    let text = run(sandbox, scenario, &[]).assert_code(0).words();
    assert!(text.contains("setup 4 nodes;"), "a store and three managers: {text}");
    // The fault model only allows the loss of the last manager, whatever its role.
    assert_eq!(text.matches("lost for good passed").count(), 1, "{text}");
    assert!(sandbox.read("results/s/017-leader-lost-for-good.yaml").contains("crash: D\n"));
}

#[test]
fn long_names_are_clipped_to_fit_the_terminal() {
    let nodes = "--set=nodes=[{ name: the_longest_of_names, config: { fanout: 1 } }, B]";
    let output = run(&Sandbox::new(), "protocol: gossip\nfaults: each\n", &[nodes]).assert_code(0);
    assert!(output.out.contains("the_lon") && output.out.contains('…'), "{}", output.out);
    assert!(output.out.lines().all(|line| line.chars().count() <= 80), "{}", output.out);
}

#[test]
fn a_protocol_that_needs_every_node_fails_the_loss_of_one() {
    for (protocol, flaw, row) in [
        ("raft", "needs_every_vote", "leader, lost for good"),
        ("pbft", "no_view_change_timer", "primary, lost for good"),
        // This only shows if the node is lost before the single decision.
        ("paxos", "waits_for_all", "listening, lost for good"),
    ] {
        let (sandbox, flaw) = (&Sandbox::new(), format!("--set=config.flaw={flaw}"));
        run(sandbox, &format!("protocol: {protocol}\nfaults: each\n"), &[&flaw]).assert_code(1);
        let failed = rows(sandbox).into_iter().filter(|row| row["verdict"] == "failed");
        assert!(failed.map(|it| label(&it)).any(|it| it == row), "{protocol}");
    }
}

#[test]
fn only_a_loss_that_is_declared_gets_a_row() {
    let sandbox = &Sandbox::new();
    let scenario = "protocol: raft\nfaults: each\nrun: { ending: { needs: all } }\n";
    let text = run(sandbox, scenario, &[]).assert_code(0).words();
    assert!(text.contains("not tried lost for good (outside the fault model)"), "{text}");
}

#[test]
fn the_seeds_of_a_byzantine_row_take_the_behaviours_in_turn() {
    let sandbox = &Sandbox::new();
    let text = run(sandbox, "protocol: bracha\nfaults: each\n", &[]).assert_code(0).words();
    assert!(text.contains("Byzantine behaviours (each needs a seed)"), "{text}");
    let row = rows(sandbox).into_iter().find(|row| label(row).ends_with("byzantine"));
    let file = row.expect("the model has such nodes")["scenario"].clone();
    let file = file.as_str().expect("a row has a file");
    let faults = [0, 1].map(|seed| {
        let trace =
            sandbox.sim(&["replay", file, &format!("--seed={seed}"), "--all"]).assert_code(0).out;
        let line = trace.lines().find(|line| line.contains("corrupt "));
        line.expect("the trace lists the fault").to_owned()
    });
    assert_ne!(faults[0], faults[1]);
}

#[test]
fn an_isolated_node_keeps_one_client() {
    let sandbox = &Sandbox::new();
    run(sandbox, RAFT, &[]).assert_code(0);
    let counts = |wanted: &str| {
        let row = rows(sandbox).into_iter().find(|row| label(row) == wanted).expect("a row");
        ["succeeded", "ended"]
            .map(|key| row["facts"]["during_fault"][key].as_u64().expect("a count"))
    };
    let ([served, ended], [served_in_pause, ended_in_pause]) =
        (counts("follower, isolation"), counts("follower, pause"));
    assert!(served < ended && served_in_pause == ended_in_pause, "{served} of {ended}");
}

#[test]
fn a_table_is_the_same_on_any_number_of_threads_and_from_shards() {
    let sandbox = &Sandbox::new();
    let scenario = format!("{RAFT}config: {{ flaw: needs_every_vote }}\n");
    let results = |code| {
        let files = ["matrix.json", "matrix.csv", "013-leader-lost-for-good/summary.json"];
        (code, files.map(|file| sandbox.read(&format!("results/s/{file}"))))
    };
    let alone = results(run(sandbox, &scenario, &["--jobs=1"]).assert_code(1).code);
    assert_eq!(results(run(sandbox, &scenario, &["--jobs=5"]).code), alone);

    for shard in ["--shard=3/3", "--shard=1/3"] {
        run(sandbox, &scenario, &[shard, "--out=night"]).assert_code(0);
    }
    let text = sandbox.sim(&["merge", "night"]).assert_code(3).words();
    assert!(text.contains("shard 2 of 3 is missing") && text.contains("--shard 2/3"), "{text}");
    run(sandbox, &scenario, &["--shard=2/3", "--out=night"]).assert_code(0);
    assert_eq!(results(sandbox.sim(&["merge", "night"]).code), alone);
}

#[test]
fn a_matrix_is_the_same_from_shards() {
    let sandbox = &Sandbox::new();
    let scenario = "
protocol: raft
clients: { count: 2, think: 50ms }
run: { for: 2s }
expect: { always: all }
matrix: { nodes: [3, 5], network.latency: [1ms, 9ms] }
";
    run(sandbox, scenario, &[]).assert_code(0);
    let results = || ["json", "csv"].map(|kind| sandbox.read(&format!("results/s/matrix.{kind}")));
    let alone = results();
    for shard in ["--shard=1/2", "--shard=2/2"] {
        run(sandbox, scenario, &[shard, "--out=night"]).assert_code(0);
    }
    sandbox.sim(&["merge", "night"]).assert_code(0);
    assert_eq!(results(), alone);

    sandbox.sim(&["run", "s.yaml", "--seeds=3", "--shard=2/2", "--out=other"]).assert_code(0);
    let output = sandbox.sim(&["merge", "night", "other"]).assert_code(2);
    assert!(output.err.contains("their seeds differ"), "{}", output.err);
}

#[test]
fn one_key_sets_the_length_of_the_faults() {
    let sandbox = &Sandbox::new();
    run(sandbox, RAFT, &["--set=faults.each=700ms"]).assert_code(0);
    assert!((700..1_700).contains(&millis(sandbox, "all, power cut", "longest_outage")));
}

#[test]
fn a_failing_row_is_an_ordinary_scenario() {
    let sandbox = &Sandbox::new();
    let scenario =
        "protocol: two_phase_commit\nfaults: each\nexpect: { always: all, answered_within: 1s }\n";
    let output = run(sandbox, scenario, &["--fail-fast", "--jobs=1"]).assert_code(1);
    // The next row may have failed too by the time that the thread is stopped.
    assert_eq!(labels(sandbox)[..2], ["all, no fault", "coordinator, kill"]);
    assert!(output.words().contains("more rows (the table ended early)"), "{}", output.out);
    let file = "results/s/002-coordinator-kill.yaml";
    assert!(output.words().contains(&format!("replay {file} --seed 0")), "{}", output.out);
    assert_eq!(rows(sandbox)[1]["scenario"], file);
    assert!(sandbox.read(file).contains("faults:\n  - kill: it\n"));
    sandbox.sim(&["replay", file, "--seed=0"]).assert_code(1);
    sandbox.sim(&["run", file, "--seeds=2", "--set=faults=~"]).assert_code(0);
    let saved = "results/s/002-coordinator-kill/failures/answered_within-0.json";
    sandbox.sim(&["replay", saved]).assert_code(1);
}

#[test]
fn the_reports_for_ci_have_every_row() {
    let sandbox = &Sandbox::new();
    let formats = ["--format=markdown=summary.md", "--format=junit=junit.xml"];
    run(sandbox, RAFT, &formats).assert_code(0);
    let (summary, junit) = (sandbox.read("summary.md"), sandbox.read("junit.xml"));
    assert_eq!(summary.matches("held messages  passed").count(), 2, "{summary}");
    assert_eq!(junit.matches("<testcase ").count(), 15, "{junit}");
    assert!(junit.contains(r#"tests="15" failures="0""#), "{junit}");

    let strict = ["--set=expect.answered_within=1ms"];
    run(sandbox, RAFT, &[&formats[..], &strict].concat()).assert_code(1);
    let junit = sandbox.read("junit.xml");
    let case = |name| junit.lines().find(|line| line.contains(name)).expect("the row has a case");
    assert!(junit.contains(r#"tests="15" failures="2""#), "{junit}");
    assert!(case(r#"name="all, no fault""#).contains("<failure "), "{junit}");
    assert!(case(r#"name="leader, kill""#).contains("<skipped/>"), "{junit}");
}

/// Runs a protocol's table, and then the file of each row. Returns the number of rows, or 0 if the table is refused.
fn compare_rows_with_their_files(protocol: &str) -> usize {
    let sandbox = &Sandbox::new();
    if run(sandbox, &format!("protocol: {protocol}\nfaults: each\n"), &[]).code == Some(2) {
        return 0;
    }
    let rows = rows(sandbox);
    for row in &rows {
        let file = row["scenario"].as_str().expect("a row has a file");
        sandbox.sim(&["run", file, "--out=alone"]);
        let folder = file.strip_suffix(".yaml").expect("a scenario is YAML");
        let name = folder.rsplit('/').next().expect("a path has a last part");
        let [in_table, alone] = [folder.into(), format!("alone/{name}")]
            .map(|folder: String| sandbox.json(&format!("{folder}/summary.json")));
        for key in ["verdict", "reasons", "fingerprint", "facts", "properties"] {
            assert!(!in_table[key].is_null(), "{protocol}, {file}: no {key}");
            assert_eq!(in_table[key], alone[key], "{protocol}, {file}: {key}");
        }
    }
    rows.len()
}

#[test]
fn a_row_has_the_verdict_and_the_facts_of_its_file() {
    assert_eq!(compare_rows_with_their_files("raft"), 14);
}

#[test]
#[ignore = "runs the table of every protocol: `.ci/run slow`"]
fn the_rows_of_every_protocol_have_the_verdicts_and_the_facts_of_their_files() {
    let catalogue = sim_runner::Catalogue::standard();
    let protocols = catalogue.entries().map(|entry| entry.metadata.name);
    let refused = Vec::from_iter(protocols.filter(|it| compare_rows_with_their_files(it) == 0));
    assert_eq!(refused, ["swim", "maelstrom", "linux"], "only these need a workload");
}

#[test]
fn a_test_that_fails_without_faults_gets_none() {
    let sandbox = &Sandbox::new();
    let output = run(sandbox, RAFT, &["--set=expect.answered_within=1ms"]).assert_code(1);
    assert!(output.words().contains("the test fails without faults"), "{}", output.out);
    assert_eq!(labels(sandbox), ["all, no fault"]);
}

#[test]
fn a_test_that_is_inconclusive_without_faults_gets_none() {
    let sandbox = &Sandbox::new();
    let output = run(sandbox, RAFT, &["--set=clients.think=1h"]).assert_code(3);
    assert!(output.words().contains("the test does not pass without faults"), "{}", output.out);
    assert_eq!(labels(sandbox), ["all, no fault"]);
}

#[test]
fn nodes_that_differ_have_rows_of_their_own() {
    let sandbox = &Sandbox::new();
    let nodes = "--set=nodes=[{ name: A, no_random_faults: true }, { name: B, config: { fanout: 1 } }, C, D]";
    let output = run(sandbox, "protocol: gossip\nfaults: each\n", &[nodes]).assert_code(0);
    let mut paused = labels(sandbox);
    paused.retain(|label| label.ends_with("pause"));
    assert_eq!(paused, ["node B, pause", "node C, pause"]);
    assert!(output.words().contains("not tried A (spared from faults)"), "{}", output.out);
    assert!(sandbox.read("results/s/014-all-power-cut.yaml").contains("crash: B,C,D\n"));

    run(sandbox, "protocol: gossip\nfaults: each\n", &[]).assert_code(0);
    assert!(!sandbox.at("results/s/014-all-power-cut.yaml").exists(), "that row is gone");
}

#[test]
fn faults_outside_the_model_are_skipped_and_cannot_make_a_pass() {
    let sandbox = &Sandbox::new();
    let output = run(sandbox, "protocol: ben_or\nfaults: each\n", &[]).assert_code(0);
    assert!(output.words().contains("isolation (outside the fault model)"), "{}", output.out);
    let scenario = "protocol: byzantine_generals\nfaults: { each: default, remove: [byzantine, lost for good] }\n";
    let output = run(sandbox, scenario, &[]).assert_code(3);
    assert!(output.words().contains("every fault was skipped"), "{}", output.out);
}

#[test]
fn rows_can_be_removed_and_added() {
    let sandbox = &Sandbox::new();
    let scenario = "
protocol: raft
nodes: [A, B, C]
faults: { each: default, remove: [power cut, held messages, follower pause], add: [B pause, kill] }
";
    let text = run(sandbox, scenario, &[]).assert_code(0).words();
    let expected = [
        "all, no fault",
        "follower, kill",
        "follower, isolation",
        "follower, lost for good",
        "leader, kill",
        "leader, pause",
        "leader, isolation",
        "leader, lost for good",
        "B, pause",
    ];
    assert_eq!(labels(sandbox), expected);
    assert!(text.contains("Each fault lasts 4s,"), "{text}");
    assert!(text.contains("not tried power cut, follower pause and held messages (in"), "{text}");
    assert!(sandbox.read("results/s/009-B-pause.yaml").contains("pause: B\n"));
}

#[test]
fn a_fault_outside_the_model_can_be_added() {
    let sandbox = &Sandbox::new();
    let output = run(sandbox, "protocol: ben_or\nfaults: { each: default, add: isolation }\n", &[]);
    assert!(labels(sandbox).iter().any(|label| label.ends_with("isolation")), "{}", output.out);
    assert!(!output.words().contains("isolation (outside"), "{}", output.out);
}

#[test]
fn it_replaces_the_faults_of_any_scenario_and_names_what_it_ignores() {
    let sandbox = &Sandbox::new();
    let scenario = "
protocol: gossip
nodes: 3
clients: { count: 2, think: 100ms, until: 1s }
script: [{ at: 2s, through: A, do: get x, expect: not_ok }]
faults: [{ crash: 'A,B,C', at: 1500ms, until: 4s }]
run: { for: 9s }
expect: { always: all, eventually: { replicas_converge: 3s } }
";
    let text = run(sandbox, scenario, &["--set=faults=each"]).assert_code(0).words();
    assert!(
        text.contains("ignores `script` and the time limits in `expect.eventually` PASSED"),
        "{text}"
    );
    let text = run(sandbox, scenario, &["--set=faults=each", "--for=1s"]).assert_code(0).words();
    assert!(text.contains("ignores `script`, `run.for` and"), "{text}");
}

/// Returns the scenario of the first row, from its liveness properties on.
fn limits(sandbox: &Sandbox) -> String {
    let row = sandbox.read("results/s/001-all-no-fault.yaml");
    row.split_once("eventually:").map_or("", |(_, limits)| limits).into()
}

#[test]
fn the_time_limits_of_a_script_are_dropped_with_it() {
    let sandbox = &Sandbox::new();
    let scenario = "
protocol: crdt
nodes: 3
script: [{ at: 1s, through: A, do: increment 5, expect: done }]
faults: each
expect: { always: all, answered_within: 50ms, eventually: { reply: 100ms } }
";
    let text = run(sandbox, scenario, &[]).assert_code(0).words();
    assert!(text.contains("`expect.answered_within` and the time limits in"), "{text}");
    let limits = limits(sandbox);
    assert!(limits.contains("reply") && !limits.contains("replicas_converge"), "{limits}");

    // Without a script, the limits were written for the clients.
    let flags = ["--set=script=~", "--set=expect.answered_within=~"];
    let text = run(sandbox, scenario, &flags).assert_code(1).words();
    assert!(text.contains("reply violated"), "{text}");
}

#[test]
fn a_property_that_only_held_for_the_script_is_named_and_left_out() {
    let arguments = ["run", "lock_service/deadlock", "--seeds=1", "--set=faults=each"];
    let text = Sandbox::new().sim(&arguments).assert_code(0).words();
    assert!(text.contains("so `faults: each` does not check reply"), "{text}");
}

#[test]
fn an_expected_violation_fails_no_row() {
    let sandbox = &Sandbox::new();
    let scenario = "
protocol: two_phase_commit
faults: each
expect: { always: all, answered_within: 1s, violated: [answered_within] }
";
    let text = run(sandbox, scenario, &[]).assert_code(0).words();
    assert!(text.contains("ignores `expect.violated`"), "{text}");

    let flags = ["--set=expect={ always: all, eventually: { reply: 1ms }, violated: [reply] }"];
    run(sandbox, "protocol: two_phase_commit\nfaults: each\n", &flags).assert_code(0);
    assert!(!limits(sandbox).contains("reply"), "{}", limits(sandbox));

    let output = sandbox.sim(&["run", "double-spend", "--set=faults=each"]).assert_code(2);
    assert!(output.err.contains("lists no other property"), "{}", output.err);
}

#[test]
fn a_check_that_is_switched_off_is_named() {
    let output = run(&Sandbox::new(), RAFT, &["--set=expect.eventually=~"]).assert_code(0);
    assert!(output.words().contains("disabled expect.eventually: ~"), "{}", output.out);
}

#[test]
fn a_table_with_too_many_rows_is_refused() {
    let nodes =
        Vec::from_iter((0..200).map(|it| format!("{{ name: n{it}, config: {{ fanout: 1 }} }}")));
    let scenario = format!("protocol: gossip\nfaults: each\nnodes: [{}]\n", nodes.join(", "));
    let output = run(&Sandbox::new(), &scenario, &[]).assert_code(2);
    assert!(output.err.contains("s.yaml:2:9: this table would have more than"), "{}", output.err);
}

#[test]
fn a_run_of_minutes_has_valid_times() {
    let flags = ["--set=faults.each=3min", "--set=clients.think=1s..2s"];
    run(&Sandbox::new(), "protocol: write_ahead_log\n", &flags).assert_code(0);
}

#[test]
fn mistakes_are_refused_where_they_are() {
    let sandbox = &Sandbox::new();
    for (scenario, error) in [
        ("protocol: raft\nfaults: { each: 5 }\n", "s.yaml:2:17: expected the length of a fault"),
        (
            "protocol: raft\nfaults: { each: 1s, at: 2s }\n",
            "s.yaml:2:21: `each` allows no other key",
        ),
        (
            "protocol: raft\nfaults: each\nclients: { cuont: 3 }\n",
            "s.yaml:3:12: unknown key `cuont`",
        ),
        (
            "protocol: raft\nfaults: { each: 1s, remove: [kil] }\n",
            "s.yaml:2:30: this table has no such row",
        ),
        (
            "protocol: raft\nfaults: { each: 1s, remove: [Z kill] }\n",
            "s.yaml:2:30: this table has no such row",
        ),
        (
            "protocol: raft\nfaults: { each: 1s, add: [restart] }\n",
            "s.yaml:2:27: this table has no such row",
        ),
        ("protocol: raft\nfaults: [each]\n", "s.yaml:2:9: a list is not allowed here"),
        ("protocol: swim\nfaults: each\n", "s.yaml:2:9: `faults: each` needs clients"),
        ("protocol: raft\nswarm: all\nmatrix: { faults: [each] }\n", "stands for many scenarios"),
    ] {
        let output = run(sandbox, scenario, &[]).assert_code(2);
        assert!(output.err.contains(error), "{}", output.err);
    }
    let output = run(sandbox, RAFT, &["--coverage"]).assert_code(2);
    assert!(output.err.contains("`faults: each`"), "{}", output.err);
    let output = sandbox.sim(&["replay", "s.yaml", "--seed=0"]).assert_code(2);
    assert!(output.err.contains("stands for many scenarios"), "{}", output.err);
}

#[test]
#[ignore = "slow"]
fn every_protocol_with_clients_survives_each_fault() {
    let sandbox = &Sandbox::new();
    let protocols = sim_protocols::engines().into_iter().map(|engine| engine.metadata());
    for metadata in protocols.filter(|it| !it.operations.is_empty() && !it.runs_programs) {
        run(sandbox, &format!("protocol: {}\nfaults: each\n", metadata.name), &[]).assert_code(0);
    }
}
