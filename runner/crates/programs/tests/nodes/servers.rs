//! Tests the `linux` protocol by running the server in `counter.c` on one node and its client on another.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use std::process::Command;
use std::sync::LazyLock;

use sim_scenario::ScenarioSource;
use sim_search::verdict::summary::SweepSummary;

use crate::{faults, sweep_source, violation};

static COUNTER: LazyLock<&str> = LazyLock::new(|| {
    let source = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/nodes/counter.c");
    let program = concat!(env!("CARGO_TARGET_TMPDIR"), "/counter");
    assert!(
        Command::new("cc")
            .args([source, "-o", program])
            .status()
            .expect("`cc` is installed")
            .success()
    );
    program
});

const SCENARIO: &str = r#"
protocol: linux
nodes:
  - { name: n0, config: { host: db, command: "'COUNTER' {{ mode }}" } }
  - { name: n1, config: { client: "COUNTER" } }
config:
  vars: { mode: sync }
  env: { SERVER: "{{ nodes[0].name }}" }
  files: { size: "8", /etc/name: count }
  setup: head -c $(cat size) /dev/zero > $(cat /etc/name)
  ready: ^serving
  roles: { leader: ^serving }
  points: { recovered: "from [1-9]" }
network: { latency: 1ms..5ms }
disk: { fsync: 1ms }
script:
  - { at: 0s, through: n1, do: generate }
  - { at: 1s, through: n1, do: generate }
  - { at: 3s, through: n1, do: generate }
  - { at: 5s, through: n0, do: generate, expect: ok }
run: { for: 6s, seeds: 0..2 }
expect: { always: [well_formed, unique_ids, stays_up] }
"#;

fn try_sweep(overrides: &[&str]) -> Result<SweepSummary, String> {
    let overrides: Vec<String> = overrides.iter().map(|it| it.to_string()).collect();
    let source = ScenarioSource::new("test.yaml", SCENARIO.replace("COUNTER", &COUNTER));
    sweep_source(&source.with_overrides(&overrides).expect("the keys exist"))
}

fn sweep(overrides: &[&str]) -> SweepSummary {
    try_sweep(overrides).unwrap_or_else(|errors| panic!("{errors}"))
}

#[track_caller]
fn passes(overrides: &[&str]) -> SweepSummary {
    let summary = sweep(overrides);
    assert_eq!(summary.verdict().kind().name(), "passed", "{}", violation(&summary));
    summary
}

#[test]
#[ignore = "needs ptrace and cc"]
fn with_a_client_on_any_node_all_includes_the_properties_of_workloads() {
    assert!(sweep(&["expect.always=all"]).expectations.always.contains(&"unique_ids"));
}

