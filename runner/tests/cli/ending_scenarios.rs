//! Tests `run.ending` and its properties, and that a failure of the ending is saved, replayed, shrunk and explained.

use super::sandbox::{CommandOutput, Sandbox};

/// Only A stands for election in time, so the cluster is dead once A has crashed.
const STUCK: &str = "\
protocol: raft
nodes: [{ name: A, config: { election_timeout: 150ms..300ms } }, B, C]
config: { election_timeout: 90s..99s }
network: { latency: 1ms..10ms }
clients: { count: 2, rate: 10/s, timeout: 1s, mix: { put: 1, get: 1 } }
faults: [{ crash: A, at: 2s }]
run: { for: 4s, seeds: 0..1, ending: { limit: 3s, needs: majority } }
expect: { always: [linearizable, still_works] }
";
const CORRECTED: &str = "--set=config.election_timeout=150ms..300ms";

fn sandbox() -> Sandbox {
    let sandbox = Sandbox::new();
    sandbox.write("scenarios/stuck.yaml", STUCK);
    sandbox
}

fn stuck(sandbox: &Sandbox, command: &str, options: &[&str]) -> CommandOutput {
    sandbox.sim(&[&[command, "scenarios/stuck.yaml"], options].concat())
}

#[test]
fn invalid_settings_are_explained() {
    let sandbox = sandbox();
    for (setting, message) in [
        ("run.ending.limit=0s", "`limit` must"),
        ("run.ending.limt=1s", "unknown key `limt`"),
        ("run.ending.needs=0", "between 1 and 3"),
        ("run.ending.needs=4", "between 1 and 3"),
        ("run.ending.needs=[]", "does not list any node"),
        ("run.ending.needs=majorty", "not a valid value for `needs`"),
        ("run.ending.needs=[A, D]", "`D`"),
        ("run.ending.ignore=[c1]", "is a client"),
        ("run.ending.ignore=[A, B, C]", "cannot ignore every node"),
        ("expect.always=[all, not still_works]", "cannot be excluded"),
        ("expect.always=[durable, not durable]", "both listed and excluded"),
    ] {
        let error = stuck(&sandbox, "run", &["--set", setting]).assert_code(2).err;
        let error = error.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(error.contains(message), "{setting}: {error}");
    }
}

#[test]
fn the_settings_decide_what_a_dead_cluster_means() {
    let sandbox = sandbox();
    let unlisted = "--set=expect.always=all";
    let cases: [(&[&str], i32); 10] = [
        (&[], 1),
        (&["--set=run.ending.needs=2"], 1),
        (&["--set=run.ending.needs=[B, C]"], 1),
        (&["--set=run.ending.needs=[A, B]"], 0),
        (&["--set=run.ending.needs=all"], 0),
        (&[unlisted], 1),
        (&[unlisted, "--set=run.ending.strict=false"], 3),
        (&["--set=expect={ violated: [still_works] }"], 0),
        (&[CORRECTED, "--set=expect.always=[all, still_works, durable]"], 0),
        (&[CORRECTED, "--set=expect.always=[linearizable, not durable]"], 0),
    ];
    for (options, code) in cases {
        let output = stuck(&sandbox, "run", options);
        assert_eq!(output.code, Some(code), "{options:?}: {output:#?}");
    }
}

#[test]
fn the_properties_are_listed() {
    let list = Sandbox::new().sim(&["list", "properties"]).assert_code(0).out;
    assert!(list.contains("  still_works ") && list.contains("  durable "), "{list}");
}

#[test]
fn a_saved_failure_replays_its_ending() {
    let sandbox = sandbox();
    let _ = stuck(&sandbox, "run", &[]).assert_code(1);
    let saved = "results/stuck/failures/still_works-0.json";
    let trace = sandbox.sim(&["replay", saved]).assert_code(1).out;
    for part in ["ending: the load stops", "ending: the remaining faults", "VIOLATED: still_works"]
    {
        assert!(trace.contains(part), "{part}: {trace}");
    }
    let _ = sandbox.sim(&["replay", saved, "--html=run.html"]);
    assert!(sandbox.read("run.html").contains("ending: the load stops"));
    let explanation = sandbox.sim(&["explain", saved, "--no-shrink", "--budget=3s"]).assert_code(0);
    assert!(explanation.out.contains("The final state of each node"), "{}", explanation.out);
}

