//! Saved failures, which contain everything needed to replay a run in this build or a later one. The format is
//! described in `docs/reference/file-formats.md`.
//!
//! Older files are migrated so that they replay as recorded. The versions of the format are:
//! 1. Stores only a seed and a fingerprint, and so works only with the same build.
//! 2. Adds the generated scenario, and every decision and event.
//! 3. Requests that are sent at a fixed rate no longer wait for a busy client.
//! 4. Changes the behaviour of two Maelstrom operations.
//! 5. Retrying clients try every node.
//! 6. In a script, `expect: ok` rejects a reply that reports a failure.
//! 7. `swarm: all` and the simulated kernel have their second versions.
//! 8. `swarm: all` has version 3, and the ending works node by node. A file that has a later version names it.

use std::fs;
use std::path::Path;

use anyhow::{Context as _, bail};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::run::files::file_hashes::FileHashes;
use crate::run::files::file_parts::{BuildInfo, ScenarioIdentity, StoredViolation};
use crate::run::files::recording::Recording;
use sim_scenario::ScenarioSource;
use sim_text::paths::shown;

/// The version of the file format.
pub const SCHEMA: u32 = 8;

/// The on-disk format of a saved failure.
#[derive(Serialize, Deserialize)]
pub struct SavedFailureFile {
    /// The version of the file format.
    pub schema: u32,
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
    /// The hashes of the host files that the run read. The earliest files in format version 4 do not have this field.
    #[serde(default, skip_serializing_if = "FileHashes::is_empty")]
    pub image: FileHashes,
    /// The decisions and events of the run.
    pub recording: Recording,
}

/// A saved failure in version 1 of the file format.
#[derive(Deserialize)]
struct SavedFailureV1 {
    build: BuildInfo,
    violation: StoredViolation,
    text: String,
}

/// A saved failure, loaded and migrated to the current schema.
#[derive(Debug)]
pub struct SavedFailure {
    /// The scenario, with the sweep's overrides applied.
    pub source: ScenarioSource,
    /// The failing seed.
    pub seed: u64,
    /// The violated property.
    pub property: Option<String>,
    /// The message of the violation.
    pub message: String,
    /// The run's fingerprint, in hexadecimal.
    pub fingerprint: String,
    /// The name and version of the build that saved the failure.
    pub build: String,
    /// The standalone scenario and the recording of the run. `None` for files in version 1 of the format.
    pub run: Option<(ScenarioSource, Recording)>,
    /// The hashes of the host files that the run read, if recorded.
    pub image: FileHashes,
    /// Whether the run's ending followed the rules of an earlier release.
    pub has_earlier_ending: bool,
}

/// Whether the path has the file extension of a saved failure.
pub fn is_saved_failure(path: &Path) -> bool {
    path.extension().is_some_and(|ending| ending.eq_ignore_ascii_case("json"))
}

/// Reads a saved failure.
pub fn read(path: &Path) -> anyhow::Result<SavedFailure> {
    let shown = shown(path);
    let text = fs::read_to_string(path).with_context(|| format!("cannot read {shown}"))?;
    parse(path, &text).with_context(|| format!("{shown} is not a saved failure"))
}

fn parse(path: &Path, text: &str) -> anyhow::Result<SavedFailure> {
    let value: Value = serde_json::from_str(text).context("it is not JSON")?;
    let schema = value.get("schema").map(Value::as_u64);
    if value.get("violation").is_none() && value.get("properties").is_some() {
        bail!(
            "it is the summary of a sweep; saved failures are in the failures/ folder next to it"
        );
    }
    match schema {
        Some(Some(1)) => {
            let file: SavedFailureV1 = serde_json::from_value(value)?;
            Ok(SavedFailure {
                source: migrated(ScenarioSource::new(path, file.text), 1),
                seed: file.violation.seed()?,
                property: None,
                message: file.violation.message,
                fingerprint: file.violation.fingerprint,
                build: file.build.to_string(),
                run: None,
                image: FileHashes::default(),
                has_earlier_ending: true,
            })
        }
        Some(Some(schema @ 2..=8)) => {
            let file: SavedFailureFile = serde_json::from_value(value)?;
            let plan = stored_plan(path, &file.plan, schema);
            Ok(SavedFailure {
                source: stored_scenario(path, &file.text, schema),
                seed: file.violation.seed()?,
                property: Some(file.property),
                message: file.violation.message,
                fingerprint: file.violation.fingerprint,
                build: file.build.to_string(),
                run: Some((plan, file.recording)),
                image: file.image,
                has_earlier_ending: schema < 8,
            })
        }
        Some(Some(schema)) => {
            bail!(
                "it has schema {schema}, but this build reads only 1 to {SCHEMA}: use a newer build"
            )
        }
        Some(None) => bail!("its `schema` is not a number"),
        None => bail!("it has no `schema`"),
    }
}

/// Returns a scenario as a saved failure stores it, with its program, its kernel and its swarm pinned.
pub fn lines_to_store(text: &str) -> Vec<String> {
    let pinned = sim_scenario::with_latest_kernel(&sim_scenario::pinned(text));
    let source =
        ScenarioSource::new("", pinned).with_swarm_version(ScenarioSource::LATEST_SWARM_VERSION);
    source.text.lines().map(String::from).collect()
}

