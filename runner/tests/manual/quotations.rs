//! Tests that the files and command output quoted in the manual are up to date.

use std::fs;
use std::process::Command;

use crate::{blocks, read};

/// Returns the first code block in `page` that has the given language and starts with `begins`.
fn block(page: &str, language: &str, begins: &str) -> String {
    let is_wanted = |(of, content): &(String, String)| {
        of == language && content.trim_start().starts_with(begins)
    };
    let found = blocks(&read(page)).into_iter().find(is_wanted);
    found.unwrap_or_else(|| panic!("{page}: no ```{language} begins with {begins:?}")).1
}

#[test]
fn the_short_scenario_passes() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let path = folder.path().join("short.yaml");
    fs::write(&path, block("docs/reference/scenarios/README.md", "yaml", "# my.yaml"))
        .expect("the file is accessible");
    let ran = Command::new(env!("CARGO_BIN_EXE_sim"))
        .args(["run", "short.yaml", "--seeds", "50"])
        .current_dir(folder.path())
        .output()
        .expect("sim runs");
    let output = String::from_utf8(ran.stdout).expect("the output is UTF-8");
    assert_eq!(ran.status.code(), Some(0), "{output}");
}

/// A reader saves each of these blocks as a file, so an excerpt is not enough.
#[test]
fn the_tests_for_an_existing_crate_are_complete() {
    for (page, file) in [
        ("README.md", "gossip"),
        ("docs/guides/libraries.md", "counter"),
        ("docs/guides/byzantine.md", "byzantine"),
    ] {
        let shown = block(page, "rust", "use ");
        let source = crate::read_example(&format!("runner/tests/manual/{file}.rs"));
        let code = source.lines().skip_while(|line| !line.starts_with("use "));
        assert!(code.take(shown.lines().count()).eq(shown.lines()), "{page} differs from {file}");
        assert!(shown.ends_with(".run();\n}\n"), "{page} omits the test");
    }
}

#[test]
fn the_two_commands_are_those_that_are_checked() {
    let commands = block("README.md", "console", "$ cargo run --no-default-features");
    let rest =
        "--seeds 1000\nPASSED: all expectations met in 1,000 runs\n$ cargo test --workspace\n";
    assert!(commands.contains(rest), "{commands}");
    let checks = read(".ci/steps/tests.sh");
    assert!(checks.contains("cargo test --workspace"), "CI calls what the README says");
}

#[test]
fn the_scenario_in_the_readme_is_an_excerpt() {
    let scenario = read("scenarios/partition.yaml");
    let mut lines = scenario.lines();
    for shown in block("README.md", "yaml", "protocol:").lines() {
        let code = shown.split('#').next().unwrap_or_default().trim_end();
        assert!(lines.any(|line| line == code), "`{code}` is missing or out of order");
    }
}

/// Runs the README's commands in an empty folder, so that they use the built-in scenarios.
#[test]
fn the_commands_print_the_lines_below_them() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let shown = ["$ sim run raft/lost_vote", "$ sim run double-spend"]
        .map(|begins| block("README.md", "console", begins))
        .concat();
    for example in shown.split("$ sim ").skip(1) {
        let (arguments, lines) = example.split_once('\n').expect("a command");
        let ran = Command::new(env!("CARGO_BIN_EXE_sim"))
            .args(arguments.split_whitespace())
            .current_dir(folder.path())
            .output()
            .expect("sim runs");
        let output = String::from_utf8(ran.stdout).expect("the output is UTF-8");
        let mut printed = output.lines();
        for line in lines.lines() {
            assert!(printed.any(|it| it.contains(line)), "{arguments} lacks `{line}`:\n{output}");
        }
    }
}
