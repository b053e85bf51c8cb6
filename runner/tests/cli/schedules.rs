//! Schedules of fixed decisions, and runs that are written as scenarios.

use super::place::Place;

/// The ring, with decisions about its token.
fn scheduled(decisions: &str) -> Place {
    let place = Place::new();
    let ring = place.read("scenarios/ring.yaml");
    place.write("scenarios/scheduled.yaml", &format!("{ring}schedule:\n{decisions}"));
    place
}

#[test]
fn a_decision_that_never_applies_is_reported_with_its_line_and_is_no_success() {
    let decisions = "  - message: A -> B Token#2\n    delay: 100ms\n  \
                     - message: B -> A Token#1\n    drop: true\n";
    let place = scheduled(decisions);
    let said = place.ring(&["run", "scenarios/scheduled.yaml"]).ends_with(3);
    assert!(
        said.out.contains("schedule    message: A -> B Token#2  applied in 20 runs"),
        "{said:?}"
    );
    assert!(said.out.contains("            message: B -> A Token#1  NEVER APPLIED"), "{said:?}");
    let end = "INCONCLUSIVE: the scheduled decision `message: B -> A Token#1` (line 10 of the scenario) was never applied";
    assert!(said.words().contains(end), "{}", said.out);
    let summary = place.json("results/scheduled/summary.json");
    assert_eq!(summary["exit_code"], 3);
    assert_eq!(summary["schedule"][0]["runs"], 20);
    assert_eq!(summary["schedule"][1]["anchor"], "message: B -> A Token#1");
    assert_eq!(summary["schedule"][1]["line"], 10);
    let said = place.ring(&["replay", "scenarios/scheduled.yaml", "--seed", "3"]).ends_with(3);
    let idle = "did not apply to this run: `message: B -> A Token#1` (line 10)";
    assert!(said.words().contains(idle), "{}", said.out);
}

#[test]
fn an_optional_schedule_passes_and_says_what_was_not_applied() {
    let place = scheduled("  - message: B -> A Token#1\n    drop: true\n");
    let run = |value: &str| {
        place.ring(&["run", "scenarios/scheduled.yaml", &format!("--set=expect.schedule={value}")])
    };
    let said = run("optional").ends_with(0);
    assert!(said.words().contains("no run applied 1 decision of the schedule"), "{}", said.out);
    run("required").ends_with(3);
    let said = run("optinal").ends_with(2);
    assert!(said.err.contains("`optional`"), "{}", said.err);
}

#[test]
fn an_optional_schedule_allows_a_trap_that_is_never_triggered() {
    let place = Place::new();
    let scenario = "\
protocol: raft
nodes: [A, B, C]
faults:
  - { crash: A, at: 1ms, until: 2ms }
  - { pause: it, when: { reached: leader_deposed }, lasting: 10ms }
run: { for: 100ms, seeds: 0..1 }
expect: { always: [one_leader_per_term] }
";
    place.write("trap.yaml", scenario);
    for (value, code) in [("required", 3), ("optional", 0)] {
        let setting = format!("--set=expect.schedule={value}");
        let said = place.sim(&["run", "trap.yaml", &setting]).ends_with(code);
        assert!(said.words().contains("was never triggered"), "{}", said.out);
    }
}

#[test]
fn decisions_that_are_taken_are_a_success() {
    let place = scheduled("  - message: A -> B Token#2\n    delay: 100ms\n");
    let said = place.ring(&["run", "scenarios/scheduled.yaml"]).ends_with(0);
    assert!(said.out.contains("applied in 20 runs"), "{}", said.out);
    let said = place.ring(&["replay", "scenarios/scheduled.yaml", "--seed", "3"]).ends_with(0);
    assert!(!said.out.contains("did not apply"), "{}", said.out);
}

#[test]
fn a_run_is_printed_as_a_scenario_that_is_the_same_run() {
    let place = Place::new();
    let replay =
        ["replay", "scenarios/small/agree.yaml", "--seed", "4", "--set", "network.loss=3%"];
    let said = place.sim(&[&replay[..], &["--as-scenario"]].concat()).ends_with(0);
    assert_eq!(said.err, "");
    assert!(said.out.contains("run: { for: 5s, seeds: 4..5 }"), "{}", said.out);
    place.write("scenarios/alone.yaml", &said.out);
    let fingerprint = |arguments: &[&str]| {
        let out = place.sim(arguments).ends_with(0).out;
        out.lines().find(|line| line.starts_with("fingerprint")).map(String::from)
    };
    let alone = fingerprint(&["run", "scenarios/alone.yaml"]);
    let set = ["--seeds", "4..5", "--set", "network.loss=3%"];
    assert_eq!(alone, fingerprint(&[&["run", "scenarios/small/agree.yaml"][..], &set].concat()));
    let story = place.sim(&[&replay[..], &["--as-scenario", "--all"]].concat()).ends_with(2);
    assert!(story.err.contains("cannot be used with"), "{}", story.err);
}

