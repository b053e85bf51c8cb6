//! Tests that a table which ends early reports what it has found.

use super::sandbox::Sandbox;

/// Returns the verdict and the number of seeds of each row.
fn verdicts(sandbox: &Sandbox) -> Vec<(String, u64)> {
    let text = sandbox.read("results/a/matrix.csv");
    let row = |line: &str| {
        let cells = Vec::from_iter(line.split(','));
        (cells[2].to_owned(), cells[3].parse().expect("the column has the number of seeds"))
    };
    text.lines().skip(1).map(row).collect()
}

#[test]
#[ignore = "needs ptrace and cc"]
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
fn an_interrupted_table_reports_a_failure_beyond_the_current_row_under_ptrace() {
    use std::io::{BufRead as _, BufReader};
    use std::process::{Command, Stdio};

    use super::sandbox::{CommandOutput, SIM};
    use super::smoke_tests::{IDLE, REQUEST, after_restart, only, shop};

    let sandbox = &shop(&after_restart("exit 1"), IDLE, REQUEST);
    let rows = only(&["pause", "held messages", "restart"]);
    let run = ["run", "a.yaml", "--set", &rows, "--set=faults.each=2s", "--seeds=4", "--jobs=1"];
    let run = [&run[..], &["--format=human", "--format=junit=junit.xml"]].concat();
    let mut command = sandbox.command(SIM.as_ref(), &run);
    let mut child = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    let mut progress = BufReader::new(child.stderr.take().unwrap()).lines().map(Result::unwrap);
    assert!(progress.any(|line| line.contains("has violated")));
    assert!(Command::new("kill").arg(child.id().to_string()).status().unwrap().success());
    let text = CommandOutput::of(&child.wait_with_output().unwrap()).assert_code(143).words();

    assert!(verdicts(sandbox)[2].1 < 4 && text.contains("restart FAILED"), "{text}");
    assert!(text.contains("INTERRUPTED: after trying") && text.contains("rows failed"), "{text}");
    assert!(sandbox.read("junit.xml").contains("<failure"));
}

#[test]
fn fail_fast_does_not_finish_the_earlier_rows() {
    let sandbox = &Sandbox::new();
    sandbox.write(
        "a.yaml",
        "protocol: two_phase_commit
faults: { each: default, remove: [kill, power cut, pause] }
expect: { always: all, answered_within: 1s }
",
    );
    let text = sandbox.sim(&["run", "a.yaml", "--jobs=1", "--fail-fast"]).assert_code(1).words();
    let rows = verdicts(sandbox);
    assert!(rows[1].0 == "passed" && rows[1].1 < 20, "{text}");
    assert_eq!(rows[2].0, "failed", "{text}");
    assert!(text.contains("not all seeds ran"), "{text}");
}
