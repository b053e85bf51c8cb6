//! Tests what the mounts of one service show.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use super::containers::{expect, project};

fn script(text: &str) -> String {
    let line = serde_json::json!(format!("sh -exc '{text}'"));
    format!("config.tests.finally_a={{ on: db, run: {line} }}")
}

#[test]
#[ignore = "needs ptrace"]
fn a_folder_called_results_only_hides_what_sim_wrote_under_ptrace() {
    let sandbox = &project("command: sleep 999, volumes: ['.:/app']");
    let run_twice = |check: &str| {
        let arguments = ["run", "a.yaml", "--set", check, "--format", "junit=results/junit.xml"];
        (0..2).for_each(|_| drop(sandbox.sim(&arguments).assert_code(0)));
    };
    run_twice(&script("test ! -e /app/results"));
    sandbox.write("results/model.txt", "42");
    let check = script(r#"test "$(ls -A /app/results)" = model.txt"#);
    run_twice(&check);
    expect(sandbox, &[&check], 0, "PASSED");
}

#[test]
#[ignore = "needs ptrace"]
fn two_mounts_show_the_same_files_under_ptrace() {
    let check = script("echo new >/a/in/f; test $(cat /b/f) = new; mv /a/in/f /a/in/g; ls /b/g");
    for (mounts, part) in [
        ("'./src:/a', './src/in:/b'", "PASSED"),
        ("'./src/in:/a/in', './src/in:/b:ro'", "`ro` on files that the service also mounts"),
    ] {
        let sandbox = &project(&format!("command: sleep 999, volumes: [{mounts}]"));
        sandbox.write("src/in/f", "old");
        expect(sandbox, &[&check], 0, part);
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_mount_that_covers_its_own_files_stays_on_the_disk_under_ptrace() {
    let sandbox = &project("command: sleep 999, volumes: ['./src:/a', './src/in:/a/in:ro']");
    sandbox.write("src/in/f", "old");
    let check = script("touch /a/f; if touch /a/in/f; then exit 1; fi");
    let report = sandbox.sim(&["run", "a.yaml", "--set", &check]).assert_code(0).words();
    assert!(!report.contains("share") && !report.contains("not simulated"), "{report}");
}
