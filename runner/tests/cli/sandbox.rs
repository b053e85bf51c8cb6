//! Helpers that run `sim` in a temporary folder and capture its output.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

use serde_json::Value;

/// A scenario for the token ring in `examples/own_protocol.rs`. That protocol runs quickly, and has optional bugs that
/// cause a violation, a panic and nondeterminism.
pub(super) const RING: &str = "\
about: A token goes round a ring of three. Nothing else happens.
protocol: token_ring
nodes: [A, B, C]
network: { latency: 1ms..5ms }
run: { for: 3s, seeds: 0..20 }
expect: { always: [one_holder], sometimes: [went_round] }
";

/// A small scenario for the built-in Raft protocol, in which one node crashes.
pub(super) const RAFT: &str = "\
about: Three nodes agree while one crashes.
protocol: raft
nodes: [A, B, C]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 2, rate: 20/s, timeout: 1s, mix: { put: 50%, get: 50% } }
faults:
  - crash: A
    at: 1s
    until: 2s
run: { for: 5s, seeds: 0..10 }
expect:
  always: [one_leader_per_term, acknowledged_is_committed, linearizable]
  eventually: { reply: 2s }
  sometimes: [leader_elected]
";

/// The hidden folder in which `sim` records the files that it wrote.
pub(super) const STAMPS: &str = ".sim-stamps";

/// The path of the `sim` binary.
pub(super) const SIM: &str = env!("CARGO_BIN_EXE_sim");

/// The `sim` that [`Sandbox::sim`] runs. The environment variable `SIM` can name a release build for the slow tests.
pub(super) fn fastest_sim() -> PathBuf {
    std::env::var_os("SIM").map_or_else(|| SIM.into(), PathBuf::from)
}

/// A temporary working directory for commands, which initially contains two scenarios.
pub(super) struct Sandbox {
    pub(super) folder: tempfile::TempDir,
}

impl Sandbox {
    pub(super) fn new() -> Self {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let sandbox = Self { folder };
        sandbox.write("scenarios/ring.yaml", RING);
        sandbox.write("scenarios/small/agree.yaml", RAFT);
        sandbox
    }

    pub(super) fn at(&self, path: &str) -> PathBuf {
        self.folder.path().join(path)
    }

    pub(super) fn write(&self, path: &str, text: &str) {
        let file = self.at(path);
        fs::create_dir_all(file.parent().expect("a file has a parent folder"))
            .expect("the parent folder can be created");
        fs::write(file, text).expect("the file is accessible");
    }

    pub(super) fn read(&self, path: &str) -> String {
        fs::read_to_string(self.at(path)).unwrap_or_else(|error| panic!("{path}: {error}"))
    }

    pub(super) fn json(&self, path: &str) -> Value {
        serde_json::from_str(&self.read(path)).expect("valid JSON")
    }

    pub(super) fn command(&self, program: &Path, arguments: &[&str]) -> Command {
        let mut command = Command::new(program);
        command.args(arguments).current_dir(self.folder.path()).stdin(Stdio::null());
        for variable in [
            "CARGO",
            "NO_COLOR",
            "CLICOLOR_FORCE",
            "CLICOLOR",
            "GITHUB_WORKSPACE",
            "RUST_BACKTRACE",
        ] {
            command.env_remove(variable);
        }
        command
    }

    /// Runs `sim`.
    pub(super) fn sim(&self, arguments: &[&str]) -> CommandOutput {
        CommandOutput::run(&mut self.command(&fastest_sim(), arguments))
    }

    /// Runs a shell command, in which `$SIM` is the path of `sim`.
    #[cfg(unix)]
    pub(super) fn shell(&self, line: &str) -> CommandOutput {
        CommandOutput::run(self.command(Path::new("sh"), &["-c", line]).env("SIM", SIM))
    }

    /// Runs the `own_protocol` example, which adds the token ring to the catalogue.
    pub(super) fn ring(&self, arguments: &[&str]) -> CommandOutput {
        CommandOutput::run(&mut self.command(&example("own_protocol"), arguments))
    }

    /// Runs the `lock` example.
    pub(super) fn lock(&self, arguments: &[&str]) -> CommandOutput {
        CommandOutput::run(&mut self.command(&example("lock"), arguments))
    }

    /// Runs the `own_model` example, which adds a counter model to `sim check`.
    pub(super) fn counter(&self, arguments: &[&str]) -> CommandOutput {
        CommandOutput::run(&mut self.command(&example("own_model"), arguments))
    }
}

