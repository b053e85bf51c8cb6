//! Tests the tutorial by following it as a reader would. Starting in an empty folder, the test creates the files,
//! applies the diffs and runs the commands that the tutorial shows.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use crate::commands::{ConsoleExample, examples, first_missing};
use crate::{TUTORIAL, blocks, read, root};

#[test]
#[ignore = "builds the simulator again: `.ci/run tutorial`"]
fn every_step_prints_what_the_tutorial_shows() {
    let scratch = tempfile::tempdir().expect("a temporary folder");
    let mut session = TutorialSession { folder: scratch.path().to_owned(), seed: None };
    let mut ran = 0;
    for (language, block) in blocks(&read(TUTORIAL)) {
        let folder = &session.folder;
        let (first, rest) = block.split_once('\n').expect("a block has a line");
        match (&*language, first.split_once(' ')) {
            // The installation is checked by `.ci/run nightly install`.
            ("sh", _) => {}
            ("rust", Some(("//", file))) | ("yaml", Some(("#", file))) => {
                fs::write(folder.join(file), &block).expect("a new file");
            }
            ("diff", Some(("---", file))) => apply(rest, &folder.join(file)),
            ("console", _) => {
                for example in examples(&block) {
                    session.run(&example);
                    ran += 1;
                }
            }
            _ => {
                let scenario = fs::read_to_string(folder.join("scenarios/swarm.yaml"));
                let scenario = scenario.expect("`sim new` writes it");
                // The tutorial explains in its text what the file says in comments.
                let settings = scenario.split_inclusive('\n').filter(|it| !it.starts_with('#'));
                assert!(settings.collect::<String>().contains(&block), "{block}");
            }
        }
    }
    assert!(ran > 10, "only {ran} commands");
}

/// Applies a single-hunk diff to `file`. The text that the hunk replaces must occur exactly once in the file.
fn apply(diff: &str, file: &Path) {
    let without = |sign: char| -> String {
        let lines = diff.lines().filter(|line| !line.starts_with(sign));
        lines.map(|line| format!("{}\n", &line[1..])).collect()
    };
    let (text, old) = (fs::read_to_string(file).expect("an earlier step wrote it"), without('+'));
    assert_eq!(text.matches(&old).count(), 1, "{diff}");
    fs::write(file, text.replace(&old, &without('-'))).expect("the file can be changed");
}

/// The state of a shell session that follows the tutorial.
struct TutorialSession {
    folder: PathBuf,
    /// The failing seed reported by the previous command. It replaces the example seed in the next command, as the
    /// tutorial tells its readers to do.
    seed: Option<String>,
}

impl TutorialSession {
    fn run(&mut self, example: &ConsoleExample) {
        let mut words: Vec<&str> = example.command.split_whitespace().collect();
        if let Some(option) = words.iter().position(|word| *word == "--seed") {
            words[option + 1] = self.seed.as_deref().expect("an earlier sweep failed");
        }
        let program = match words[..] {
            ["cd", name] => {
                self.folder.push(name);
                // Reuse this repository's lock file, so that a new release of a dependency cannot break the test.
                let lock_file = self.folder.join("Cargo.lock");
                fs::copy(root().join("Cargo.lock"), lock_file).expect("a lock file");
                return;
            }
            ["sim", ..] => env!("CARGO_BIN_EXE_sim"),
            ["cargo", ..] => env!("CARGO"),
            _ => panic!("cannot run `{}`", example.command),
        };
        let mut command = Command::new(program);
        command.args(&words[1..]).current_dir(&self.folder).stdin(Stdio::null());
        command.env("NO_COLOR", "1").env("CARGO_TARGET_DIR", root().join("target/starters"));
        let ran = command.output().expect("the program starts");
        let [out, err] = [&ran.stdout, &ran.stderr].map(|bytes| String::from_utf8_lossy(bytes));
        let report = format!("$ {}\n{out}\n{err}", words.join(" "));
        let shows_violation = example
            .expected
            .iter()
            .any(|line| line.contains("VIOLATED") || line.starts_with("FAILED"));
        assert_eq!(ran.status.code(), Some(i32::from(shows_violation)), "{report}");
        assert_eq!(first_missing(&example.expected, &out), None, "{report}");
        assert!(!err.contains("warning"), "{report}");
        if words.contains(&"shrink") {
            let after = |row: &str| -> u64 {
                let size = out.lines().find_map(|line| line.strip_prefix(row)?.rsplit(' ').next());
                size.and_then(|size| size.parse().ok()).expect("the table has this row")
            };
            assert!(after("faults ") <= 3 && after("requests ") <= 4, "{report}");
        }
        let after_option = out.split_once(" --seed ").map(|(_, rest)| rest);
        self.seed = after_option.and_then(|rest| rest.split_whitespace().next()).map(String::from);
    }
}
