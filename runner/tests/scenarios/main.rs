//! The scenarios of the repository, their runs, and the files that belong to them.
//!
//! `BLESS=1 cargo test --workspace --test scenarios MODULE` writes the expected files of a module anew, and the diff is
//! the review. One program for all, because each links the whole tool.

mod as_scenario;
mod controls;
mod diagnosis;
mod explored;
mod failures;
mod fingerprints;
mod flaws;
mod index;
mod loader;
mod mistakes;
#[path = "../register/mod.rs"]
mod register;
mod remedies;
mod roles;
mod stories;
mod swarm_all;
mod transcripts;

use std::fs;
use std::path::{Path, PathBuf};

/// The root of the repository.
fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..")
}

/// Every scenario in a folder, without those below it.
fn scenarios_in(folder: &Path) -> Vec<PathBuf> {
    let mut files = entries(folder);
    files.retain(|path| path.extension().is_some_and(|it| it == "yaml"));
    files
}

/// Every file with this ending in a folder and below it.
fn files_below(folder: &Path, ending: &str) -> Vec<PathBuf> {
    let below = |path: PathBuf| match path.is_dir() {
        true => files_below(&path, ending),
        false if path.extension().is_some_and(|it| it == ending) => vec![path],
        false => Vec::new(),
    };
    entries(folder).into_iter().flat_map(below).collect()
}

fn entries(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).unwrap_or_else(|error| panic!("{folder:?}: {error}"));
    let mut paths: Vec<PathBuf> = entries.map(|entry| entry.expect("an entry").path()).collect();
    paths.sort();
    paths
}