#[test]
fn a_run_of_a_swarm_is_printed_without_anything_to_warn_of() {
    let place = Place::new();
    let swarm = "\
protocol: raft
nodes: [A, B, C]
faults:
  - { crash: A, at: 1s, until: 2s }
  - { crash: it, when: { role: leader }, lasting: 10ms }
swarm: { keep_each: 100%, faults: { crash: { every: 500ms..1s, lasting: 100ms, at_most: any } } }
run: { chaos: 3s, calm: 1s, seeds: 0..1 }
expect: { always: [one_leader_per_term] }
";
    place.write("swarm.yaml", swarm);
    let said = place.sim(&["replay", "swarm.yaml", "--seed", "0", "--as-scenario"]).ends_with(0);
    assert!(said.out.contains("regardless: true"), "A may be down already: {}", said.out);
    place.write("alone.yaml", &said.out);
    let fingerprint = |path| {
        let said = place.sim(&["run", path, "--quiet", "--format", "json"]).ends_with(0);
        assert_eq!(said.err, "");
        let summary: serde_json::Value = serde_json::from_str(&said.out).expect("JSON");
        summary["fingerprint"].to_string()
    };
    assert_eq!(fingerprint("alone.yaml"), fingerprint("swarm.yaml"));
}

#[test]
fn the_plan_of_a_kept_failure_is_a_scenario_too() {
    let place = Place::new();
    let flaw = ["run", "scenarios/ring.yaml", "--set", "config.flaw=keeps_a_copy"];
    let _ = place.ring(&[&flaw[..], &["--seeds", "7..8"]].concat()).ends_with(1);
    let path = "results/ring/failures/one_holder-7.json";
    let said = place.ring(&["replay", path, "--as-scenario"]).ends_with(0);
    place.write("scenarios/kept.yaml", &said.out);
    let said = place.ring(&["run", "scenarios/kept.yaml"]).ends_with(1);
    assert!(said.out.contains("one_holder violated on seed 7"), "{}", said.out);
}

/// Each half of four nodes elects a leader. Only messages and timers are random.
const HALVES: &str = "\
protocol: raft
nodes: [A, B, C, D]
config: { flaw: half_quorum_of_even, election_timeout: 150ms..300ms }
network: { latency: 1ms..10ms, loss: 10%, reorder: 20% }
disk: { fsync: 2ms }
run: { for: 3s, seeds: 0..300 }
expect: { always: [one_leader_per_term] }
";

#[test]
fn other_decisions_of_a_kept_run_become_a_schedule() {
    let place = Place::new();
    place.write("scenarios/halves.yaml", HALVES);
    let _ = place.sim(&["run", "scenarios/halves.yaml", "--max-failures", "1"]).ends_with(1);
    let failures = place.at("results/halves/failures");
    let file = std::fs::read_dir(failures).expect("it failed").next().expect("one is kept");
    let file = file.expect("an entry").path();
    // Another seed draws everything differently from the recording.
    let mut kept: serde_json::Value =
        serde_json::from_str(&std::fs::read_to_string(file).expect("a file")).expect("JSON");
    kept["violation"]["seed"] = "4711".into();
    place.write("old.json", &kept.to_string());
    let said = place.sim(&["replay", "old.json", "--as-scenario"]).ends_with(0);
    assert!(said.out.contains("schedule:") && said.out.contains("seeds: 4711..4712"), "{said:?}");
    place.write("scenarios/again.yaml", &said.out);
    let _ = place.sim(&["run", "scenarios/again.yaml"]).ends_with(1);
    let again = place.json("results/again/failures/one_leader_per_term-4711.json");
    for what in ["time_ns", "event", "node", "message"] {
        assert_eq!(again["violation"][what], kept["violation"][what], "{what}");
    }
    assert_eq!(again["recording"]["trail"], kept["recording"]["trail"]);
    assert_eq!(again["recording"]["decisions"], kept["recording"]["decisions"]);
}

#[test]
fn a_fault_strikes_the_node_that_has_a_role_at_its_time() {
    let place = Place::new();
    let led = "protocol: raft\nnodes: [A, B, C]\nnetwork: { latency: 1ms..10ms }\n\
               faults: [{ crash: leader, at: 6s, until: 8s }, { partition: leader | rest, at: 10s, until: 11s }]\n\
               run: { for: 15s, seeds: 0..20 }\n\
               expect: { always: [one_leader_per_term], sometimes: [leader_deposed] }\n";
    place.write("led.yaml", led);
    let said = place.sim(&["run", "led.yaml"]).ends_with(0);
    assert!(said.out.contains("20 partitions, 20 crashes"), "{}", said.out);
    let said = place.sim(&["replay", "led.yaml", "--seed", "0", "--all"]).ends_with(0);
    let line = |part: &str| said.out.lines().position(|line| line.contains(part));
    let (crash, restart) = (line("6000.000ms  crash "), line("8000.000ms  restart "));
    assert!(crash.is_some() && crash < restart, "{}", said.out);
}

#[test]
fn a_timer_that_shares_its_name_with_a_message_can_be_named() {
    let place = Place::new();
    let crash = |step: &str| {
        let entry =
            format!("{{ crash: A, when: {{ step: {step}#2, after_effect: 0 }}, lasting: 9ms }}");
        let schedule = format!("--set=schedule=[{entry}]");
        place.sim(&["run", "replicated_log/lossy", "--seeds=1", &schedule]).words()
    };
    assert!(crash("timer Heartbeat").contains("applied in 1 run"));
    assert!(crash("Heartbeat").contains("NEVER APPLIED"), "a broker receives no heartbeats");
}
