//! Tests the repository's scenarios and their golden files.
//!
//! To regenerate a module's golden files, run `BLESS=1 cargo test --workspace --test scenarios MODULE`, and then review
//! the diff.
//!
//! All modules are built into a single test binary, so that the simulator only has to be linked once.

mod anomalies;
mod appends;
mod as_scenario;
mod compiled;
mod controls;
mod current_names;
mod diagnosis;
mod empty_keys;
mod explored;
mod extremes;
mod failures;
mod fingerprints;
mod flaws;
mod highlights;
mod index;
mod ledger;
mod loader;
mod mistakes;
mod one_step;
mod recording_cost;
#[path = "../register/mod.rs"]
mod register;
mod remedies;
mod roles;
mod saved_failures;
mod shard;
mod stories;
mod subscriptions;
mod swarm_admin;
mod swarm_all;
mod swarm_defaults;
mod swarm_faults;
mod swarm_limits;
mod table_defaults;
mod transcripts;
mod yaml_styles;

use std::fs;
use std::path::{Path, PathBuf};

/// The root of the repository.
fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..")
}

/// Returns the scenarios in a folder, excluding subfolders.
fn scenarios_in(folder: &Path) -> Vec<PathBuf> {
    let mut files = entries(folder);
    files.retain(|path| path.extension().is_some_and(|it| it == "yaml"));
    files
}

/// Returns the files with the given extension in a folder and its subfolders.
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
    let mut paths: Vec<PathBuf> =
        entries.map(|entry| entry.expect("the folder can be listed").path()).collect();
    paths.sort();
    paths
}

/// Returns the plan of a saved failure of this schema, as it is read.
fn migrated_plan(plan: &str, schema: u64) -> sim_scenario::ScenarioSource {
    let file = serde_json::json!({ "schema": schema, "plan": Vec::from_iter(plan.lines()) });
    let file = sim_scenario::migrate::saved_failure(file, &|_| Default::default())
        .expect("the schema is known");
    let lines: Vec<String> =
        serde_json::from_value(file["plan"].clone()).expect("a plan is a list of lines");
    sim_run::files::saved_failure::stored_scenario("plan.json".as_ref(), &lines)
}
