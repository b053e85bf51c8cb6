//! Tests usage errors, the help text, and coloured output.

use super::sandbox::{CommandOutput, Sandbox, example};

#[test]
fn wrong_usage_is_reported_on_standard_error_and_exits_with_2() {
    let sandbox = Sandbox::new();
    sandbox.write("scenarios/bad.yaml", "protocol: raft\nnodse: [A]\n");
    let ring = "scenarios/ring.yaml";
    for (arguments, part) in [
        (&["run", "scenarios/rong.yaml"][..], "scenarios/ring.yaml?"),
        (&["run", "scenarios/bad.yaml"], "scenarios/bad.yaml:2:1: "),
        (&["run", ring, "--set", "nonsense"], "missing `=`"),
        (&["run", ring, "--set", "nonsense=1"], "unknown key `nonsense`"),
        (&["run", ring, "--for", "soon"], "soon"),
        (&["run", ring, "--seeds", "9..3"], "write `3..9`"),
        (&["run", ring, "--seed", "9", "--salt", "night"], "cannot be used with"),
        (&["run", ring, "--jobs", "0"], "a number of threads"),
        (&["run", ring, "--jobs", "many"], "a number of threads"),
        (&["run", ring, "--frobnicate"], "--frobnicate"),
        (
            &["run", ring, "--flaw", "keeps_a_copy"],
            "tip: to switch a flaw on: --set config.flaw=NAME",
        ),
        (&["run", ring, "--format", "yaml"], "human, json"),
        (&["run"], "tip: to list the available scenarios: "),
        (&["init"], "tip: to create a crate: "),
        (&["test"], "tip: to run a scenario: "),
        (&["demo"], "tip: to list the available scenarios: "),
        (&[], " run partition --seeds 100\n"),
        (&["replay", ring, "--seed", "-1"], "-1"),
        (&["replay", ring, "--seed", "1", "--from", "5"], "5s"),
        (&["list", "zebra"], "`sim list` shows what there is"),
        (&["frobnicate"], "frobnicate"),
        (&[ring], "own_protocol run scenarios/ring.yaml"),
        (&[], "Usage"),
    ] {
        let output = sandbox.ring(arguments).assert_code(2);
        assert!(output.err.contains(part), "{arguments:?}: {}", output.err);
        assert_eq!(output.out, "", "{arguments:?}");
    }
}

#[test]
fn help_fits_80_columns() {
    let sandbox = Sandbox::new();
    for arguments in [&["--help"][..], &["run", "--help"], &["new", "-h"], &["check", "--help"]] {
        for line in sandbox.ring(arguments).assert_code(0).out.lines() {
            assert!(line.chars().count() <= 80, "{arguments:?}: {line}");
        }
    }
}

#[test]
fn colours_depend_on_the_terminal_and_the_environment() {
    let sandbox = Sandbox::new();
    let plain = ["run", "scenarios/ring.yaml"];
    let colored = ["run", "scenarios/ring.yaml", "--color", "always"];
    assert!(!sandbox.ring(&plain).out.contains('\x1b'), "a pipe gets no colours");
    assert!(sandbox.ring(&colored).out.contains('\x1b'), "--color=always enables colours");
    let forced = CommandOutput::run(
        sandbox.command(&example("own_protocol"), &plain).env("CLICOLOR_FORCE", "1"),
    );
    assert!(forced.out.contains('\x1b'), "CLICOLOR_FORCE enables colours");
    let mut command = sandbox.command(&example("own_protocol"), &plain);
    let refused = CommandOutput::run(command.env("CLICOLOR_FORCE", "1").env("NO_COLOR", "1"));
    assert!(!refused.out.contains('\x1b'), "NO_COLOR takes precedence");
}
