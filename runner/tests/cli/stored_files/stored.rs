//! Finds the stored files, and decides what each one is and what can run it.

use std::fs;
use std::path::{Path, PathBuf};

use serde_json::Value;

use super::current_names::current_name;

/// The folder of the latest release in `tests/released`. Its crates run the files of all releases.
pub(super) const LATEST: &str = "406f92bd";

/// Files that these tests do not open, by the ends of their paths.
const LEFT_OUT: [&str; 2] = [
    // Its protocol needs the crate `renet`.
    "libraries/shrunk/renet-leak.yaml",
    // Its protocol only exists in the test that runs it.
    "abd/scenarios/lock.yaml",
];

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Kind {
    Scenario,
    Regression,
    SavedFailure,
    /// A folder with all shards of one sweep.
    Shards,
    Summary,
    /// The progress file of `sim learn`.
    Progress,
}

/// What a file needs in order to run.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Runner {
    /// Only `sim`.
    BuiltIn,
    /// `ptrace`, and the programs beside the file.
    Ptrace,
    /// A server or a library, which may have to be a version with a known bug.
    Server,
    /// The program of this crate of the latest release.
    Crate(&'static str),
    /// The test `highest` of the latest release's crate `payments`.
    Test,
}

/// The starters of the workloads, whose protocols have the names of their crates.
pub(super) const WORKLOAD_STARTERS: [&str; 7] = [
    "register_starter",
    "kv_starter",
    "counter_starter",
    "set_starter",
    "log_starter",
    "transactions_starter",
    "appends_starter",
];

pub(super) struct StoredFile {
    /// The path below `runner/tests`, with forward slashes.
    pub(super) name: String,
    pub(super) path: PathBuf,
    pub(super) kind: Kind,
    pub(super) runner: Runner,
}

pub(super) fn tests_folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests")
}

/// Returns the files in `tests/released`, `tests/failures` and `tests/schema_N`.
pub(super) fn all() -> Vec<StoredFile> {
    let mut files = Vec::new();
    for name in entries(&tests_folder()) {
        if ["released", "failures"].contains(&name.as_str()) || name.starts_with("schema_") {
            collect(&name, &mut files);
        }
    }
    files.retain(|file| !LEFT_OUT.iter().any(|end| file.name.ends_with(end)));
    files
}

fn collect(name: &str, files: &mut Vec<StoredFile>) {
    let path = tests_folder().join(name);
    if path.is_dir() {
        // Running a starter by hand leaves these folders.
        for entry in
            entries(&path).iter().filter(|it| !["target", "results"].contains(&it.as_str()))
        {
            collect(&format!("{name}/{entry}"), files);
        }
    }
    if let Some((kind, runner)) = classify(name, &path) {
        files.push(StoredFile { name: name.into(), path, kind, runner });
    }
}

/// Returns the sorted names in a folder.
pub(super) fn entries(folder: &Path) -> Vec<String> {
    let entries = fs::read_dir(folder).unwrap_or_else(|error| panic!("{folder:?}: {error}"));
    let names = entries.map(|entry| entry.expect("the folder can be listed").file_name());
    let mut names =
        Vec::from_iter(names.map(|name| name.into_string().expect("the name is UTF-8")));
    names.sort();
    names
}

/// Returns `None` for anything that `sim` does not store, such as a program.
fn classify(name: &str, path: &Path) -> Option<(Kind, Runner)> {
    if path.is_dir() {
        let has_shards = entries(path).iter().any(|entry| entry.ends_with(".shard"));
        return has_shards.then_some((Kind::Shards, Runner::BuiltIn));
    }
    match name.rsplit('/').next()? {
        "summary.json" => Some((Kind::Summary, Runner::BuiltIn)),
        ".sim-learn.json" => Some((Kind::Progress, Runner::BuiltIn)),
        "compose.yaml" => None,
        file if file.ends_with(".json") => {
            let saved = read_json(path);
            let protocol = saved["scenario"]["protocol"].as_str().expect("it names its protocol");
            let is_linux = saved["image"].is_object();
            Some((
                Kind::SavedFailure,
                if is_linux { Runner::Ptrace } else { runner(name, protocol) },
            ))
        }
        file if file.ends_with(".yaml") => {
            let text = read(path);
            let protocol = text.lines().find_map(|line| line.strip_prefix("protocol:"));
            let protocol = protocol.and_then(|rest| rest.split_whitespace().next());
            // A regression among the scenarios of a crate belongs to a bug that the crate has fixed.
            let is_regression = text.contains("\n# Shrunk ") && !name.contains("/scenarios/");
            let kind = if is_regression { Kind::Regression } else { Kind::Scenario };
            Some((kind, runner(name, protocol.expect("a scenario names its protocol"))))
        }
        _ => None,
    }
}

fn runner(name: &str, protocol: &str) -> Runner {
    match protocol {
        "linux" if name.contains("/failures/") => Runner::Ptrace,
        "linux" => Runner::Server,
        "highest" => Runner::Test,
        "payments" if name.contains("/async_") => Runner::Crate("async_payments"),
        "payments" => Runner::Crate("payments"),
        "service" => Runner::Crate("shop/simulation"),
        "abd" => Runner::Crate("abd"),
        _ => {
            let starter = WORKLOAD_STARTERS.into_iter().find(|starter| *starter == protocol);
            starter.map_or(Runner::BuiltIn, Runner::Crate)
        }
    }
}

impl StoredFile {
    /// Returns the folder in which a user would run the file, and the file's path from there.
    pub(super) fn folder_and_argument(&self) -> (PathBuf, &str) {
        // The programs of a release are directly in `released/RELEASE/FOLDER`.
        let depth = if self.name.starts_with("released/") { 3 } else { 1 };
        let argument = self.name.splitn(depth + 1, '/').last().expect("the name is not empty");
        (tests_folder().join(&self.name[..self.name.len() - argument.len()]), argument)
    }

    /// The current name of the property that a saved failure or a regression violated.
    pub(super) fn property(&self) -> String {
        if self.kind == Kind::SavedFailure {
            let saved = read_json(&self.path);
            return current_name(saved["property"].as_str().expect("it names its property")).into();
        }
        let text = read(&self.path);
        let stored = text.strip_prefix("# ").and_then(|rest| rest.split_once(" does not hold"));
        current_name(stored.expect("a regression begins with its violation").0).into()
    }
}

pub(super) fn read(path: &Path) -> String {
    fs::read_to_string(path).unwrap_or_else(|error| panic!("{path:?}: {error}"))
}

pub(super) fn read_json(path: &Path) -> Value {
    read(path).parse().unwrap_or_else(|error| panic!("{path:?}: {error}"))
}
