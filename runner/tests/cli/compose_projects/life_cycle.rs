//! Tests what happens when a service stops and starts: its names and address, its grace period, and its restart policy.

use super::{Sandbox, expect, project, script, two_services};

/// These tests expect the effects of their faults, so they would fail in a control run.
pub(super) const NEEDS_FAULTS: &str = "config.control_runs=none";

/// Creates a project in which `db` is an echo server, and `web` has these keys.
fn with_server(web: &str) -> Sandbox {
    let sandbox = two_services("command: peer, init: true, ports: ['8080:80']", web);
    sandbox.write("peer.c", include_str!("peer.c"));
    sandbox.shell("cc -w -o peer peer.c && cp peer images/tools/bin").assert_code(0);
    sandbox
}

/// Returns the override for a final command on `web`, which compares the words of a file with `expected`.
pub(super) fn has_words(file: &str, expected: &str) -> String {
    script("web", "finally_read", &format!(r#"test "$(echo $(cat {file}))" = "{expected}""#))
}

#[test]
#[ignore = "needs ptrace and cc"]
fn only_a_running_service_has_names_under_ptrace() {
    // `web` looks before, during and after the fault.
    let sandbox = &with_server("command: sh /start, volumes: ['./start:/start']");
    let look = "for name in db shop-db-1; do if getent ahostsv4 $name; then echo yes >>/log; else echo no >>/log; fi; done";
    sandbox
        .write("start", &format!("sleep 5.5; for _ in 1 2 3; do {look}; sleep 1; done; sleep 999"));
    let (gone, kept) =
        (has_words("/log", "yes yes no no yes yes"), has_words("/log", "yes yes yes yes yes yes"));
    let fault = |kind| format!("faults=[{{ {kind}: db, at: 1s, until: 2s }}]");
    for (kind, log) in [("kill", &gone), ("crash", &gone), ("pause", &kept), ("isolate", &kept)] {
        expect(sandbox, &[NEEDS_FAULTS, &fault(kind), log], 0, "PASSED");
    }
    let restart =
        ["config.actions.bounce.restart=1s", "script=[{ at: 1s, through: db, do: bounce }]"];
    expect(sandbox, &[NEEDS_FAULTS, restart[0], restart[1], &gone], 0, "PASSED");
    let hosts = has_words("/etc/hosts", "127.0.0.1 localhost 10.0.0.2 web");
    expect(sandbox, &[&hosts], 0, "PASSED");
    // A program from the host uses the name server too.
    sandbox.write("check", "#!/bin/sh\nexec getent ahostsv4 db");
    sandbox.shell("chmod +x check").assert_code(0);
    expect(sandbox, &["config.tests.finally_a={ on: web, run: ./check }"], 0, "PASSED");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn the_old_address_of_a_service_reaches_nothing_under_ptrace() {
    let sandbox = &with_server("command: sh -c 'sleep 5.5; peer db 80 2 >>/log; sync; sleep 999'");
    let moves = "{ upgrade: db, at: 1s, until: 1500ms, config: { address: 10.0.0.77 } }";
    let returns = "{ crash: db, at: 1s, until: 1500ms }";
    let outcomes = |expected| {
        let peers = "for host in db 10.0.0.1 10.0.0.77; do peer $host 80 0; done";
        script(
            "web",
            "finally_a",
            &format!(r#"test "$(echo $(cat /log; {peers}))" = "{expected}""#),
        )
    };
    // The first word is about a connection from before the fault.
    for (fault, expected) in
        [(returns, "reset served served refused"), (moves, "silent served silent served")]
    {
        let faults = format!("faults=[{fault}]");
        expect(sandbox, &[NEEDS_FAULTS, "run.for=6s", &faults, &outcomes(expected)], 0, "PASSED");
    }

    // Another service that starts later keeps its own address.
    let faults = format!("faults=[{moves}, {{ kill: web, at: 2s, until: 2100ms }}]");
    let own = r#"test "$(echo $(cat /etc/hosts; peer db 80 0; peer 10.0.0.1 80 0))" = "127.0.0.1 localhost 10.0.0.2 web served silent""#;
    // The service's own request can occupy the server for 2 s, before the check spends as long on the old address.
    let check = [NEEDS_FAULTS, "config.test_timeout=5s", &faults, &script("web", "finally_a", own)];
    expect(sandbox, &check, 0, "PASSED");

    sandbox.write(
        "check",
        "#!/bin/sh\ntest $(/app/peer localhost 8080 0)$(/app/peer db 80 0) = servedserved",
    );
    sandbox.shell("chmod +x check").assert_code(0);
    let from_host = ["config.image=[peer]", "config.tests.finally_a=./check"];
    expect(sandbox, &[from_host[0], from_host[1], &format!("faults=[{moves}]")], 0, "PASSED");
    let outsider = format!("faults=[{}]", moves.replace("db", "sim-tests"));
    expect(sandbox, &[from_host[0], from_host[1], &outsider], 2, "only a service");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_driver_must_resolve_a_name_under_ptrace() {
    let sandbox = &with_server("init: true");
    let check = script("web", "finally_a", "ls");
    let driver = |text| script("web", "parallel_driver_a", text);
    expect(sandbox, &[&check, &driver("peer bd 80 0")], 3, "the name `bd` did not resolve");
    expect(sandbox, &[&check, &driver("peer bd 80 0; peer 10.0.0.1 80 0")], 0, "PASSED");
    expect(sandbox, &[&check, &driver("peer bd 80 0; getent ahostsv4 db")], 0, "PASSED");
    let outage = "faults=[{ kill: db, at: 1ms, until: 1500ms }]";
    expect(sandbox, &[&check, &driver("peer db 80 0"), outage], 0, "PASSED");
}

#[test]
#[ignore = "needs ptrace"]
fn a_restart_waits_for_the_grace_period_and_then_kills_the_container_under_ptrace() {
    let keys = |period| {
        format!(
            "command: [sh, -c, 'trap \"sleep 8; echo drained >>/log; exit\" TERM; mkdir /run/lock || echo locked >>/log; \
             echo started >>/log; sleep 999 & wait'], tmpfs: /run, {period}"
        )
    };
    let restart = |period, more: &[&str], log, (code, part)| {
        let check = has_words("/log", log);
        let usual = [
            NEEDS_FAULTS,
            "run.for=15s",
            "config.actions.bounce.restart=100ms",
            "script=[{ at: 1s, through: web, do: bounce }]",
            &check,
        ];
        expect(&two_services("init: true", &keys(period)), &[&usual, more].concat(), code, part);
    };
    let (drained, killed) = ("started drained started", "started started");
    restart("", &[], drained, (0, "PASSED"));
    restart("stop_grace_period: 7900ms", &[], killed, (0, "its `stop_grace_period` of 7s"));
    restart("stop_grace_period: 0s", &[], killed, (0, "web was killed"));
    let own = "config.actions.bounce.grace=1s";
    restart("stop_grace_period: 1m", &[own], killed, (0, "within its `grace`"));
    let driver = script("web", "singleton_driver_a", "sleep 11; echo survived >>/log");
    let schedule = "config.test_schedule=[{ run: singleton_driver_a on web, at: 500ms }, { run: finally_read on web }]";
    restart("", &[&driver, schedule], drained, (0, "PASSED"));
}

#[test]
#[ignore = "needs ptrace"]
fn a_slow_shutdown_within_the_grace_period_is_no_failure_under_ptrace() {
    let sandbox = &project(
        "command: [sh, -c, 'trap \"sleep 200; rm /dirty; exit\" TERM; test ! -e /dirty || touch /lost; touch /dirty; \
         sleep 9999 & wait'], stop_grace_period: 4m",
    );
    let overrides = [
        "config.reuse_first_start=true",
        "config.actions.bounce.restart=100ms",
        "script=[{ at: 1s, through: db, do: bounce }]",
        "run.for=210s",
        &script("db", "finally_a", "test ! -e /lost"),
    ];
    expect(sandbox, &overrides, 0, "PASSED");
}

#[test]
#[ignore = "needs ptrace"]
fn a_restart_policy_backs_off_under_ptrace() {
    let waits_for_db = |policy| {
        let web = format!(
            "command: sh -ec 'while :; do getent ahostsv4 db; sleep 1; done', restart: '{policy}', depends_on: [db]"
        );
        two_services("init: true", &web)
    };
    let outage = |seconds| {
        [
            format!("faults=[{{ kill: db, at: 1s, until: {seconds}s }}]"),
            format!("run.for={seconds}s"),
        ]
    };
    let check = script("db", "finally_a", "ls");
    // Seven attempts span 12.7 s, and eight 25.5 s.
    let [faults, length] = &outage(20);
    expect(&waits_for_db("on-failure:8"), &[NEEDS_FAULTS, faults, length, &check], 0, "PASSED");
    expect(
        &waits_for_db("on-failure:7"),
        &[NEEDS_FAULTS, faults, length, &check],
        1,
        "FAILED: stays_up",
    );
    // The delay has just grown to a minute, which is far more than the limit of the ending.
    let [faults, length] = &outage(110);
    expect(&waits_for_db("always"), &[NEEDS_FAULTS, faults, length, &check], 0, "PASSED");
}

#[test]
#[ignore = "needs ptrace"]
fn services_start_in_order_after_a_power_cut_of_all_under_ptrace() {
    let sandbox = &project("");
    let write = |recovery| {
        let text = format!(
            "services:
              cache: {{ image: tools, command: sh -ec 'getent ahostsv4 db; sleep 999' }}
              web:
                image: tools
                command: sh -ec 'rm /v/up; sleep 999'
                volumes: ['v:/v']
                depends_on: {{ db: {{ condition: service_healthy }} }}
              db:
                image: tools
                command: sh -c 'mkdir /once || {recovery}; sleep 2; touch /v/up /dev/shm/up; sleep 999'
                volumes: ['v:/v']
                healthcheck: {{ test: ls /dev/shm/up, interval: 1s }}
              tester: {{ image: tools, command: sleep 999, depends_on: [web] }}
volumes: {{ v: {{}} }}"
        );
        sandbox.write("compose.yaml", &text);
    };
    let check = script("tester", "finally_a", "ls");
    let fault = |kind, nodes| format!("faults=[{{ {kind}: '{nodes}', at: 1s, until: 2s }}]");
    let all = fault("crash", "cache,web,db");
    write("true");
    expect(sandbox, &[&check, &all], 0, "PASSED");
    for some in [fault("crash", "web,db"), fault("kill", "web,db")] {
        expect(sandbox, &[&check, &some], 1, "the server on web ended");
    }
    write("sleep 999");
    expect(sandbox, &[&check, &all], 1, "is waiting for db, which fails its health check");
}

#[test]
#[ignore = "needs ptrace"]
fn a_completed_job_only_runs_again_after_a_power_cut_of_all_under_ptrace() {
    let sandbox = &project("");
    let text = "services:
          job: { image: tools, command: sh -c 'echo ran >>/v/log; sync', volumes: ['v:/v'] }
          web: { image: tools, command: sleep 999, volumes: ['v:/v'] }
          app:
            image: tools
            command: sleep 999
            depends_on: { job: { condition: service_completed_successfully } }
volumes: { v: {} }";
    sandbox.write("compose.yaml", text);
    for (nodes, log) in
        [("job,app", "ran ran"), ("app,job", "ran ran"), ("app", "ran ran"), ("job", "ran")]
    {
        let fault = format!("faults=[{{ crash: '{nodes}', at: 1s, until: 2s }}]");
        let check = has_words("/v/log", log);
        expect(sandbox, &[NEEDS_FAULTS, &check, &fault], 0, "PASSED");
    }
}
