//! Tests the order in which services return after a power cut of all, and in which the first start stops them.

use super::life_cycle::{NEEDS_FAULTS, has_words};
use super::{expect, project, script, two_services};

#[test]
#[ignore = "needs ptrace"]
fn the_restart_policy_decides_whether_a_service_waits_after_a_reboot_under_ptrace() {
    let sandbox = &project("");
    let all = "faults=[{ crash: 'db,app,last', at: 1s, until: 2s }]";
    // `last` has no policy, so Compose starts it, and only once the dependencies of `app` are met.
    for (policy, reboot) in
        [("no", "db app last"), ("always", "app db last"), ("on-failure:3", "app db last")]
    {
        let text = format!(
            "x-usual: &usual {{ image: tools, volumes: ['v:/v'] }}
services:
  db:
    <<: *usual
    command: sh -c 'sleep 2; echo db >>/v/log; sync; touch /dev/shm/up; sleep 999'
    healthcheck: {{ test: ls /dev/shm/up, interval: 1s, retries: 9 }}
  app:
    <<: *usual
    command: sh -c 'echo app >>/v/log; sync; sleep 999'
    restart: '{policy}'
    depends_on: {{ db: {{ condition: service_healthy }} }}
  last: {{ <<: *usual, command: sh -c 'sleep 1; echo last >>/v/log; sync; sleep 999', depends_on: [app] }}
  web: {{ <<: *usual, command: sleep 999 }}
volumes: {{ v: {{}} }}"
        );
        sandbox.write("compose.yaml", &text);
        let check = has_words("/v/log", &format!("db app last {reboot}"));
        expect(sandbox, &[NEEDS_FAULTS, all, &check], 0, "PASSED");
    }
}

#[test]
#[ignore = "needs ptrace"]
fn the_first_start_stops_a_service_before_its_dependencies_under_ptrace() {
    let service = |name, delay| {
        format!(
            "command: [sh, -c, 'trap \"sleep {delay}; echo {name} >>/v/log; exit\" TERM; sleep 999 & wait'], \
             volumes: ['v:/v']"
        )
    };
    for (keys, log) in [
        ("depends_on: [db]", "web db"),
        ("depends_on: []", "db web"),
        ("depends_on: [db], stop_grace_period: 1s", "db"),
    ] {
        let sandbox = &two_services(&service("db", 0), &format!("{}, {keys}", service("web", 3)));
        expect(sandbox, &["config.reuse_first_start=true", &has_words("/v/log", log)], 0, "PASSED");
    }
}

#[test]
#[ignore = "needs ptrace"]
fn the_report_says_if_a_reboot_needs_an_operator_under_ptrace() {
    let all = "faults=[{ crash: 'db,web', at: 1s, until: 2s }]";
    let check = script("db", "finally_a", "ls");
    for (policy, needs_operator) in [("restart: 'no'", true), ("restart: always", false)] {
        let sandbox = two_services("restart: always", policy);
        let report = sandbox.sim(&["run", "a.yaml", "--set", all, "--set", &check]).assert_code(0);
        assert_eq!(report.words().contains("types `docker compose up`"), needs_operator);
    }
}