#[test]
#[ignore = "needs ptrace and cc"]
fn only_a_power_cut_loses_the_unsynced_pages_of_a_mapping() {
    let (crash, lazy) =
        ("faults=[{ crash: leader, at: 2s, until: 2100ms }]", "config.vars.mode=lazy");
    passes(&[crash, "expect.sometimes=[recovered]"]);
    passes(&[&crash.replace("crash", "kill"), lazy, "expect.sometimes=[recovered]"]);
    let failing = sweep(&[crash, lazy]);
    assert!(violation(&failing).starts_with("unique_ids: "));
    assert!(failing.warnings().concat().contains("under the ext4 disk model"));
    let passing = passes(&[crash, lazy, "expect.always=[stays_up]"]);
    assert!(!passing.warnings().concat().contains("disk model"));
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_killed_server_refuses_connections_unless_its_power_is_cut() {
    let kill = "{ kill: n0, at: 900ms, until: 1500ms }";
    let cut = "{ crash: n0, when: { reached: ready, times: 1, after: 950ms }, lasting: 500ms }";
    // A `Syn` without a reply is sent again after a second, when the server is back.
    let script = "script=[{ at: 1s, through: n1, do: generate, expect: ok }]";
    let run = |faults: &str| {
        violation(&sweep(&[script, "clients={ timeout: 2s }", &format!("faults=[{faults}]")]))
    };
    assert!(run(kill).contains("expected ok, got no reply"));
    assert_eq!(run(cut), "");
    assert_eq!(run(&format!("{kill}, {cut}")), "");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn the_installed_files_survive_a_crash_at_the_start_and_other_faults_apply() {
    let plan = "faults=[{ crash: n0, at: 1ns, until: 1ms }, { partition: n0 | n1, at: 900ms, until: 1500ms }, \
                { pause: n0, at: 2900ms, until: 3100ms }, { clock_jump: n0, by: -1s, at: 4s }, \
                { disk_slow: it, fsync: 50ms, when: { reached: ready, times: 1 }, lasting: 1s }]";
    let summary = passes(&[plan]);
    assert_eq!(faults(&summary), 10);
    assert_eq!(format!("{summary:?}"), format!("{:?}", sweep(&[plan])));
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_server_that_ends_is_restarted_and_only_a_disk_error_excuses_it() {
    let (fragile, exits) = ("config.vars.mode=fragile", "expect.sometimes=[exited]");
    let found = violation(&sweep(&[fragile]));
    let (message, stack) = found.split_once("\nstack of thread 100 (counter):").expect(&found);
    assert!(stack.ends_with("\n  serve in counter\n  main in counter"), "{stack}");
    assert_eq!(
        message,
        "stays_up: the server on db ended: it was killed by SIGABRT\nits log ends with:\n  serving from 0"
    );
    passes(&[fragile, exits, "expect.always=[unique_ids]"]);
    let excused = passes(&["faults=[{ disk_fails: n0, at: 900ms, until: 1500ms }]", exits]);
    assert!(excused.warnings().concat().contains("which `stays_up` allows"));
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_client_that_ends_makes_the_run_inconclusive() {
    let verdict =
        crate::described_verdict(&sweep(&["script=[{ at: 1s, through: n1, do: echo 1 }]"]));
    assert!(
        verdict.starts_with("inconclusive")
            && verdict.contains("client on n1 ended: it exited with code 5"),
        "{verdict}"
    );
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_cluster_that_cannot_be_installed_is_an_error_in_the_scenario() {
    for (setting, expected) in [
        (
            "setup=true",
            "the server on db ended: it exited with code 3 its log ends with: there is no counter",
        ),
        ("setup=echo oops; false; true", "failed: it exited with code 1 its log ends with: oops"),
        ("setup=sleep 99", "the set-up script on db did not end within 50s"),
        ("setup=printf Password; sleep 99", "its log ends with: Password"),
        ("setup=ipcmk -Q", "it called `msgget`, which is not simulated"),
        ("ready=listening", "did not log this within 50s its log ends with: serving from 0"),
        ("ready=(", "`(` is not a regular expression"),
        ("setup='{{ typo }}'", "whose variables are name, index, address, nodes, mode"),
        ("vars.name=x", "`name` is a built-in variable"),
        ("roles.boss=x", "use one of node, leader, follower, candidate"),
        ("host=db", "two nodes have the host name db"),
        ("files={ ../up: x }", "cannot be the path of a file"),
        ("client=absent.py", "cannot read absent.py"),
    ] {
        let error = try_sweep(&[&format!("config.{setting}")]).expect_err(setting);
        assert!(
            error.split_whitespace().collect::<Vec<_>>().join(" ").contains(expected),
            "{error}"
        );
    }
}

#[test]
#[ignore = "needs ptrace and cc"]
fn only_a_missing_program_makes_the_set_up_recommend_the_package() {
    for (script, help) in [("absent", "install the package db,"), ("exit 1", "correct the script")]
    {
        let error =
            try_sweep(&["config.package=db", &format!("config.setup={script}")]).unwrap_err();
        assert!(error.contains(&format!("help: {help}")), "{error}");
    }
}

#[test]
#[ignore = "needs ptrace and cc"]
fn prepare_completes_once_in_each_run_before_the_server_starts() {
    // `mkdir` would fail if the installation or an earlier boot had run it.
    let script = "config.prepare=sleep 0.5; mkdir once; printf '\\7' 1<>count";
    let point = ["config.points.recovered=from 7", "expect.sometimes=[recovered]"];
    for (kind, at) in [("kill", "200ms"), ("kill", "2s"), ("crash", "2s")] {
        let fault = format!("faults=[{{ {kind}: n0, at: {at}, until: 2100ms }}]");
        passes(&[script, &fault, point[0], point[1]]);
    }
    for script in ["config.prepare=exit 4", "config.prepare=sleep 1 &"] {
        let verdict = crate::described_verdict(&sweep(&[script]));
        assert!(
            verdict.starts_with("inconclusive") && verdict.contains("`prepare` script"),
            "{verdict}"
        );
    }
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_busy_installation_ends_at_its_limit_on_cpu_time() {
    let script = "config.setup=while :; do i=0; while [ $((i += 1)) != 999 ]; do :; done; echo >/dev/null; done";
    let error = try_sweep(&[script, "config.installation_cpu_limit=200ms"]).expect_err("it loops");
    let error = error.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(error.contains("exceeded 200ms of CPU time while running `setup` on db"), "{error}");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn an_upgrade_cannot_change_what_was_installed() {
    let upgrade = |config| format!("faults=[{{ upgrade: n0, at: 2s, config: {{ {config} }} }}]");
    for (config, key) in [
        ("setup: exit 1", "setup"),
        ("files: { size: '16', /etc/name: count }", "files"),
        ("vars: { mode: other }", "files"),
    ] {
        let error = try_sweep(&["config.files.mode='{{ mode }}'", &upgrade(config)]);
        let error = error.expect_err(config);
        assert!(error.contains(&format!("this upgrade changes `{key}`")), "{error}");
    }
    passes(&[&upgrade("files: { size: '8', /etc/name: count, /etc/new: text }")]);
}
