//! Tests which failing exits a restart policy excuses.

use super::life_cycle::NEEDS_FAULTS;
use super::{expect, script, two_services};

#[test]
#[ignore = "needs ptrace"]
fn a_restart_policy_only_excuses_a_failure_that_a_fault_can_explain_under_ptrace() {
    // The start-up takes 5 s, so `web` exits once, at 35 s.
    let web = |code| {
        format!(
            "command: sh -c 'mkdir /once || exec sleep 999; sleep 40; exit {code}', restart: always"
        )
    };
    let (sandbox, check) = (&two_services("init: true", &web(1)), script("db", "finally_a", "ls"));
    let run = |sandbox, more: &[&str], code, part| {
        expect(sandbox, &[&[NEEDS_FAULTS, "run.for=40s", &check], more].concat(), code, part);
    };
    run(sandbox, &[], 1, "but there had been no fault");
    for fault in ["kill: db", "pause: db", "isolate: db", "disk_full: db"] {
        // The limit of the ending is 15 s.
        let until = |end| format!("faults=[{{ {fault}, at: 1s, until: {end} }}]");
        run(sandbox, &[&until("19s")], 1, "the last fault had ended more than 15s earlier");
        run(sandbox, &[&until("21s")], 0, "PASSED");
        run(sandbox, &[&until("38s")], 0, "PASSED");
    }
    let healed = "faults=[{ isolate: db, at: 1s }, { heal: all, at: 2s }]";
    run(sandbox, &[healed], 1, "FAILED: stays_up");
    let (bounce, late) =
        ("script=[{ at: 1s, through: db, do: bounce }]", "config.actions.bounce.restart=25s");
    run(sandbox, &[bounce, late], 0, "PASSED");
    run(sandbox, &[bounce, "config.actions.bounce.restart=1s"], 1, "FAILED: stays_up");
    run(&two_services("init: true", &web(0)), &[], 0, "PASSED");
}

#[test]
#[ignore = "needs ptrace"]
fn a_restart_policy_excuses_a_failure_in_the_start_up_under_ptrace() {
    let web = "command: sh -c 'mkdir /once && exit 1; sleep 999', restart: on-failure";
    expect(&two_services("init: true", web), &[&script("db", "finally_a", "ls")], 0, "PASSED");
}
