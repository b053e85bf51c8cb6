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
