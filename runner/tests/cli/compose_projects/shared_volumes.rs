//! Tests what a power cut does to a volume that services share.

use super::life_cycle::{NEEDS_FAULTS, has_words};
use super::{expect, script, two_services};

fn crash(nodes: &str) -> String {
    format!("faults=[{{ crash: '{nodes}', at: 1s, until: 2s }}]")
}

#[test]
#[ignore = "needs ptrace"]
fn a_reader_stays_up_and_sees_what_the_writer_has_lost_under_ptrace() {
    let reader = "volumes: ['v:/v:ro'], command: sh -ec 'mkdir /once; sleep 999'";
    let sandbox = &two_services("volumes: ['v:/etc/app']", reader);
    let run = |fault: &str, sync, files| {
        let write = script("db", "first_a", &format!("cd /etc/app; echo new >>a; rm b; {sync}"));
        let check = has_words("/v/a /v/b", files);
        expect(
            sandbox,
            &[NEEDS_FAULTS, "config.fsync=ext4-strict", fault, &write, &check],
            0,
            "PASSED",
        );
    };
    run(&crash("db"), "true", "old old");
    run(&crash("db"), "sync a", "old new old");
    run(&crash("db"), "sync a .", "old new");
    run(&crash("db"), "sync", "old new");
    run(&crash("db").replace("crash", "kill"), "true", "old new");
}

#[test]
#[ignore = "needs ptrace"]
fn another_writer_keeps_a_volume_intact_under_ptrace() {
    let sandbox = &two_services("volumes: ['v:/etc/app']", "volumes: ['v:/v']");
    let write = script("db", "first_a", "echo new >>/etc/app/a");
    let (kept, intact) =
        (has_words("/v/a", "old new"), "a power cut of db left /etc/app intact, because web");
    expect(sandbox, &[&crash("db"), &write, &kept], 0, intact);
    let both = ["run", "a.yaml", "--set", &crash("db,web"), "--set", &write, "--set", &kept];
    let report = sandbox.sim(&both).assert_code(1).words();
    assert!(report.contains("lost unsynced data") && !report.contains("intact"), "{report}");
    // The kernel writes the data back by itself.
    let late = "faults=[{ crash: 'db,web', at: 45s, until: 46s }]";
    expect(sandbox, &[late, "run.for=47s", &write, &kept], 0, "PASSED");
}
