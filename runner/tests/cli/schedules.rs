//! Tests a scenario's `schedule` section, which pins individual random decisions, and `sim replay --as-scenario`.

use super::sandbox::Sandbox;

/// Writes the token ring scenario with the given schedule.
fn scheduled(decisions: &str) -> Sandbox {
    let sandbox = Sandbox::new();
    let ring = sandbox.read("scenarios/ring.yaml");
    sandbox.write("scenarios/scheduled.yaml", &format!("{ring}schedule:\n{decisions}"));
    sandbox
}

#[test]
fn an_unapplied_decision_is_inconclusive_and_reported_with_its_line() {
    let decisions = "  - message: A -> B Token#2\n    delay: 100ms\n  \
                     - message: B -> A Token#1\n    drop: true\n";
    let sandbox = scheduled(decisions);
    let output = sandbox.ring(&["run", "scenarios/scheduled.yaml", "-v"]).assert_code(3);
    assert!(
        output.out.contains("schedule    message: A -> B Token#2  applied in 20 runs"),
        "{output:?}"
    );
    assert!(
        output.out.contains("            message: B -> A Token#1  NEVER APPLIED"),
        "{output:?}"
    );
    let end = "INCONCLUSIVE: the scheduled decision `message: B -> A Token#1` (line 10 of the scenario) was never applied";
    assert!(output.words().contains(end), "{}", output.out);
    let summary = sandbox.json("results/scheduled/summary.json");
    assert_eq!(summary["exit_code"], 3);
    assert_eq!(summary["schedule"][0]["runs"], 20);
    assert_eq!(summary["schedule"][1]["anchor"], "message: B -> A Token#1");
    assert_eq!(summary["schedule"][1]["line"], 10);
    let output =
        sandbox.ring(&["replay", "scenarios/scheduled.yaml", "--seed", "3"]).assert_code(3);
    let idle = "did not apply to this run: `message: B -> A Token#1` (line 10)";
    assert!(output.words().contains(idle), "{}", output.out);
}

#[test]
fn an_optional_schedule_passes_and_says_what_was_not_applied() {
    let sandbox = scheduled("  - message: B -> A Token#1\n    drop: true\n");
    let run = |value: &str| {
        sandbox.ring(&[
            "run",
            "scenarios/scheduled.yaml",
            &format!("--set=expect.schedule={value}"),
        ])
    };
    let output = run("optional").assert_code(0);
    assert!(output.words().contains("no run applied 1 decision of the schedule"), "{}", output.out);
    run("required").assert_code(3);
    let output = run("optinal").assert_code(2);
    assert!(output.err.contains("`optional`"), "{}", output.err);
}

#[test]
fn an_optional_schedule_allows_a_trigger_that_never_fires() {
    let sandbox = Sandbox::new();
    let scenario = "\
protocol: raft
nodes: [A, B, C]
faults:
  - { crash: A, at: 1ms, until: 2ms }
  - { pause: it, when: { reached: leader_deposed }, lasting: 10ms }
run: { for: 100ms, seeds: 0..1 }
expect: { always: [one_leader_per_term] }
";
    sandbox.write("trap.yaml", scenario);
    for (value, code) in [("required", 3), ("optional", 0)] {
        let setting = format!("--set=expect.schedule={value}");
        let output = sandbox.sim(&["run", "trap.yaml", &setting]).assert_code(code);
        assert!(output.words().contains("was never triggered"), "{}", output.out);
    }
}

#[test]
fn a_fully_applied_schedule_passes() {
    let sandbox = scheduled("  - message: A -> B Token#2\n    delay: 100ms\n");
    let output = sandbox.ring(&["run", "scenarios/scheduled.yaml", "-v"]).assert_code(0);
    assert!(output.out.contains("applied in 20 runs"), "{}", output.out);
    let output =
        sandbox.ring(&["replay", "scenarios/scheduled.yaml", "--seed", "3"]).assert_code(0);
    assert!(!output.out.contains("did not apply"), "{}", output.out);
}

#[test]
fn a_run_is_printed_as_a_scenario_that_is_the_same_run() {
    let sandbox = Sandbox::new();
    let replay =
        ["replay", "scenarios/small/agree.yaml", "--seed", "4", "--set", "network.loss=3%"];
    let output = sandbox.sim(&[&replay[..], &["--as-scenario"]].concat()).assert_code(0);
    assert_eq!(output.err, "");
    assert!(output.out.contains("run: { for: 5s, seeds: 4..5 }"), "{}", output.out);
    sandbox.write("scenarios/alone.yaml", &output.out);
    let fingerprint = |arguments: &[&str]| {
        let out = sandbox.sim(arguments).assert_code(0).out;
        out.lines().find(|line| line.starts_with("fingerprint")).map(String::from)
    };
    let alone = fingerprint(&["run", "scenarios/alone.yaml"]);
    let set = ["--seeds", "4..5", "--set", "network.loss=3%"];
    assert_eq!(alone, fingerprint(&[&["run", "scenarios/small/agree.yaml"][..], &set].concat()));
    let trace = sandbox.sim(&[&replay[..], &["--as-scenario", "--all"]].concat()).assert_code(2);
    assert!(trace.err.contains("cannot be used with"), "{}", trace.err);
}

