//! Tests smoke tests, and the rows that `faults: each` has for Linux programs.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use std::collections::BTreeMap;

use super::containers::{expect, project};
use super::sandbox::Sandbox;

pub(super) const REQUEST: &str = r#"test "$(peer db 80 0)" = served"#;
pub(super) const SERVE: &str = "exec peer";
pub(super) const IDLE: &str = "exec sleep 9999";
pub(super) const KILL: &str = "faults=[{ kill: db, at: 1500ms, until: 2500ms }]";
/// Keeps a table with a long fault cheap.
const RARELY: &str = "config.test_interval=10s";

/// Creates a project whose services and smoke test are these scripts. `peer` without arguments is an echo server. `web` only
/// drives the test.
pub(super) fn shop(db: &str, web: &str, smoke: &str) -> Sandbox {
    let sandbox = project("");
    sandbox.write("peer.c", include_str!("compose_projects/peer.c"));
    sandbox.shell("cc -w -o images/tools/bin/peer peer.c").assert_code(0);
    for (name, script) in [("db", db), ("web", web), ("smoke", smoke)] {
        sandbox.write(&format!("images/tools/{name}.sh"), script);
    }
    sandbox.write(
        "compose.yaml",
        "services:
  db: { image: tools, init: true, command: sh -e /db.sh, expose: [80], volumes: ['v:/v'] }
  web: { image: tools, init: true, command: sh -e /web.sh, depends_on: [db], volumes: ['v:/v'] }
volumes: { v: {} }
",
    );
    sandbox.write(
        "a.yaml",
        "protocol: linux
config:
  compose: compose.yaml
  control_runs: none
  tests: { smoke: { on: web, run: sh -e /smoke.sh } }
run: { for: 4s, seeds: 0..1, ending: { limit: 15s } }
",
    );
    sandbox
}

/// A server that does this at each start but the first.
pub(super) fn after_restart(script: &str) -> String {
    format!("if [ -e /ran ]; then {script}; fi; touch /ran; sync; {SERVE}")
}

/// Returns the override for a table that only has these faults.
pub(super) fn only(faults: &[&str]) -> String {
    format!("faults={{ each: default, only: [{}] }}", faults.join(", "))
}

/// Returns a row of the last table, by the names of its columns.
pub(super) fn row(sandbox: &Sandbox, fault: &str) -> BTreeMap<String, String> {
    let text = sandbox.read("results/a/matrix.csv");
    let mut lines = text.lines().map(|line| line.split(',').map(String::from));
    let headings = lines.next().expect("the table has headings");
    let mut rows = lines.map(|cells| BTreeMap::from_iter(headings.clone().zip(cells)));
    rows.find(|row| row["fault"] == fault).unwrap_or_else(|| panic!("no {fault} in {text}"))
}

