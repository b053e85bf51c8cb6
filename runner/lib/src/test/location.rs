//! Finds out which test is running, in order to name its files and the command that repeats it.

use std::cell::Cell;
use std::path::{Path, PathBuf};
use std::{env, fs, thread};

use sim_view::cargo_layout::profile_of_test;
use sim_view::invocation::quoted;

thread_local! {
    /// The number of tests that the `#[test]` function on this thread has started.
    static STARTED: Cell<u32> = const { Cell::new(0) };
}

/// The folders and the command of one test. No two tests share a folder, so they can run in parallel.
pub(super) struct TestLocation {
    /// The name of the `#[test]` function, or else of the protocol.
    pub(super) name: String,
    pub(super) regressions: PathBuf,
    /// The folder for timelines and traces.
    pub(super) outputs: PathBuf,
    /// The shell command that runs only this test.
    pub(super) command: String,
}

impl TestLocation {
    /// `caller` is the test's source file. `protocol` names the folders if the test has no name.
    pub(super) fn of_this_thread(caller: &Path, protocol: &str) -> Self {
        // The standard test harness, which nextest also uses, names each thread after its test.
        let thread = thread::current();
        let name = thread.name().filter(|name| *name != "main");
        let build = TestBuild::of_this_process();
        let mut folder = name.unwrap_or(protocol).replace("::", ".");
        STARTED.set(STARTED.get() + 1);
        if STARTED.get() > 1 {
            folder += &format!("-{}", STARTED.get());
        }
        let folder = Path::new(&build.crate_name).join(folder);
        let target = build.profile.as_deref().and_then(Path::parent);
        let outputs = target.map_or_else(env::temp_dir, PathBuf::from).join("sim-runs");
        Self {
            name: name.unwrap_or(protocol).into(),
            regressions: build.root.join("sim-regressions").join(&folder),
            outputs: outputs.join(build.member.as_deref().unwrap_or_default()).join(folder),
            command: build.command(caller, name),
        }
    }
}

/// What Cargo's environment and the path of the executable reveal about a test.
struct TestBuild {
    /// The package's folder.
    root: PathBuf,
    /// The package's name, if it is not the root of its workspace.
    member: Option<String>,
    crate_name: String,
    /// The folder of the profile, such as `target/debug`.
    profile: Option<PathBuf>,
}

impl TestBuild {
    fn of_this_process() -> Self {
        let program = env::current_exe().unwrap_or_default();
        let stem = program.file_stem().unwrap_or_default().to_string_lossy();
        let root = PathBuf::from(env::var_os("CARGO_MANIFEST_DIR").unwrap_or_else(|| ".".into()));
        let member = env::var_os("CARGO_PKG_NAME").filter(|_| !root.join("Cargo.lock").exists());
        Self {
            root,
            member: member.map(|name| name.to_string_lossy().into_owned()),
            crate_name: stem.rsplit_once('-').map_or(&*stem, |(name, _hash)| name).into(),
            profile: profile_of_test(&program).map(PathBuf::from),
        }
    }

    fn command(&self, caller: &Path, test: Option<&str>) -> String {
        let mut words = vec!["cargo", "test"];
        match self.profile.as_deref().and_then(|folder| folder.file_name()?.to_str()) {
            None | Some("debug") => {}
            Some("release") => words.push("--release"),
            Some(profile) => words.extend(["--profile", profile]),
        }
        words.extend(self.member.iter().flat_map(|package| ["-p", package]));
        let is_below = |folder: &str| caller.iter().any(|part| part == folder);
        let target = self.target_in("tests").filter(|_| !is_below("src"));
        match &target {
            _ if is_below("examples") && self.target_in("examples").is_some() => {
                words.push("--examples")
            }
            Some(target) => words.extend(["--test", target]),
            None => {}
        }
        if let Some(test) = test {
            words.extend(["--", "--exact", test]);
            if env::args_os().any(|word| word == "--ignored" || word == "--include-ignored") {
                words.push("--include-ignored");
            }
        }
        words.into_iter().map(quoted).collect::<Vec<_>>().join(" ")
    }

    /// Returns the name of this crate's file or folder in `folder`, which may have hyphens in place of underscores.
    fn target_in(&self, folder: &str) -> Option<String> {
        let entries = fs::read_dir(self.root.join(folder)).ok()?.flatten();
        let mut names = entries.filter_map(|it| Some(it.path().file_stem()?.to_str()?.to_owned()));
        names.find(|name| name.replace('-', "_") == self.crate_name)
    }
}
