//! Tests the rows of `faults: each` that meet a start, last long, or have no effect.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use super::containers::{expect, project};
use super::sandbox::Sandbox;

const SERVE: &str = "exec peer";
const USES_WEB: &str = r#"test "$(peer web 80 0)" = served; test ! -e /v/broken"#;
const STARTED: &str = "depends_on: [db]";
const HEALTHY: &str = "depends_on: { db: { condition: service_healthy } }";

/// Creates a project in which `web` has these keys and this script. `peer` without arguments is an echo server. Once the file
/// `/v/broken` exists, the smoke test fails.
fn site(keys: &str, web: &str) -> Sandbox {
    let sandbox = project("");
    sandbox.write("peer.c", include_str!("compose_projects/peer.c"));
    sandbox.shell("cc -w -o images/tools/bin/peer peer.c").assert_code(0);
    sandbox.write("images/tools/web.sh", web);
    sandbox.write("images/tools/smoke.sh", USES_WEB);
    let common = "image: tools, init: true, volumes: ['v:/v']";
    let health = "healthcheck: { test: [CMD, ls], interval: 1s }";
    sandbox.write(
        "compose.yaml",
        &format!(
            "services:
  db: {{ {common}, command: peer, expose: [80], {health} }}
  web: {{ {common}, command: sh -e /web.sh, expose: [80], {keys} }}
  tester: {{ {common}, command: sleep 9999 }}
volumes: {{ v: {{}} }}
"
        ),
    );
    sandbox.write(
        "a.yaml",
        "protocol: linux
config:
  compose: compose.yaml
  tests: { smoke: { on: tester, run: sh -e /smoke.sh } }
faults: { each: 3s }
run: { ending: { limit: 6s } }
",
    );
    sandbox
}

