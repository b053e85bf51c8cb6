//! Tests that the regression of a server accepts a correction, but not one that makes the server hang.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use super::sandbox::Sandbox;

/// After its fourth request, the server executes `$THEN`. It serves nothing while it is frozen.
const SERVER: &str = r#"
protocol: linux
nodes: [n0]
config:
  command: sh /etc/server.sh
  files:
    /etc/server.sh: |
      mkfifo /tmp/requests; echo up; eval "$FIRST"
      while cat /tmp/requests; do
        [ $((n += 1)) != 4 ] || eval "$THEN"
        while [ -e /tmp/frozen ]; do sleep 0.5; done
      done
  env: { THEN: echo wrong, ON_REQUEST: '[ $(field type) != read ] || exit; echo >/tmp/requests' }
  ready: up
  forbid: [wrong]
run: { for: 6s, seeds: 0..1 }
expect: { always: [assertions, stays_up] }
"#;

const CLIENT: &[&str] = &[
    concat!(
        "config.client=",
        env!("CARGO_MANIFEST_DIR"),
        "/crates/programs/tests/nodes/agreeing_client.sh"
    ),
    "config.operations=[ping]",
];
const LOAD: &str = "clients={ count: 1, think: 500ms, mix: { ping: 1 } }";
const TESTS: &str = "config.tests={ serial_driver_a: { on: n0, run: sh -c 'echo >/tmp/requests' }, \
                     eventually_b: { on: n0, run: timeout 5 sh -c 'echo >/tmp/requests' } }";
const CORRECT: &str = "true";
const HANG: &str = "sleep 9d";

/// Shrinks the failure, and checks the regression's exit code when each of the `corrections` replaces the bug in `variable`.
#[track_caller]
fn expect(settings: &[&[&str]], variable: &str, corrections: &[(&str, i32)]) {
    let sandbox = Sandbox::new();
    sandbox.write("a.yaml", SERVER);
    let mut shrink = vec!["shrink", "a.yaml", "--seed=0", "--out=small.yaml", "--budget=10min"];
    shrink.extend(settings.concat().into_iter().flat_map(|it| ["--set", it]));
    sandbox.sim(&shrink).assert_code(0);
    sandbox.sim(&["run", "small.yaml"]).assert_code(1);
    for (command, code) in corrections {
        let correction = format!("--set=config.env.{variable}={command}");
        sandbox
            .sim(&["run", "small.yaml", "--set=regression.variations=3", &correction])
            .assert_code(*code);
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_server_must_work_after_its_last_scripted_request_under_ptrace() {
    expect(&[CLIENT, &[LOAD]], "THEN", &[(CORRECT, 0), (HANG, 3)]);
}

#[test]
#[ignore = "needs ptrace"]
fn the_final_command_stays_although_the_failure_precedes_it_under_ptrace() {
    expect(&[&[TESTS, "config.test_interval=500ms"]], "THEN", &[(CORRECT, 0), (HANG, 1)]);
}

#[test]
#[ignore = "needs ptrace"]
fn a_failure_that_needs_no_request_keeps_one_under_ptrace() {
    let bug = [
        "config.env.THEN=true",
        "config.env.FIRST=(sleep 3; $LATER) &",
        "config.env.LATER=echo wrong",
    ];
    expect(&[CLIENT, &[LOAD], &bug], "LATER", &[(CORRECT, 0)]);
    expect(&[&[TESTS], &bug], "LATER", &[(CORRECT, 0)]);
}

#[test]
#[ignore = "needs ptrace"]
fn the_action_that_undoes_another_stays_under_ptrace() {
    let settings = [
        LOAD,
        "config.actions={ freeze: { run: touch /tmp/frozen }, thaw: { run: rm /tmp/frozen } }",
        "script=[{ at: 2s, through: n0, do: freeze }, { at: 4s, through: n0, do: thaw }]",
        "config.env.THEN=true",
        "config.env.FIRST=(sleep 3; [ ! -e /tmp/frozen ] || $LATER) &",
        "config.env.LATER=echo wrong",
    ];
    expect(&[CLIENT, &settings], "LATER", &[(CORRECT, 0)]);
}

#[test]
#[ignore = "needs ptrace"]
fn a_client_for_one_script_gets_no_other_requests_under_ptrace() {
    let lines = [1, 2, 3, 4].map(|second| format!("{{ at: {second}s, by: c1, do: ping 1 1 }}"));
    let script = format!("script=[{}]", lines.join(", "));
    expect(&[CLIENT, &["clients={ count: 1 }", &script]], "THEN", &[(CORRECT, 0)]);
}

#[test]
#[ignore = "needs ptrace"]
fn the_variations_expect_what_the_script_did_under_ptrace() {
    let lines = [1, 2, 3, 4].map(|it| format!("{{ at: {it}s, by: c1, do: ping 1 1, expect: ok }}"));
    let script =
        format!("script=[{}, {{ at: 5s, through: n0, do: note, expect: ok }}]", lines.join(", "));
    let settings =
        ["clients={ count: 1, timeout: 1s }", "config.actions={ note: { run: echo } }", &script];
    expect(&[CLIENT, &settings], "THEN", &[(CORRECT, 0), ("sleep 3", 1)]);
}

#[test]
#[ignore = "needs ptrace"]
fn a_final_command_may_depend_on_a_written_schedule_under_ptrace() {
    let settings = [
        "config.tests={ serial_driver_a: sh -c '$BUG', serial_driver_b: touch /data/b, finally_c: test -e /data/b }",
        "config.test_schedule=[{ at: 1s, run: serial_driver_a on n0 }, { at: 5s, run: serial_driver_b on n0 }, { run: finally_c on n0 }]",
        "config.env.BUG=false",
    ];
    expect(&[&settings], "BUG", &[(CORRECT, 0)]);
}

#[test]
#[ignore = "needs ptrace"]
fn a_restored_trigger_must_fire_under_ptrace() {
    let settings = [
        r#"config.command=sh -c 'eval "$BUG"; if mkdir once; then sync; echo fresh; sleep 1; else echo $word; fi; echo finished'"#,
        "config.env.BUG=word=wrong",
        "config.ready=~",
        "config.done=finished",
        "config.points={ fresh: fresh }",
        "faults=[{ crash: n0, when: { reached: fresh, after: 100ms, times: 1 }, lasting: 100ms }]",
    ];
    expect(&[&settings], "BUG", &[(CORRECT, 0), ("word=wrong; sleep 7", 3)]);
}