#[test]
fn the_scenario_of_a_swarm_run_causes_no_warnings() {
    let sandbox = Sandbox::new();
    let swarm = "\
protocol: raft
nodes: [A, B, C]
faults:
  - { crash: A, at: 1s, until: 2s }
  - { crash: it, when: { role: leader }, lasting: 10ms }
swarm: { enable_chance: 100%, faults: { crash: { every: 500ms..1s, lasting: 100ms, at_most: any } } }
run: { chaos: 3s, calm: 1s, seeds: 0..1 }
expect: { always: [one_leader_per_term] }
";
    sandbox.write("swarm.yaml", swarm);
    let output =
        sandbox.sim(&["replay", "swarm.yaml", "--seed", "0", "--as-scenario"]).assert_code(0);
    assert!(output.out.contains("allow_overlap: true"), "A may be down already: {}", output.out);
    sandbox.write("alone.yaml", &output.out);
    let fingerprint = |path| {
        let output = sandbox.sim(&["run", path, "--quiet", "--format", "json"]).assert_code(0);
        assert_eq!(output.err, "");
        let summary: serde_json::Value = serde_json::from_str(&output.out).expect("valid JSON");
        summary["fingerprint"].to_string()
    };
    assert_eq!(fingerprint("alone.yaml"), fingerprint("swarm.yaml"));
}

#[test]
fn the_plan_of_a_saved_failure_is_a_scenario_too() {
    let sandbox = Sandbox::new();
    let flaw = ["run", "scenarios/ring.yaml", "--set", "config.flaw=keeps_a_copy"];
    let _ = sandbox.ring(&[&flaw[..], &["--seeds", "7..8"]].concat()).assert_code(1);
    let path = "results/ring/failures/one_holder-7.json";
    let output = sandbox.ring(&["replay", path, "--as-scenario"]).assert_code(0);
    sandbox.write("scenarios/kept.yaml", &output.out);
    let output = sandbox.ring(&["run", "scenarios/kept.yaml"]).assert_code(1);
    assert!(output.out.contains("one_holder violated on seed 7"), "{}", output.out);
}

/// A four-node Raft scenario with a bug that treats two nodes as enough to elect a leader. The only randomness in the
/// scenario comes from message delivery and timers.
const HALVES: &str = "\
protocol: raft
nodes: [A, B, C, D]
config: { flaw: half_counts_as_majority, election_timeout: 150ms..300ms }
network: { latency: 1ms..10ms, loss: 10%, reorder: 20% }
disk: { fsync: 2ms }
run: { for: 3s, seeds: 0..300 }
expect: { always: [one_leader_per_term] }
";

#[test]
fn other_decisions_of_a_saved_run_become_a_schedule() {
    let sandbox = Sandbox::new();
    sandbox.write("scenarios/halves.yaml", HALVES);
    let _ = sandbox.sim(&["run", "scenarios/halves.yaml", "--max-failures", "1"]).assert_code(1);
    let failures = sandbox.at("results/halves/failures");
    let file = std::fs::read_dir(failures)
        .expect("the sweep saved failures")
        .find(|entry| entry.as_ref().is_ok_and(|entry| entry.path().is_file()))
        .expect("a failure was saved");
    let file = file.expect("the folder can be listed").path();
    // Change the seed in the saved failure, so that every newly drawn random value differs from the recorded value.
    let mut kept: serde_json::Value =
        serde_json::from_str(&std::fs::read_to_string(file).expect("the file is accessible"))
            .expect("valid JSON");
    kept["violation"]["seed"] = "4711".into();
    sandbox.write("old.json", &kept.to_string());
    let output = sandbox.sim(&["replay", "old.json", "--as-scenario"]).assert_code(0);
    assert!(
        output.out.contains("schedule:") && output.out.contains("seeds: 4711..4712"),
        "{output:?}"
    );
    sandbox.write("scenarios/again.yaml", &output.out);
    let _ = sandbox.sim(&["run", "scenarios/again.yaml"]).assert_code(1);
    let again = sandbox.json("results/again/failures/one_leader_per_term-4711.json");
    for what in ["time_ns", "event", "node", "message"] {
        assert_eq!(again["violation"][what], kept["violation"][what], "{what}");
    }
    assert_eq!(again["recording"]["trail"], kept["recording"]["trail"]);
    assert_eq!(again["recording"]["decisions"], kept["recording"]["decisions"]);
}

#[test]
fn a_fault_strikes_the_node_that_has_a_role_at_its_time() {
    let sandbox = Sandbox::new();
    let led = "protocol: raft\nnodes: [A, B, C]\nnetwork: { latency: 1ms..10ms }\n\
               faults: [{ crash: leader, at: 6s, until: 8s }, { partition: leader | rest, at: 10s, until: 11s }]\n\
               run: { for: 15s, seeds: 0..20 }\n\
               expect: { always: [one_leader_per_term], sometimes: [leader_deposed] }\n";
    sandbox.write("led.yaml", led);
    let output = sandbox.sim(&["run", "led.yaml", "--verbose"]).assert_code(0);
    assert!(output.out.contains("20 partitions, 20 crashes"), "{}", output.out);
    let output = sandbox.sim(&["replay", "led.yaml", "--seed", "0", "--all"]).assert_code(0);
    let line = |part: &str| output.out.lines().position(|line| line.contains(part));
    let (crash, restart) = (line("6000.000ms  crash "), line("8000.000ms  restart "));
    assert!(crash.is_some() && crash < restart, "{}", output.out);
}

#[test]
fn a_timer_that_shares_its_name_with_a_message_can_be_named() {
    let sandbox = Sandbox::new();
    let crash = |step: &str, flag: &str| {
        let entry =
            format!("{{ crash: A, when: {{ step: {step}#2, after_effect: 0 }}, lasting: 9ms }}");
        let schedule = format!("--set=schedule=[{entry}]");
        sandbox.sim(&["run", "replicated_log/lossy", "--seeds=1", &schedule, flag]).words()
    };
    assert!(crash("timer Heartbeat", "--verbose").contains("applied in 1 run"));
    assert!(
        crash("Heartbeat", "--format=human").contains("NEVER APPLIED"),
        "a broker receives no heartbeats"
    );
}
