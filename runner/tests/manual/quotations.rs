//! Tests that the files and command output quoted in the manual are up to date.

use std::fs;
use std::process::Command;

use crate::{blocks, read, root};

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

#[test]
fn the_smallest_scenario_is_the_file() {
    let file = read("scenarios/raft/flaws/vote_not_durable.yaml");
    assert_eq!(block("docs/guides/shrink.md", "yaml", "# one_vote_per_term"), file);
}

#[test]
fn the_trace_is_that_of_the_replay() {
    let arguments = "replay scenarios/raft/even_cluster.yaml --seed 0 --color never \
        --set config.flaw=half_quorum_of_even --kind RequestVote --kind Vote --kind role";
    let output = Command::new(env!("CARGO_BIN_EXE_sim"))
        .args(arguments.split_whitespace())
        .current_dir(root())
        .output()
        .expect("sim runs");
    assert_eq!(output.status.code(), Some(1), "a violation");
    let output = String::from_utf8(output.stdout).expect("the output is UTF-8");
    let trace = block("docs/guides/replay.md", "text", "time");
    assert!(trace.lines().count() > 30, "the trace is there");
    assert!(output.ends_with(&trace), "the replay prints:\n{output}");
}

#[test]
fn the_quoted_handlers_are_those_of_the_example() {
    let file = read("runner/examples/lock.rs");
    for (page, begins, lines) in
        [("docs/guides/own-protocol.md", "fn on_start", 25), ("README.md", "fn on_message", 10)]
    {
        let shown = block(page, "rust", begins);
        assert!(shown.lines().count() > lines, "{page} shows too little");
        let indented: Vec<String> =
            shown.lines().map(|line| format!("    {line}").trim_end().to_owned()).collect();
        assert!(file.contains(&indented.join("\n")), "{page}:\n{shown}");
    }
}

#[test]
fn the_two_commands_are_those_that_are_checked() {
    let commands = block("README.md", "console", "$ cargo run --no-default-features");
    assert!(commands.contains("--seeds 1000\n$ cargo test --workspace\n"), "{commands}");
    let checks = read(".ci/steps/tests.sh");
    assert!(checks.contains("cargo test --workspace"), "CI calls what the README says");
}

/// Runs the README's commands in an empty folder, so that they use the built-in scenarios. `sim shrink` is skipped,
/// because it takes too long.
#[test]
fn the_commands_print_the_lines_below_them() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let shown = block("README.md", "console", "$ sim run");
    let lines: Vec<&str> = shown.lines().collect();
    for pair in lines.chunks(2).filter(|pair| !pair[0].starts_with("$ sim shrink")) {
        let arguments = pair[0].strip_prefix("$ sim ").expect("a command");
        let ran = Command::new(env!("CARGO_BIN_EXE_sim"))
            .args(arguments.split_whitespace())
            .current_dir(folder.path())
            .output()
            .expect("sim runs");
        let output = String::from_utf8(ran.stdout).expect("the output is UTF-8");
        assert!(output.contains(pair[1]), "{arguments}:\n{output}");
    }
}