/// A service that is broken for good if its request to `db` at a restart has this result.
fn breaks_if(result: &str) -> String {
    format!(
        "sleep 0.1; if [ -e /ran ] && [ $(peer db 80 0) = {result} ]; then touch /v/broken; fi; touch /ran; {SERVE}"
    )
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_slow_start_refuses_connections_under_load_under_ptrace() {
    let table = &["faults.only=slow start"];
    expect(&site(STARTED, &breaks_if("refused")), table, 1, "db slow start FAILED");
    // Compose starts no dependant before the name of the service exists, or before a health check that it waits for.
    expect(&site(STARTED, &breaks_if("unknown")), table, 0, "db slow start passed");
    expect(&site(HEALTHY, &breaks_if("refused")), table, 0, "db slow start passed");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn only_a_service_with_a_policy_restarts_alone_under_ptrace() {
    let (table, keys) = (&["faults.only=restart alone"], &format!("{HEALTHY}, restart: always"));
    expect(&site(keys, &breaks_if("unknown")), table, 1, "web restart alone FAILED");
    let exits = format!(r#"test "$(peer db 80 0)" = served; {SERVE}"#);
    expect(&site(keys, &exits), table, 0, "web restart alone passed");
    expect(&site(HEALTHY, &exits), table, 2, "this table has no such row");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_restart_is_killed_after_its_changes_to_files_under_ptrace() {
    let table = &["faults.only=web kill in restart"];
    let migrates = |check| format!("{check}; mkdir -p /lock; sleep 1; rm -r /lock; {SERVE}");
    let stuck = migrates("while [ -e /lock ]; do sleep 5; done");
    expect(&site(STARTED, &stuck), table, 1, "web kill in restart FAILED");
    expect(&site(STARTED, &migrates(":")), table, 0, "web kill in restart passed 2");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn without_a_smoke_test_a_restart_ends_when_its_server_is_ready_under_ptrace() {
    let sandbox = &site(STARTED, "mkdir /a$(date +%s); peer & while sleep 1; do echo >>/log; done");
    let tests = "config.tests={ finally_a: { on: tester, run: sh -e /smoke.sh } }";
    let table = ["config.tests.smoke=~", tests, "faults.only=web kill in restart"];
    expect(sandbox, &table, 0, "web kill in restart passed 1 ");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn removing_a_fault_removes_the_rows_that_build_on_it_under_ptrace() {
    let sandbox = &site(&format!("{STARTED}, restart: always"), SERVE);
    let table = ["faults.remove=[web kill, pause, isolation]", "faults.only=web held messages"];
    let removed = "not tried pause, isolation, long pause, long isolation, web kill, web long outage, restart alone and \
                   web kill in restart (in `faults.remove`)";
    expect(sandbox, &table, 0, removed);
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_full_disk_refuses_a_small_append_at_one_moment_under_ptrace() {
    let table = &["faults.only=web full disk"];
    let logs =
        |failure| format!("echo >/log; peer & while sleep 0.5; do echo >>/log || {failure}; done");
    let sandbox = &site(STARTED, &logs("touch /v/broken"));
    expect(sandbox, table, 1, "web, full disk: assertions violated in 1 of 2 runs");
    expect(&site(STARTED, &logs(":")), table, 0, "web full disk passed 2 6 of 6");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_row_without_an_effect_has_no_figures_in_any_view_under_ptrace() {
    let sandbox = &site(STARTED, SERVE);
    let run = ["run", "a.yaml", "--set=faults.only=[db pause, web full disk, web pause]"];
    let text =
        sandbox.sim(&[&run[..], &["--format=junit=junit.xml"]].concat()).assert_code(0).words();
    let reasons = "the tests never used db, which exchanged no data in the first row; the full disk of web refused no write";
    for part in ["db pause passed 1 no effect", "full disk passed 1 no effect", reasons] {
        assert!(text.contains(part), "{text}");
    }
    assert_eq!(sandbox.read("junit.xml").matches("<system-out>no effect").count(), 2);
    let table = sandbox.read("results/a/matrix.csv");
    let last = Vec::from_iter(table.lines().filter_map(|line| line.rsplit(',').next()));
    assert_eq!(last, ["no_effect", "", "unused_service", "", "no_refused_write"]);
    assert_eq!(sandbox.json("results/a/matrix.json")["cells"][1]["no_effect"], "unused_service");

    for shard in ["--shard=1/2", "--shard=2/2"] {
        sandbox.sim(&[&run[..], &[shard, "--out=night"]].concat()).assert_code(0);
    }
    sandbox.sim(&["merge", "night"]).assert_code(0);
    assert_eq!(sandbox.read("results/a/matrix.csv"), table);
}

#[test]
#[ignore = "needs ptrace and cc"]
fn the_figures_of_a_smoke_test_can_fail_a_row_under_ptrace() {
    let sandbox = &site(STARTED, &format!("sleep 3; {SERVE}"));
    let table =
        |bounds| ["faults.only=web kill".to_owned(), format!("faults.expect.web={{ {bounds} }}")];
    for (bounds, code, part) in [
        ("recovery: 0s..2s", 1, "recovery is 3"),
        ("recovery: 2s..5s, longest_outage: 4s..9s, succeeded: 0%..50%", 0, "PASSED"),
    ] {
        let [only, bounds] = table(bounds);
        expect(sandbox, &[&only, &bounds], code, part);
    }
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_range_for_a_node_skips_the_rows_that_stop_others_under_ptrace() {
    let sandbox = &site(STARTED, SERVE);
    let table = |rows| {
        let bounds = format!("faults.expect={{ {rows}: {{ succeeded: 100% }} }}");
        ["faults.only=[db kill, slow start]".to_owned(), bounds]
    };
    for (rows, code, part) in [("db", 0, "PASSED"), ("db slow start", 1, "slow start UNMET")] {
        let [only, bounds] = table(rows);
        expect(sandbox, &[&only, &bounds], code, part);
    }
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_smoke_test_that_hangs_throughout_a_fault_has_not_succeeded_under_ptrace() {
    let sandbox = &site(STARTED, SERVE);
    // The fault outlasts the 2 s after which `peer` gives up.
    let table = ["faults.each=6s", "faults.only=db pause", "faults.expect.db={ succeeded: 100% }"];
    sandbox.write("images/tools/smoke.sh", "until [ $(peer db 80 0) = served ]; do :; done");
    expect(sandbox, &table, 1, "db pause UNMET");
    sandbox.write("images/tools/smoke.sh", "peer db 80 0");
    expect(sandbox, &table, 0, "PASSED");
}
