//! Tests `post_start` and `pre_stop`.

use super::life_cycle::{NEEDS_FAULTS, has_words};
use super::{expect, script, two_services};

const BOUNCE: [&str; 2] =
    ["config.actions.bounce.restart=100ms", "script=[{ at: 1s, through: web, do: bounce }]"];

#[test]
#[ignore = "needs ptrace"]
fn hooks_run_whenever_compose_starts_or_stops_a_service_under_ptrace() {
    let with_policy = |policy| {
        let web = format!(
            "command: [sh, -c, 'trap \"echo term >>/log; exit\" TERM; sleep 999 & wait'], restart: '{policy}', \
             stop_grace_period: 1s, post_start: [{{ command: sh -c 'echo post >>/log' }}], \
             pre_stop: [{{ command: sleep 2 }}, {{ command: sh -c 'echo pre >>/log' }}]"
        );
        two_services("init: true", &web)
    };
    let (sandbox, cycle) = (&with_policy("always"), has_words("/log", "post pre term post"));
    expect(sandbox, &[NEEDS_FAULTS, "run.for=5s", BOUNCE[0], BOUNCE[1], &cycle], 0, "PASSED");
    expect(sandbox, &["config.reuse_first_start=true", &cycle], 0, "PASSED");
    let kill = "faults=[{ kill: web, at: 1s, until: 2s }]";
    expect(sandbox, &[NEEDS_FAULTS, kill, &has_words("/log", "post")], 0, "PASSED");
    expect(&with_policy("no"), &[NEEDS_FAULTS, kill, &has_words("/log", "post post")], 0, "PASSED");
}

#[test]
#[ignore = "needs ptrace"]
fn a_dependant_waits_for_a_hook_with_its_own_settings_under_ptrace() {
    let db = "volumes: ['v:/tmp'], environment: [A=old, B=kept], post_start: [{ user: db, working_dir: /tmp, \
              environment: [A=new], command: [sh, -c, 'sleep 7; echo $$(id -u) $$A $$B >note'] }]";
    let web = "volumes: ['v:/v'], depends_on: [db], command: sh -ec 'cat /v/note >/log; sleep 999'";
    expect(&two_services(db, web), &[&has_words("/log", "70 new kept")], 0, "PASSED");
}

#[test]
#[ignore = "needs ptrace"]
fn a_hook_that_fails_or_hangs_is_reported_under_ptrace() {
    let check = script("db", "finally_a", "ls");
    let bounce = [NEEDS_FAULTS, BOUNCE[0], BOUNCE[1], "run.for=70s", &check];
    for (hook, code, part) in [
        ("post_start: [{ command: ls /none }]", 3, "web has a `post_start` hook that failed"),
        ("post_start: [{ command: sleep 999 }]", 3, "web is still running its `post_start` hook"),
        ("post_start: [{ command: mkdir /once }]", 0, "a `post_start` hook of web failed"),
        ("post_start: [{ command: ls, user: nobody }]", 2, "no user or group `nobody`"),
        ("post_start: [{ user: db }]", 2, "hook runs nothing"),
        ("pre_stop: [{ command: sleep 999 }]", 3, "hooks of web did not end within"),
    ] {
        expect(&two_services("init: true", &format!("init: true, {hook}")), &bounce, code, part);
    }
    // Compose gives up, and so never starts the dependant.
    let sandbox = &two_services("post_start: [{ command: mkdir /once }]", "depends_on: [db]");
    let all = "faults=[{ crash: 'db,web', at: 1s, until: 2s }]";
    expect(
        sandbox,
        &[all, &check],
        1,
        "is waiting for db, which has a `post_start` hook that failed",
    );
}

#[test]
#[ignore = "needs ptrace"]
fn a_service_keeps_running_if_its_pre_stop_hook_fails_under_ptrace() {
    // The hook only succeeds at its second attempt.
    let web = "command: [sh, -c, 'trap \"echo term >>/log; exit\" TERM; echo start >>/log; sleep 999 & wait'], \
               pre_stop: [{ command: sh -c 'echo pre >>/log; ! mkdir /once' }]";
    let sandbox = &two_services("init: true", web);
    let twice =
        "script=[{ at: 1s, through: web, do: bounce }, { at: 3s, through: web, do: bounce }]";
    let log = has_words("/log", "start pre pre term start");
    let why = "web was not stopped, because a `pre_stop` hook failed";
    expect(sandbox, &[NEEDS_FAULTS, "run.for=5s", BOUNCE[0], twice, &log], 0, why);
    expect(sandbox, &["config.reuse_first_start=true", &log], 2, why);
}
