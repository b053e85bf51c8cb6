//! Saved failures, which contain everything needed to replay a run in this build or a later one. The format is
//! described in `docs/reference/file-formats.md`.

use std::fs;
use std::path::Path;

use anyhow::{Context as _, bail};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use sim_scenario::{ScenarioSource, migrate};
use sim_text::paths::shown;

use crate::catalogue::Catalogue;
use crate::files::file_hashes::FileHashes;
use crate::files::file_parts::{BuildInfo, ScenarioIdentity, StoredViolation};
use crate::recording::Recording;

/// The on-disk format of a saved failure.
#[derive(Serialize, Deserialize)]
pub struct SavedFailureFile {
    /// The version of the file format.
    pub schema: u64,
    /// The build that wrote the file.
    pub build: BuildInfo,
    /// The violated property.
    pub property: String,
    /// Whether the scenario expects this violation.
    pub expected: bool,
    /// The seed, time and message of the violation.
    pub violation: StoredViolation,
    /// The scenario that was run.
    pub scenario: ScenarioIdentity,
    /// The command that replays the run.
    pub replay: String,
    /// The lines of the scenario, with all overrides applied.
    pub text: Vec<String>,
    /// The lines of a standalone scenario that explicitly lists the faults and settings generated for this seed.
    pub plan: Vec<String>,
    /// The hashes of the host files that the run read.
    #[serde(default, skip_serializing_if = "FileHashes::is_empty")]
    pub image: FileHashes,
    /// The decisions and events of the run.
    pub recording: Recording,
}

/// A saved failure that has been read. It promises its violation, and not its exact events.
#[derive(Debug)]
pub struct SavedFailure {
    /// The scenario of the sweep, which shows how the run was drawn.
    pub source: ScenarioSource,
    /// The standalone scenario that a replay runs.
    pub plan: ScenarioSource,
    /// The failing seed.
    pub seed: u64,
    /// The violated property.
    pub property: String,
    /// The message of the violation.
    pub message: String,
    /// The name and version of the build that saved the failure.
    pub build: String,
    /// The decisions and events of the run.
    pub recording: Recording,
    /// The hashes of the host files that the run read.
    pub image: FileHashes,
}

/// Whether the path has the file extension of a saved failure.
pub fn is_saved_failure(path: &Path) -> bool {
    path.extension().is_some_and(|ending| ending.eq_ignore_ascii_case("json"))
}

/// Reads a saved failure of any release.
pub fn read(catalogue: &Catalogue, path: &Path) -> anyhow::Result<SavedFailure> {
    let shown = shown(path);
    let text = fs::read_to_string(path).with_context(|| format!("cannot read {shown}"))?;
    parse(catalogue, path, &text).with_context(|| format!("{shown} is not a saved failure"))
}

fn parse(catalogue: &Catalogue, path: &Path, text: &str) -> anyhow::Result<SavedFailure> {
    let value: Value = serde_json::from_str(text).context("it is not JSON")?;
    if value.get("violation").is_none() && value.get("properties").is_some() {
        bail!(
            "it is the summary of a sweep; saved failures are in the failures/ folder next to it"
        );
    }
    let value = migrate::saved_failure(value, &|protocol| catalogue.renames(protocol));
    let file: SavedFailureFile = serde_json::from_value(value.map_err(anyhow::Error::msg)?)?;
    Ok(SavedFailure {
        source: stored_scenario(path, &file.text),
        plan: stored_scenario(path, &file.plan),
        seed: file.violation.seed()?,
        property: file.property,
        message: file.violation.message,
        build: file.build.to_string(),
        recording: file.recording,
        image: file.image,
    })
}

/// Returns a scenario as the saved failure at `path` stores it, with its program pinned.
pub fn lines_to_store(text: &str, path: &Path) -> Vec<String> {
    let text = sim_scenario::paths::to_store(&sim_scenario::pinned(text), path);
    text.lines().map(String::from).collect()
}

/// Returns the scenario whose `lines` the saved failure at `path` stores.
pub fn stored_scenario(path: &Path, lines: &[String]) -> ScenarioSource {
    ScenarioSource::new(path, format!("{}\n", lines.join("\n"))).restored()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn refused(text: &str) -> String {
        let refused =
            parse(&Catalogue::empty(), Path::new("x.json"), text).expect_err("the file is invalid");
        format!("{refused:#}")
    }

    #[test]
    fn invalid_files_are_rejected_with_a_reason() {
        assert!(refused("protocol: raft").starts_with("it is not JSON"));
        assert_eq!(refused("{}"), "it has no `schema`");
        assert_eq!(refused(r#"{ "schema": "x" }"#), "its `schema` is not a number");
        let newer = "it has schema 99, but this build reads only 1 to 9: use a newer build";
        assert_eq!(refused(r#"{ "schema": 99 }"#), newer);
        let summary = refused(r#"{ "schema": 1, "properties": [] }"#);
        assert!(summary.contains("failures/"), "{summary}");
        for schema in 1..=migrate::FAILURE_SCHEMA {
            let missing = refused(&format!(r#"{{ "schema": {schema} }}"#));
            assert!(missing.contains("missing field"), "{missing}");
        }
    }
}
