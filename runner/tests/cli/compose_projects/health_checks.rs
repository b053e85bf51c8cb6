//! Tests the schedule of a health check, and the processes of the container in which it runs.

use super::life_cycle::{NEEDS_FAULTS, has_words};
use super::{expect, script, two_services};

#[test]
#[ignore = "needs ptrace"]
fn a_health_check_keeps_its_schedule_and_stops_during_a_pause_under_ptrace() {
    let logs = |keys| {
        let test = "echo $$(($$(date +%s) - $$(cat /started))) >>/log";
        let web = format!(
            "command: sh -c 'date +%s >/started; sleep 999', healthcheck: {{ test: '{test}', interval: 10s, {keys} }}"
        );
        two_services("init: true", &web)
    };
    // Time 0 is that of the first pass.
    let (sandbox, length) = (&logs("retries: 1"), "run.for=25s");
    expect(sandbox, &[length, &has_words("/log", "10 20 30")], 0, "PASSED");
    // The ending waits for the check that comes a whole interval after the pause.
    let pause = "faults=[{ pause: web, at: 15s, until: 23s }]";
    expect(sandbox, &[NEEDS_FAULTS, length, pause, &has_words("/log", "10 20 43")], 0, "PASSED");
    let early = &logs("start_period: 1m, start_interval: 6s");
    expect(early, &[length, &has_words("/log", "6 16 26")], 0, "PASSED");
}

#[test]
#[ignore = "needs ptrace"]
fn the_ending_needs_a_check_that_began_after_the_last_fault_under_ptrace() {
    let with_loop = |rest| {
        let web = format!(
            "command: sh -c 'sleep 9; while :; do while getent ahostsv4 db; do touch /up; sleep 1; done; rm -f /up; {rest}; done', \
             healthcheck: {{ test: ls /up, interval: 40s }}"
        );
        two_services("init: true", &web)
    };
    let overrides = [
        NEEDS_FAULTS,
        "faults=[{ kill: db, at: 500ms, until: 2500ms }]",
        &script("db", "finally_a", "ls"),
    ];
    // The interval is far longer than the limit of the ending.
    expect(&with_loop("sleep 1"), &overrides, 0, "PASSED");
    expect(&with_loop("sleep 9999"), &overrides, 1, "web fails its health check");
}

#[test]
#[ignore = "needs ptrace"]
fn the_start_up_waits_for_the_interval_of_each_health_check_under_ptrace() {
    let check = "healthcheck: { test: ls, interval: 200s }";
    let web = format!("{check}, depends_on: {{ db: {{ condition: service_healthy }} }}");
    let overrides = ["config.reuse_first_start=true", &script("db", "finally_a", "ls")];
    expect(&two_services(check, &web), &overrides, 0, "PASSED");
}

#[test]
#[ignore = "needs ptrace"]
fn init_forwards_signals_to_the_program_under_ptrace() {
    let web =
        "init: true, command: [sh, -c, 'trap \"echo hup >>/log\" HUP; while :; do sleep 1; done']";
    let check = "kill -0 1; kill -KILL 1; kill -HUP 1; sleep 2; test $(cat /log) = hup";
    expect(&two_services("init: true", web), &[&script("web", "finally_a", check)], 0, "PASSED");
}

#[test]
#[ignore = "needs ptrace"]
fn process_ids_begin_again_with_each_start_under_ptrace() {
    let bounce =
        ["config.actions.bounce.restart=100ms", "script=[{ at: 2s, through: web, do: bounce }]"];
    for (init, ids) in [(true, "100 101"), (false, "1 100")] {
        let web = format!(
            "init: {init}, restart: always, stop_grace_period: 0s, \
             command: [sh, -c, 'sleep 999 & echo $$$$ $$! >>/log; mkdir /once && exit 1; wait']"
        );
        let (kill, log) = ("faults=[{ kill: web, at: 1s, until: 1100ms }]", [ids; 4].join(" "));
        let overrides = [NEEDS_FAULTS, kill, bounce[0], bounce[1], &has_words("/log", &log)];
        expect(&two_services("init: true", &web), &overrides, 0, "PASSED");
    }
}
