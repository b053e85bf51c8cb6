//! Runs the commands in the manual's `console` blocks, and checks that their output matches the sample output in the
//! manual.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use crate::{TUTORIAL, blocks, files, pages, root};

/// A command from the manual, and the sample output shown below it.
pub(super) struct ConsoleExample {
    pub(super) command: String,
    pub(super) expected: Vec<String>,
}

/// Parses a `console` block into commands and their expected output. A backslash continues a command on the next line.
pub(super) fn examples(block: &str) -> Vec<ConsoleExample> {
    let mut examples: Vec<ConsoleExample> = Vec::new();
    for line in block.replace("\\\n", " ").lines() {
        match (line.strip_prefix("$ "), examples.last_mut()) {
            (Some(command), _) => {
                examples.push(ConsoleExample { command: command.to_owned(), expected: Vec::new() });
            }
            (None, Some(example)) => example.expected.push(line.to_owned()),
            (None, None) => panic!("a console block must begin with a command:\n{block}"),
        }
    }
    examples
}

/// Returns the first piece of expected text that is missing from `output` or appears out of order. Line breaks and
/// indentation are ignored, because they depend on the width of the terminal.
pub(super) fn first_missing(expected: &[String], output: &str) -> Option<String> {
    let normalise = |text: &str| text.split_whitespace().collect::<Vec<_>>().join(" ");
    let output = normalise(output);
    let mut rest = output.as_str();
    for piece in expected.iter().flat_map(|line| line.split("...")).map(normalise) {
        match rest.split_once(&piece) {
            Some((_, after)) => rest = after,
            None => return Some(piece),
        }
    }
    None
}

/// Runs a command in a shell in which `sim` is the program under test.
fn check(example: &ConsoleExample, sim: &Path, folder: &Path) -> Result<(), String> {
    let script = format!("sim() {{ \"$SIM\" \"$@\"; }}\nexec 2>&1\n{}", example.command);
    let mut shell = Command::new("sh");
    shell.args(["-c", &script]).env("SIM", sim).current_dir(folder).stdin(Stdio::null());
    // Unset `CARGO`. When it is set, `sim` uses `cargo run` in the commands that it suggests.
    let ran = shell.env_remove("CARGO").env("NO_COLOR", "1").output().expect("a shell exists");
    let output = String::from_utf8_lossy(&ran.stdout);
    let shows = |words: &[&str]| {
        example.expected.iter().any(|line| words.iter().any(|word| line.starts_with(word)))
    };
    // Examples often demonstrate violations, so exit code 1 is fine. An error (2) or an inconclusive result (3) is only
    // accepted if the sample output shows it.
    let is_accepted = match ran.status.code() {
        Some(0 | 1) => true,
        Some(2) => shows(&["error"]),
        Some(3) => shows(&["INCONCLUSIVE", "UNKNOWN"]),
        _ => false,
    };
    match first_missing(&example.expected, &output) {
        _ if !is_accepted => Err(format!("it ended with {}:\n{output}", ran.status)),
        Some(missing) => Err(format!("`{missing}` is not in its output:\n{output}")),
        None => Ok(()),
    }
}

/// Creates a temporary folder that contains a copy of the repository's `scenarios` folder.
fn scratch_folder() -> tempfile::TempDir {
    let folder = tempfile::tempdir().expect("a temporary folder");
    for file in files(&root().join("scenarios"), &["yaml"]) {
        let copy =
            folder.path().join(file.strip_prefix(root()).expect("the file is in the repository"));
        fs::create_dir_all(copy.parent().expect("a file is in a folder")).expect("a new folder");
        fs::copy(&file, copy).expect("a scenario can be copied");
    }
    folder
}

/// Set the environment variable `PAGE` to test only the pages whose paths contain its value.
#[test]
#[ignore = "has sweeps that need a release build: `.ci/run manual`"]
fn every_command_runs_and_prints_what_the_manual_shows() {
    let sim =
        std::env::var_os("SIM").map_or_else(|| env!("CARGO_BIN_EXE_sim").into(), PathBuf::from);
    let only = std::env::var_os("PAGE").unwrap_or_default().to_string_lossy().into_owned();
    let (mut ran, mut problems) = (0, Vec::new());
    for (name, text) in pages().into_iter().filter(|(name, _)| name.contains(&only)) {
        // Skip the tutorial, which is covered by a separate test.
        if !text.contains("\n$ sim") || name == TUTORIAL {
            continue;
        }
        let folder = scratch_folder();
        for (language, block) in blocks(&text) {
            let file = block.lines().next().and_then(|line| line.strip_prefix("# "));
            if let Some(file) = file.filter(|file| file.ends_with(".yaml") && !file.contains(' ')) {
                fs::write(folder.path().join(file), &block).expect("a new file");
            }
            let examples = if language == "console" { examples(&block) } else { Vec::new() };
            for example in examples.iter().filter(|example| !example.command.starts_with("cargo")) {
                ran += 1;
                if let Err(problem) = check(example, &sim, folder.path()) {
                    problems.push(format!("{name}: $ {}\n{problem}", example.command));
                }
            }
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
    assert!(ran > if only.is_empty() { 50 } else { 0 }, "only {ran} commands");
}

#[test]
fn output_that_is_missing_or_out_of_order_is_found() {
    let [example] = &examples("$ sim run \\\n  x\nheld in ... runs\n...\nPASSED\n")[..] else {
        panic!("the block has one command");
    };
    assert_eq!(example.command.split_whitespace().collect::<Vec<_>>(), ["sim", "run", "x"]);
    let missing = |output| first_missing(&example.expected, output);
    assert_eq!(missing("a  held in 5\n runs\nmore\nPASSED: all"), None);
    assert_eq!(missing("held in 5 runs\nFAILED").as_deref(), Some("PASSED"));
    assert_eq!(missing("PASSED\nheld in 5 runs").as_deref(), Some("PASSED"));
}
