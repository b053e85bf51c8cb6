//! Tests the calm, busy and aimed runs and the measured start-up of Linux programs, their open loop, and how their failures are saved.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use sim_core::Duration;
use sim_yaml::Node;

use super::sandbox::Sandbox;

/// Rejects requests for `ELECTION` seconds after its first start, and forever after a restart if `REJOINS` is `no`. It
/// reads none between 2 and `SILENT` seconds, and rejects all after `EXPIRES` seconds.
const CLIENT: &str = r#"#!/bin/bash
[ -e served ] && is_restarted=yes
while read -r request; do
    [[ $request =~ \"src\":\"([a-z0-9]+) ]] && from=${BASH_REMATCH[1]}
    [[ $request =~ \"type\":\"([a-z]+) ]] && kind=${BASH_REMATCH[1]}
    [[ $request =~ \"msg_id\":([0-9]+) ]] && id=${BASH_REMATCH[1]}
    reply='"type":"'$kind'_ok"'
    if [ "$kind" = ping ]; then
        [ -e served ] || { : >served; sync; }
        [ -z "$SILENT" ] || [[ $SECONDS -lt 2 || $SECONDS -ge $SILENT ]] || sleep $((SILENT - SECONDS))
        [ -z "$FIFO" ] || echo >"$FIFO"
        if [ "$is_restarted$REJOINS" = yesno ] || [[ -z $is_restarted && $SECONDS -lt $ELECTION ]] ||
            [[ $EXPIRES && $SECONDS -ge $EXPIRES ]]; then
            reply='"type":"error","code":14'
        fi
    fi
    [[ $request != *'"large":true'* ]] || echo "a large value" >&2
    echo '{"dest":"'$from'","body":{'$reply',"in_reply_to":'$id'}}'
done
"#;

const SWARM: &str = "
protocol: linux
nodes: [n0, n1]
config:
  client: client.sh
  operations: [ping]
  env: { ELECTION: 0, REJOINS: yes }
  pauses: false
clients: { mix: { ping: 1 } }
swarm: all
expect: { always: [stays_up], eventually: ~ }
";

/// The server hangs after its fourth request, and the kill cures that.
const HIDDEN_HANG: &str = "
protocol: linux
nodes: [n0]
config:
  command: >-
    sh -c 'mkfifo /tmp/requests; echo up; n=0; while :; do read -r line </tmp/requests;
    if [ $((n += 1)) = 4 ] && mkdir once; then sync; echo busy; sleep $HANG; fi; done'
  ready: up
  client: client.sh
  env: { FIFO: /tmp/requests, HANG: 9d }
  operations: [ping]
  points: { busy: busy }
clients: { count: 1, think: 500ms, timeout: 1s, mix: { ping: 1 } }
faults: [{ kill: n0, when: { reached: busy, after: 100ms }, lasting: 1s }]
run: { for: 5s, seeds: 1..3 }
expect: { always: [stays_up] }
";

/// Once, the store names a segment before it creates it. It logs `NOTICE` just before that.
const RARE_STEP: &str = r#"
protocol: linux
nodes: [n0]
config:
  command: bash store.sh
  files:
    store.sh: |
      [ ! -e named ] || [ -e segment ] || exit 1
      echo up
      for ((n = 0; ; n++)); do
        echo "stored $n"; sleep 0.5
        if [ $n = 8 ] && [ ! -e named ]; then echo "$NOTICE"; : >named; sync; sync; : >segment; sync; fi
      done
  env: { NOTICE: rotating }
  ready: up
  progress: stored
  control_runs: none
disk: { fsync: 2ms }
swarm: { extends: all, disk: { torn_write: ~ } }
run: { calm: 2s }
expect: { always: [stays_up] }
"#;

fn with_scenario(text: &str) -> Sandbox {
    let sandbox = Sandbox::new();
    sandbox.write("a.yaml", text);
    sandbox.write("client.sh", CLIENT);
    sandbox.shell("chmod +x client.sh").assert_code(0);
    sandbox
}

/// Returns the scenario that lists what a seed draws.
fn drawn(sandbox: &Sandbox, seed: u64, setting: &str) -> Node {
    let flags =
        ["replay", "a.yaml", "--as-scenario", "--seed", &seed.to_string(), "--set", setting];
    sim_yaml::read(&sandbox.sim(&flags).out).expect("the output is a scenario")
}

fn faults(scenario: &Node) -> &[Node] {
    scenario.get("faults").map_or(&[], Node::items)
}

fn time(node: &Node, key: &str) -> Duration {
    node.get(key).and_then(|it| it.text()?.parse().ok()).expect("the key has a time")
}

#[test]
#[ignore = "needs ptrace"]
fn odd_seeds_are_calm_and_faults_wait_for_the_election_under_ptrace() {
    let sandbox = &with_scenario(SWARM);
    let mut counts = Vec::new();
    for seed in 0..8 {
        let scenario = drawn(sandbox, seed, "config.env.ELECTION=6");
        for fault in faults(&scenario) {
            let start = fault.get("when").map_or_else(|| time(fault, "at"), |it| time(it, "from"));
            assert!(start > Duration::from_secs(6), "seed {seed} has a fault at {start}");
        }
        counts.push(faults(&scenario).len());
    }
    assert!(counts.iter().skip(1).step_by(2).all(|count| *count <= 2), "{counts:?}");
    assert!(counts.iter().step_by(4).all(|count| *count > 2), "{counts:?}");
}

#[test]
#[ignore = "needs ptrace"]
fn a_busy_run_has_many_requests_and_can_be_written_as_a_scenario_under_ptrace() {
    let sandbox = &with_scenario(SWARM);
    let summary_of = |scenario: &str, seeds: &str| {
        sandbox.sim(&["run", scenario, "--seeds", seeds]).assert_code(0);
        sandbox.json(&format!("results/{}/summary.json", &scenario[..1]))
    };
    let (calm, busy) = (summary_of("a.yaml", "1..2"), summary_of("a.yaml", "3..4"));
    assert!(calm["remarks"].to_string().contains("many requests; the next is seed 3"), "{calm}");
    let written = sandbox.sim(&["replay", "a.yaml", "--seed", "3", "--as-scenario"]).out;
    assert!(written.contains("count: 9"), "{written}");
    sandbox.write("b.yaml", &written);
    assert_eq!(summary_of("b.yaml", "3..4")["fingerprint"], busy["fingerprint"]);
    let requests = |summary: &serde_json::Value| summary["facts"]["succeeded"].as_u64().unwrap();
    // The requests that are in progress at the limit still complete.
    assert!((1_000..1_020).contains(&requests(&busy)) && requests(&calm) < 400, "{busy} {calm}");
    assert!(!written.contains("pauses: true") && !written.contains("large_values"), "{written}");

    let pinned = drawn(sandbox, 3, "clients.think=100ms");
    assert_eq!(pinned.get("clients").unwrap().get("think").unwrap().text(), Some("100ms"));
}

#[test]
#[ignore = "needs ptrace"]
fn a_long_fault_has_a_slow_load_and_longer_limits_unless_the_chaos_phase_is_written_under_ptrace() {
    let sandbox = &with_scenario(SWARM);
    let longest = |setting: &str| {
        sandbox.sim(&["run", "a.yaml", "--seeds", "5..6", "--set", setting]).assert_code(0);
        let facts = &sandbox.json("results/a/summary.json")["facts"];
        let lengths = ["longest_fault_ns", "longest_slowdown_ns"].map(|key| facts[key].as_u64());
        Duration::from_nanos(lengths[0].unwrap().max(lengths[1].unwrap()))
    };
    let length = longest("about=open");
    assert!(length > Duration::from_secs(10), "{length}");
    assert!(longest("run.chaos=4s") <= Duration::from_secs(4));

    let scenario = drawn(sandbox, 5, "about=open");
    let run = scenario.get("run").unwrap();
    assert_eq!(run.get("slow_load").unwrap().items().len(), 1);
    assert!(run.get("rests").is_none());
    assert!(time(run.get("ending").unwrap(), "limit") > length);
}

#[test]
#[ignore = "needs ptrace"]
fn calm_runs_only_have_the_faults_that_the_swarm_allows_under_ptrace() {
    let sandbox = &with_scenario(SWARM);
    let only_kills = "swarm.faults={ crash: { kill: 100%, lasting: 50ms..60ms }, partition: ~, pause: ~, \
                      clog: ~, disk_slow: ~, clock_jump: ~ }";
    for seed in [1, 3, 5, 9, 13] {
        let scenario = drawn(sandbox, seed, only_kills);
        assert!(!faults(&scenario).is_empty(), "seed {seed}");
        for fault in faults(&scenario) {
            let length = match fault.get("when") {
                Some(_) => time(fault, "lasting"),
                None => time(fault, "until") - time(fault, "at"),
            };
            assert!(fault.get("kill").is_some() && length <= Duration::from_millis(60), "{seed}");
        }
    }
}

#[test]
#[ignore = "needs ptrace"]
fn pauses_and_large_values_depend_on_the_kind_of_run_under_ptrace() {
    let sandbox = &with_scenario(&SWARM.replace("  pauses: false\n", ""));
    let setting = |seed, key, set| {
        let scenario = drawn(sandbox, seed, set);
        scenario.get("config").unwrap().get(key).and_then(Node::text).map(String::from)
    };
    let pauses = [0, 1, 2, 3].map(|seed| setting(seed, "pauses", "about=open").unwrap());
    assert_eq!(pauses, ["false", "false", "false", "true"]);
    assert_eq!(setting(0, "pauses", "config.pauses=true").unwrap(), "true");

    let large = |seed: &str| {
        let flags =
            ["replay", "a.yaml", "--all", "--seed", seed, "--set", "clients.mix={ write: 1 }"];
        sandbox.sim(&flags).out.matches("a large value").count()
    };
    assert_eq!([large("0"), large("1")], [0, 5]);
}

#[test]
#[ignore = "needs ptrace"]
fn a_crash_follows_a_new_kind_of_line_and_not_a_new_number_under_ptrace() {
    let sandbox = &with_scenario(RARE_STEP);
    let written = |notice: &str| {
        let fault = "faults=[{ kill: it, when: { reached: new_log_line, from: 1s, after: 1ms }, lasting: 1s }]";
        let flags = ["--set", "swarm=~", "--set", "run={ for: 8s, seeds: 1 }", "--set", fault];
        sandbox.sim(&[&["run", "a.yaml", "--set", notice], &flags[..]].concat())
    };
    written("config.env.NOTICE=rotating").assert_code(1);
    let text = written("config.env.NOTICE=stored 99").assert_code(3).words();
    assert!(text.contains("no fault was injected"), "{text}");

    let sweep = ["run", "a.yaml", "--seeds", "100", "--fail-fast"];
    let report = sandbox.sim(&sweep).assert_code(1).words();
    assert!(report.contains("FAILED: stays_up") && report.contains("longest run"), "{report}");
}

#[test]
#[ignore = "needs ptrace"]
fn a_rate_adds_at_most_64_clients_under_ptrace() {
    let sandbox = &with_scenario(SWARM);
    let unanswered = |rate: &str| {
        let clients =
            format!("clients={{ count: 1, rate: {rate}, timeout: 4s, mix: {{ ping: 1 }} }}");
        let settings = ["swarm=~", "run={ for: 12s, seeds: 1 }", "config.env.SILENT=7", &clients];
        let flags = settings.into_iter().flat_map(|setting| ["--set", setting]);
        sandbox.sim(&Vec::from_iter(["run", "a.yaml"].into_iter().chain(flags))).assert_code(0);
        sandbox.json("results/a/summary.json")["facts"]["unanswered"].as_u64().unwrap()
    };
    assert!((4..25).contains(&unanswered("10/s")));
    assert_eq!(unanswered("100/s"), 65);
}

#[test]
#[ignore = "needs ptrace"]
fn a_node_that_begins_to_reject_requests_after_the_load_is_no_pass_under_ptrace() {
    let sandbox = &with_scenario(SWARM);
    let run = |expires: &str| {
        let nodes =
            format!("nodes=[n0, {{ name: n1, config: {{ env: {{ EXPIRES: {expires} }} }} }}]");
        let clients = "clients={ count: 2, think: 100ms, until: 3s, mix: { ping: 1 } }";
        let settings = ["swarm=~", "run={ for: 20s, seeds: 1 }", clients, &nodes];
        let flags = settings.into_iter().flat_map(|setting| ["--set", setting]);
        sandbox.sim(&Vec::from_iter(["run", "a.yaml"].into_iter().chain(flags)))
    };
    run("999").assert_code(0);
    let report = run("8").assert_code(3).words();
    assert!(report.contains("n1 no longer serves a request"), "{report}");
}

#[test]
#[ignore = "needs ptrace"]
fn a_slow_election_does_not_hide_a_node_that_never_rejoins_under_ptrace() {
    let sandbox = &with_scenario(SWARM);
    let run = ["run", "a.yaml", "--seeds", "1..3", "--set", "config.env.ELECTION=6", "--set"];
    let restarts = "swarm.faults.crash.target=[any]";
    let sweep = |rejoins| sandbox.sim(&[&run[..], &[restarts, "--set", rejoins]].concat());
    sweep("config.env.REJOINS=yes").assert_code(0);
    let output = sweep("config.env.REJOINS=no");
    assert!(matches!(output.code, Some(1 | 3)), "{}", output.out);
}

#[test]
#[ignore = "needs ptrace"]
fn the_violation_of_a_control_run_is_saved_and_replays_under_ptrace() {
    let sandbox = &with_scenario(HIDDEN_HANG);
    sandbox.sim(&["run", "a.yaml", "--set", "config.env.HANG=1"]).assert_code(0);
    let report = sandbox.sim(&["run", "a.yaml"]).assert_code(1).words();
    assert!(report.contains("this is a control run: seed 1 without its faults"), "{report}");
    let replay = sandbox.sim(&["replay", "results/a/failures/still_works-1.json"]).assert_code(1);
    assert!(replay.out.contains("VIOLATED: still_works"), "{}", replay.out);

    for shard in ["1/2", "2/2"] {
        sandbox.sim(&["run", "a.yaml", "--shard", shard, "--out", "shards"]);
    }
    sandbox.sim(&["merge", "shards"]).assert_code(1);
}

#[test]
#[ignore = "needs ptrace"]
fn a_failure_is_saved_before_its_sweep_ends_under_ptrace() {
    let sandbox = &with_scenario(HIDDEN_HANG);
    let file = "results/a/failures/still_works-1.json";
    let run = "\"$SIM\" run a.yaml --set faults=~ --jobs 1 --seeds";
    let killed = format!(
        "{run} 100000 2>log & until grep -q json log; do sleep 0.1; done; kill -KILL $!; cat log"
    );
    let announced = sandbox.shell(&killed).out;
    assert!(
        announced.contains(&format!("seed 1 has violated still_works\n  {file}")),
        "{announced}"
    );
    sandbox.sim(&["replay", file]).assert_code(1);

    sandbox.shell(&format!("rm -r results; {run} 2; {run} 2")).assert_code(1);
    assert!(sandbox.read(file).contains("\"is_complete\": true"));
    sandbox.shell("test ! -e results/a/earlier-failures").assert_code(0);
}