#[test]
fn a_passing_ending_is_brief_and_its_clients_can_be_selected() {
    let sandbox = sandbox();
    let replay = |options: &[&str]| {
        let idle = [CORRECTED, "--set=clients.until=1s", "--set=clients.queue=true", "--seed=0"];
        stuck(&sandbox, "replay", &[&idle, options].concat()).assert_code(0).out
    };
    let summary = replay(&[]);
    assert!((1..=2).contains(&summary.matches("ending: ").count()), "{summary}");
    assert!(summary.contains("; 2 clients; ") && !summary.contains("were added"), "{summary}");
    let probes = replay(&["--node=c3,c4,c5", "--from=4s"]);
    assert!(probes.contains("#1 "), "{probes}");
}

#[test]
fn the_scenario_of_a_seed_has_the_same_ending() {
    let sandbox = Sandbox::new();
    let swarm = "protocol: raft\nswarm: { extends: all, startup: 1s }\nrun: { chaos: 2s }\n";
    // Seed 0 checks liveness, and seed 1 only safety.
    for (seed, always, section) in [
        ("0", "all", "startup: 1s, strict: true"),
        ("1", "all", "enabled: false"),
        ("1", "[all, durable]", "only_listed: true"),
    ] {
        sandbox.write("swarm.yaml", &format!("{swarm}expect: {{ always: {always} }}\n"));
        let replay = |file, option| sandbox.sim(&["replay", file, "--seed", seed, option]).out;
        let plan = replay("swarm.yaml", "--as-scenario");
        assert!(plan.contains(section), "{plan}");
        sandbox.write("plan.yaml", &plan);
        let phases = |file| -> Vec<String> {
            let trace = replay(file, "--plot");
            trace.lines().filter(|line| line.contains("ending: ")).map(String::from).collect()
        };
        assert_eq!(phases("swarm.yaml"), phases("plan.yaml"), "{plan}");
    }
}

#[test]
fn a_shrunk_failure_keeps_its_ending_and_passes_once_corrected() {
    let sandbox = sandbox();
    let options = ["--seed=0", "--runs=150", "--budget=1h", "--out=small.yaml"];
    let _ = stuck(&sandbox, "shrink", &options).assert_code(0);
    let text = sandbox.read("small.yaml");
    for part in ["limit: 3s, needs: majority", "mix: ", "by: c", "always: [still_works]"] {
        assert!(text.contains(part), "{part}: {text}");
    }
    let _ = sandbox.sim(&["run", "small.yaml"]).assert_code(1);
    let _ = sandbox.sim(&["run", "small.yaml", CORRECTED]).assert_code(0);
}

/// The correction delays the acknowledgement beyond the crash, so only a variation has a write to read back.
#[test]
fn the_regression_of_a_lost_write_passes_once_corrected() {
    let sandbox = Sandbox::new();
    sandbox.write(
        "loss.yaml",
        "{ protocol: write_ahead_log, nodes: 1, config: { flaw: answers_before_sync }, \
           network: { latency: 1ms..10ms }, disk: { fsync: 100ms }, \
           clients: { count: 3, think: 5ms, from: 2s, until: 3s }, faults: [{ crash: A, at: 3s, until: 3500ms }], \
           run: { for: 15s }, expect: { always: [durable] } }",
    );
    let shrink =
        ["shrink", "loss.yaml", "--seed=5", "--runs=500", "--budget=1h", "--out=small.yaml"];
    let _ = sandbox.sim(&shrink).assert_code(0);
    let _ = sandbox.sim(&["run", "small.yaml"]).assert_code(1);
    let fixed = sandbox.sim(&["run", "small.yaml", "--set=config.flaw=~"]).assert_code(0).words();
    assert!(fixed.contains("checked what the exact case could not"), "{fixed}");
}

/// Once corrected, the leader must not answer while its follower is cut off, and it crashes before that ends.
#[test]
fn a_regression_passes_if_the_corrected_system_only_answers_without_its_faults() {
    let sandbox = Sandbox::new();
    sandbox.write(
        "small.yaml",
        "{ protocol: replicated_log, nodes: [A, B, C, D], config: { flaw: commits_without_full_isr }, \
           network: { latency: 1ms }, script: [{ at: 0s, through: B, do: produce 1 }], \
           faults: [{ cut: B -> D, at: 0s }, { crash: 'B,C', at: 50ms }], \
           run: { for: 2300ms, seeds: 1, ending: { enabled: false } }, \
           expect: { always: [acknowledged_records_durable] }, regression: { variations: 5, vary: [schedule] } }",
    );
    let _ = sandbox.sim(&["run", "small.yaml"]).assert_code(1);
    let fixed = ["run", "small.yaml", "--set=config.flaw=~"];
    let report = sandbox.sim(&fixed).assert_code(0).words();
    assert!(report.contains("a run without faults checked what"), "{report}");
    // With this latency, the system answers nothing even then.
    let _ = sandbox.sim(&[&fixed[..], &["--set=network.latency=5s"]].concat()).assert_code(3);
}