/// Returns the path of an example's binary, and panics if it is out of date. `cargo test` builds the examples, but
/// `cargo test --test cli` does not.
pub(super) fn example(name: &str) -> PathBuf {
    let folder = Path::new(SIM).parent().expect("a file has a parent folder");
    let program = folder.join(format!("examples/{name}{}", std::env::consts::EXE_SUFFIX));
    let written = |path: &Path| fs::metadata(path).and_then(|found| found.modified()).ok();
    let crate_folder = Path::new(env!("CARGO_MANIFEST_DIR"));
    let folders = ["src", "examples"].map(|name| crate_folder.join(name));
    let sources = folders.iter().flat_map(|folder| {
        let files = files(folder).into_iter().map(|(name, _)| name);
        files.filter(|name| is_example_source(name)).map(|name| written(&folder.join(name)))
    });
    let newest = sources.max().flatten();
    let how = "cargo build -p sim-runner --examples, or all of cargo test";
    assert!(written(&program) >= newest, "the example is out of date; run {how}");
    program
}

/// Whether a source file is compiled into the examples, rather than only into `sim` or the tests.
fn is_example_source(source: &Path) -> bool {
    let mut parts = source.iter();
    source != Path::new("main.rs") && !parts.any(|part| part == "tests" || part == "tests.rs")
}

#[test]
fn sources_of_tests_do_not_outdate_the_example() {
    let of_it = |path: &str| is_example_source(Path::new(path));
    assert!(of_it("story.rs") && of_it("story/words.rs") && of_it("own_protocol.rs"));
    assert!(!of_it("story/tests.rs") && !of_it("story/tests/golden.rs") && !of_it("main.rs"));
}

/// The output of a program, and its exit code.
#[derive(Debug)]
pub(super) struct CommandOutput {
    pub(super) code: Option<i32>,
    pub(super) out: String,
    pub(super) err: String,
}

impl CommandOutput {
    pub(super) fn run(command: &mut Command) -> Self {
        Self::of(&command.output().expect("the process starts"))
    }

    pub(super) fn of(output: &Output) -> Self {
        let text = |bytes: &[u8]| String::from_utf8(bytes.to_vec()).expect("the output is UTF-8");
        Self { code: output.status.code(), out: text(&output.stdout), err: text(&output.stderr) }
    }

    pub(super) fn last_line(&self) -> &str {
        self.out.lines().last().unwrap_or_default()
    }

    /// Returns standard output with all whitespace collapsed to single spaces.
    pub(super) fn words(&self) -> String {
        self.out.split_whitespace().collect::<Vec<_>>().join(" ")
    }

    #[track_caller]
    pub(super) fn assert_code(self, code: i32) -> Self {
        assert_eq!(self.code, Some(code), "{self:#?}");
        self
    }

    /// Extracts the replay command from the output. Panics unless there is exactly one such command.
    #[track_caller]
    pub(super) fn replay_line(&self) -> &str {
        let is_command = |line: &&str| line.contains(" replay ") && *line != "to replay it:";
        let mut lines = self.out.lines().map(str::trim).filter(is_command);
        let line = lines.next().unwrap_or_else(|| panic!("no replay line: {self:#?}"));
        assert_eq!(lines.next(), None, "one line for one property");
        line
    }
}

/// Returns the relative path and contents of every file in a folder and its subfolders, except for stamps.
pub(super) fn files(folder: &Path) -> Vec<(PathBuf, String)> {
    fn collect(root: &Path, folder: &Path, found: &mut Vec<(PathBuf, String)>) {
        for entry in fs::read_dir(folder).expect("the folder is accessible") {
            let path = entry.expect("the folder can be listed").path();
            if path.ends_with(STAMPS) {
                continue;
            }
            if path.is_dir() {
                collect(root, &path, found);
            } else {
                let name =
                    path.strip_prefix(root).expect("the file is inside the folder").to_owned();
                found.push((name, fs::read_to_string(&path).expect("the file is UTF-8")));
            }
        }
    }
    let mut found = Vec::new();
    collect(folder, folder, &mut found);
    found.sort();
    found
}

/// Asserts that `text` contains all of `parts`, in this order.
#[track_caller]
pub(super) fn assert_in_order(text: &str, parts: &[&str]) {
    let mut rest = text;
    for part in parts {
        (_, rest) = rest.split_once(part).unwrap_or_else(|| panic!("`{part}` is missing: {text}"));
    }
}