/// Returns the scenario that a replay runs, given the `plan` of a saved failure.
pub fn stored_plan(path: &Path, plan: &[String], schema: u64) -> ScenarioSource {
    stored_scenario(path, plan, schema).resuming_in_arrival_order()
}

fn stored_scenario(path: &Path, lines: &[String], schema: u64) -> ScenarioSource {
    migrated(ScenarioSource::new(path, format!("{}\n", lines.join("\n"))), schema)
}

/// Migrates a scenario that was saved in an earlier version of the file format, so that it behaves as it did then. This
/// restores old defaults, and replaces operations whose behaviour has changed with their legacy equivalents.
pub(crate) fn migrated(mut source: ScenarioSource, schema: u64) -> ScenarioSource {
    if schema < 3 {
        source = source.queued().resuming_in_arrival_order();
    }
    if schema < 4 {
        source = source
            .with_default_mix("maelstrom", "echo")
            .with_operation_renamed("maelstrom", "echo", "echo_number")
            .with_operation_renamed("maelstrom", "read", "read_existing");
    }
    if schema < 5 {
        source =
            source.with_explicit_removals().with_unlimited_actions().without_trying_every_node();
    }
    if schema < 6 {
        source = source.accepting_failure_replies();
    }
    if schema < 7 {
        source = source.with_first_swarm_version().with_first_kernel();
    }
    if schema < 8 {
        source = source.with_swarm_version(2).with_kernel(2);
    }
    source.with_swarm_version(3)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn refused(text: &str) -> String {
        let refused = parse(Path::new("x.json"), text).expect_err("the file is invalid");
        format!("{refused:#}")
    }

    #[test]
    fn operations_of_earlier_schemas_keep_their_meaning() {
        let migrated =
            |text: &str, schema| migrated(ScenarioSource::new("x.json", text), schema).text;
        let old = "about: read\nprotocol: maelstrom\nclients: { count: 1, think: 1s, mix: { read: 2, 'echo': 1 } }\n\
                   script: [{ do: &same read 0 }, { do: *same }, { do: \"echo 7\" }, { do: write 0 1 }]\n";
        let new = old
            .replace("read: 2", "read_existing: 2")
            .replace("read 0", "read_existing 0")
            .replace("echo", "echo_number");
        let with_old_retries = |text: &str| format!("{text}try_every_node: false\n");
        assert_eq!(migrated(old, 3), with_old_retries(&new));
        assert_eq!(migrated(old, 4), with_old_retries(old));
        assert_eq!(migrated(old, 5), old);
        let other = old.replace("maelstrom", "raft");
        assert_eq!(migrated(&other, 3), with_old_retries(&other));
        let unmixed = migrated("protocol: maelstrom\nclients: { count: 1, rate: 5/s }\n", 3);
        assert!(unmixed.contains("mix: { echo_number: 1 }"), "{unmixed}");
    }

    #[test]
    fn servers_of_earlier_schemas_keep_their_kernel() {
        let text =
            |schema| migrated(ScenarioSource::new("x.json", "protocol: linux\n"), schema).text;
        assert!(text(6).contains("kernel: 1") && text(7).contains("kernel: 2"));
        assert!(!text(8).contains("kernel"));
    }

    #[test]
    fn ok_of_earlier_schemas_accepts_any_reply() {
        let script = |word| {
            format!(
                "script: [{{ do: ok, expect: &same {word} }}, {{ expect: *same }}, {{ expect: '{word}' }}, {{ expect: not_ok }}]\n"
            )
        };
        let migrated = |schema| migrated(ScenarioSource::new("x.json", script("ok")), schema).text;
        assert_eq!([migrated(5), migrated(6)], [script("answered"), script("ok")]);
    }

    #[test]
    fn swarms_of_earlier_schemas_keep_their_version() {
        let text = |text: &str, schema| migrated(ScenarioSource::new("x.json", text), schema).text;
        for preset in ["swarm: all\n", "swarm:\n  extends: all\n"] {
            assert!(text(preset, 6).contains("version: 1"), "{preset}");
            assert!(text(preset, 7).contains("version: 2"), "{preset}");
            assert!(text(preset, 8).contains("version: 3"), "{preset}");
            let stored = lines_to_store(preset).join("\n") + "\n";
            assert!(stored.contains("version: 4"), "{stored}");
            assert_eq!(text(&stored, SCHEMA.into()), stored);
        }
        assert!(text("swarm: { extends: all, version: 1 }\n", 7).contains("version: 1"));
        assert!(!text("swarm: { enable_chance: 50% }\n", 5).contains("version"));
    }

    #[test]
    fn invalid_files_are_rejected_with_a_reason() {
        assert!(refused("protocol: raft").starts_with("it is not JSON"));
        assert_eq!(refused("{}"), "it has no `schema`");
        assert_eq!(refused(r#"{ "schema": "x" }"#), "its `schema` is not a number");
        let newer = "it has schema 99, but this build reads only 1 to 8: use a newer build";
        assert_eq!(refused(r#"{ "schema": 99 }"#), newer);
        let summary = refused(r#"{ "schema": 1, "properties": [] }"#);
        assert!(summary.contains("failures/"), "{summary}");
        for schema in [1, 2, 3, 4, 5, 6] {
            let missing = refused(&format!(r#"{{ "schema": {schema} }}"#));
            assert!(missing.contains("missing field"), "{missing}");
        }
    }
}
