//! Tests the behaviour when a standard stream is closed or cannot be written.

use std::process::Stdio;

use super::sandbox::{CommandOutput, Sandbox, example};

#[test]
fn a_closed_pipe_is_not_an_error() {
    let sandbox = Sandbox::new();
    let arguments = ["replay", "scenarios/ring.yaml", "--seed", "1", "--all", "--for", "60s"];
    let mut command = sandbox.command(&example("own_protocol"), &arguments);
    let mut child =
        command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().expect("the process starts");
    drop(child.stdout.take());
    let output =
        CommandOutput::of(&child.wait_with_output().expect("the process exits")).assert_code(0);
    assert_eq!(output.err, "");
}

/// Every command must report an error if writing to standard output fails because the device is full.
#[test]
#[cfg(target_os = "linux")]
fn output_that_cannot_be_printed_is_an_error() {
    let sandbox = Sandbox::new();
    for arguments in [
        "run scenarios/small/agree.yaml",
        "run scenarios/small/agree.yaml --format json",
        "run scenarios/small/agree.yaml --quiet",
        "replay scenarios/small/agree.yaml --seed 0 --all",
        "replay scenarios/small/agree.yaml --seed 0",
        "list",
        "list flaws",
    ] {
        let output =
            sandbox.shell(&format!("exec \"$SIM\" {arguments} > /dev/full")).assert_code(2);
        let why = "error: cannot write to standard output: No space left on device";
        assert!(output.err.starts_with(why), "{arguments}: {}", output.err);
        assert_eq!(output.err.lines().count(), 1, "{arguments}: {}", output.err);
    }
    assert!(sandbox.at("results/small/agree/summary.json").exists(), "the results are written");
    for arguments in ["--help", "--version", "run --help"] {
        let _ = sandbox.shell(&format!("exec \"$SIM\" {arguments} > /dev/full")).assert_code(2);
    }
}

#[test]
#[cfg(unix)]
fn a_pipe_that_closes_early_changes_no_exit_code() {
    let sandbox = Sandbox::new();
    let says_nothing = "run scenarios/small/agree.yaml --set network.loss=100% --seeds 3";
    for (arguments, code) in [
        ("replay scenarios/small/agree.yaml --seed 0 --all", 0),
        ("run scenarios/small/agree.yaml", 0),
        (says_nothing, 3),
        ("list", 0),
        ("--help", 0),
        ("frobnicate", 2),
    ] {
        for reader in ["head -n 1", "true"] {
            let output = sandbox.shell(&format!(
                "{{ \"$SIM\" {arguments}; echo \"code $?\" >&2; }} | {reader} > /dev/null"
            ));
            let last = output.err.lines().last().unwrap_or_default();
            assert_eq!(last, format!("code {code}"), "{arguments} | {reader}: {}", output.err);
            let is_quiet = code == 2 || output.err.lines().count() == 1;
            assert!(is_quiet, "{arguments} | {reader}: {}", output.err);
        }
    }
}

#[test]
#[cfg(unix)]
fn a_sweep_works_with_closed_streams() {
    let sandbox = Sandbox::new();
    let run = "exec \"$SIM\" run scenarios/small/agree.yaml";
    for closed in ["<&- >&- 2>&-", "2>&-", ">&-", "2>/dev/null"] {
        let _ = sandbox.shell(&format!("{run} {closed}")).assert_code(0);
        assert_eq!(sandbox.json("results/small/agree/summary.json")["verdict"], "passed");
    }
    #[cfg(target_os = "linux")]
    let _ = sandbox.shell(&format!("{run} --seeds 400 2>/dev/full")).assert_code(0);
    // The exit code must indicate an error even if the error message cannot be printed.
    let _ = sandbox.shell("exec \"$SIM\" run scenarios/none.yaml 2>&-").assert_code(2);
}