pub(super) fn seconds(nanos: &str) -> u64 {
    nanos.parse::<u64>().expect("the column has nanoseconds") / 1_000_000_000
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_smoke_test_may_only_fail_during_faults_under_ptrace() {
    expect(&shop(SERVE, IDLE, REQUEST), &[KILL], 0, "66.6% of 3 succeeded");

    let sandbox = &shop(&after_restart("touch /v/broken"), IDLE, "ls /v; test ! -e /v/broken");
    let failure = "smoke on web still failed 15s after all faults (`run.ending.limit`): it exited \
                   with code 1 its log ends with: broken";
    expect(sandbox, &[KILL], 1, failure);
    expect(sandbox, &[KILL, "config.known_failures=[smoke]"], 3, "a known failure occurred");
    let misspelt = "config.tests.smoketest={ on: web, run: ls }";
    expect(sandbox, &[misspelt], 2, "call an ordinary test script `smoke`");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_smoke_test_must_pass_twice_before_any_fault_under_ptrace() {
    let sandbox = &shop(SERVE, IDLE, "mkdir /once");
    expect(sandbox, &[], 1, "must pass twice before any fault");
    expect(sandbox, &[&only(&["kill"])], 1, "the test fails without faults");
    let slow_to_work = format!("(sleep 20; touch /v/warm) & {SERVE}");
    expect(&shop(&slow_to_work, IDLE, "test -e /v/warm"), &[], 0, "100% of 4 succeeded");
    expect(&shop(SERVE, IDLE, "no-such-program"), &[], 3, "could not run");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_smoke_test_that_hangs_is_ended_and_repeated_under_ptrace() {
    let timeout = "config.test_timeout=2s";
    let db = after_restart("touch /v/hang");
    let once = format!("if rm /v/hang; then sleep 9999; fi; {REQUEST}");
    expect(&shop(&db, IDLE, &once), &[KILL, timeout], 0, "PASSED");
    let always = "if [ -e /v/hang ]; then sleep 9999; fi";
    expect(&shop(&db, IDLE, always), &[KILL, timeout], 1, "it did not end within 2s");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_final_command_waits_for_every_smoke_test_under_ptrace() {
    let db = after_restart("rm /v/ready; (sleep 9; touch /v/ready) & :");
    let sandbox = &shop(&format!("touch /v/ready; {db}"), IDLE, REQUEST);
    let last = "config.tests.finally_a={ on: web, run: ls /v/ready }";
    let second = "config.tests.smoke_b={ on: db, run: ls /v/ready }";
    expect(sandbox, &[KILL, last], 1, "finally_a on web failed");
    expect(sandbox, &[KILL, last, second], 0, "PASSED");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_table_stops_if_a_killed_smoke_test_never_passes_again_under_ptrace() {
    let table = &only(&["killed test", "kill"]);
    let script = |name| format!("name=/v/{name}; mkdir $name; {REQUEST}; rm -r $name");
    let sandbox = &shop(SERVE, IDLE, &script("fixed"));
    expect(sandbox, &[table], 3, "let each run use unique names");
    assert_eq!(sandbox.read("results/a/matrix.csv").lines().count(), 1 + 2);
    // No other row may begin before the last seed of that one, because it would blame the system.
    let output = sandbox.sim(&["run", "a.yaml", "--set", table, "--seeds", "8"]).assert_code(3);
    assert!(!output.err.contains("kill: seed"), "{}", output.err);
    expect(&shop(SERVE, IDLE, &script("$(date +%s%N)")), &[table], 0, "PASSED");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_row_measures_the_recovery_of_a_smoke_test_under_ptrace() {
    let table = &only(&["kill"]);
    let smoke = &format!("{REQUEST}; test ! -e /v/cold");
    let sandbox = &shop(&after_restart("touch /v/cold; (sleep 8; rm /v/cold) & :"), IDLE, smoke);
    expect(sandbox, &[table], 0, "succeeded outage recovery");
    let kill = row(sandbox, "kill");
    assert!((8..10).contains(&seconds(&kill["recovery_ns"])), "{kill:?}");
    assert!((16..20).contains(&seconds(&kill["outage_ns"])), "{kill:?}");

    let sandbox = &shop(&after_restart("touch /v/cold"), IDLE, smoke);
    expect(sandbox, &[table], 1, "kill FAILED");
    assert_eq!(row(sandbox, "kill")["recovery_ns"], "");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_table_without_a_smoke_test_prints_no_figures_under_ptrace() {
    let sandbox = &shop(SERVE, IDLE, REQUEST);
    // Only the ending has messages.
    let tests = "config.tests={ finally_a: { on: web, run: sh -e /smoke.sh } }";
    let table = only(&["kill"]);
    let advice = "add a test command named `smoke`. node fault verdict moments all no fault";
    expect(sandbox, &["config.tests.smoke=~", tests, &table], 0, advice);
    assert_eq!(seconds(&row(sandbox, "kill")["recovery_ns"]), 0);
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_long_fault_keeps_its_load_and_has_a_longer_limit_under_ptrace() {
    let table = &only(&["long outage"]);
    let smoke = &format!("{REQUEST}; test ! -e /v/cold");
    let backs_off = |time| after_restart(&format!("touch /v/cold; (sleep {time}; rm /v/cold) & :"));
    let sandbox = &shop(&backs_off(100), IDLE, smoke);
    expect(sandbox, &[table, RARELY], 0, "long outage passed");
    let runs: u64 = row(sandbox, "long outage")["ended_during_fault"].parse().unwrap();
    assert!((11..=12).contains(&runs), "{runs}");
    expect(&shop(&backs_off(200), IDLE, smoke), &[table, RARELY], 1, "still failed 135s");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_service_may_end_on_a_full_disk_but_must_work_afterwards_under_ptrace() {
    let table = &only(&["full disk"]);
    let saves =
        |check: &str, save: &str| format!("{check}; peer & while sleep 0.5; do {save}; done");
    let first = "[ -e /state ] || echo 1 >/state";
    let careful = saves(first, "echo 1 >/new; mv /new /state");
    expect(&shop(&careful, IDLE, REQUEST), &[table], 0, "full disk passed");
    let careless = saves(&format!("{first}; test -s /state"), "echo 1 >/state");
    expect(&shop(&careless, IDLE, REQUEST), &[table], 1, "full disk FAILED");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn all_clocks_step_together_under_ptrace() {
    let table = &only(&["clock forwards", "clock back"]);
    let clock = "peer & while :; do date +%s >/v/new; mv /v/new /v/time; sleep 0.25; done";
    let agrees = format!("{REQUEST}; test $(($(date +%s) - $(cat /v/time))) -le 1");
    expect(&shop(clock, IDLE, &agrees), &[table], 0, "PASSED");

    let repeats = format!("test ! -e /v/twice; mkdir /v/$(date +%s) || touch /v/twice; {REQUEST}");
    let sandbox = &shop(SERVE, IDLE, &repeats);
    expect(sandbox, &[table], 1, "clock back FAILED");
    assert_eq!(row(sandbox, "clock forwards")["verdict"], "passed");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_new_address_breaks_only_a_cached_one_and_loses_no_data_under_ptrace() {
    let table = &only(&["new address"]);
    let lossy = "disk.lose_unsynced=100%";
    let db = format!(
        "[ -e /ran ] || {{ echo old >/note; touch /ran; sync; }}; \
         if [ -e /v/noted ]; then test $(cat /note) = new; else (sleep 6.5; echo new 1<>/note; touch /v/noted) & fi; {SERVE}"
    );
    expect(
        &shop(&db, IDLE, REQUEST),
        &[table, lossy, "config.test_interval=4s"],
        0,
        "new address passed",
    );
    let cached = r#"test "$(peer 10.0.0.1 80 0)" = served"#;
    expect(&shop(SERVE, IDLE, cached), &[table, RARELY], 1, "new address FAILED");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_slow_start_only_breaks_a_service_that_does_not_wait_under_ptrace() {
    let table = &only(&["slow start"]);
    let sandbox = &shop(SERVE, &format!("sleep 1; {REQUEST}; {IDLE}"), REQUEST);
    // A service that only drives the test would be spared.
    let text = sandbox.read("a.yaml").replace("on: web", "on: tester");
    sandbox.write("a.yaml", &text);
    let tester = "  tester: { image: tools, init: true, command: sleep 9999 }\nvolumes: { v";
    sandbox.write("compose.yaml", &sandbox.read("compose.yaml").replace("volumes: { v", tester));
    expect(sandbox, &[table], 1, "slow start FAILED");

    let text = sandbox
        .read("compose.yaml")
        .replace("[db]", "{ db: { condition: service_healthy } }")
        .replace("expose:", "healthcheck: { test: [CMD, ls], interval: 1s, retries: 2 }, expose:");
    sandbox.write("compose.yaml", &text);
    expect(sandbox, &[table], 0, "slow start passed");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn connections_are_only_dropped_silently_on_request_under_ptrace() {
    let sandbox = &shop(SERVE, IDLE, REQUEST);
    let table = &only(&["connection reset"]);
    expect(sandbox, &[table], 0, "silent drop (only with `faults.add`)");
    assert_eq!(row(sandbox, "connection reset")["verdict"], "passed");
    let output = sandbox.sim(&["run", "a.yaml", "--set", table, "--set", "faults.add=silent drop"]);
    let words = output.assert_code(0).words();
    assert!(
        words.contains("silent drop passed") && !words.contains("found no connection"),
        "{words}"
    );
}

#[test]
fn clients_rest_when_the_scenario_says_so() {
    let sandbox = Sandbox::new();
    sandbox.write(
        "a.yaml",
        "protocol: raft
nodes: 3
clients: { count: 1, rate: 10/s, mix: { put: 1, get: 1 } }
run: { for: 20s, seeds: 0..1 }
expect: { always: [linearizable] }
",
    );
    let requests = |rests: &str| {
        let rests = format!("run.rests={rests}");
        let output = sandbox.sim(&["run", "a.yaml", "--set", &rests]).assert_code(0).words();
        let (before, _) = output.split_once(" succeeded").unwrap();
        before.rsplit(' ').next().unwrap().parse::<u32>().unwrap()
    };
    assert!((160..240).contains(&requests("[]")));
    assert!((30..70).contains(&requests("[{ from: 2s, until: 9s }, { from: 10s, until: 18s }]")));
    expect(&sandbox, &["run.rests=[{ from: 2s }]"], 2, "a rest needs `from` and `until`");
    expect(&sandbox, &["run.rests=[{ from: 2s, until: 1s }]"], 2, "must be later than `from`");
}

#[test]
fn a_new_project_gets_a_table_for_its_smoke_test() {
    let sandbox = Sandbox::new();
    sandbox.write("compose.yaml", "services: { db: { image: tools } }\n");
    sandbox.write("my test.sh", "#!/bin/sh\n");
    let new = |script| sandbox.sim(&["new", "sim", "--compose", "compose.yaml", "--test", script]);
    assert!(new("missing.sh").assert_code(2).err.contains("is not a file"));
    assert!(new("my test.sh").assert_code(2).err.contains("is not executable"));
    sandbox.shell("chmod +x 'my test.sh'").assert_code(0);
    assert!(new("my test.sh").assert_code(0).words().ends_with("sim run table.yaml"));
    let text = sandbox.read("sim/table.yaml");
    assert!(text.ends_with("  tests:\n    smoke: \"'../my test.sh'\"\nfaults: each\n"), "{text}");
}
