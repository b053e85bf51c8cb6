//! Turns what any release stored into the form that this one writes. Old text goes in, and current text comes out.
//!
//! This is the only code that knows a former name, a revision of the kernel, a version of `swarm: all` or an earlier schema.
//! It preserves what a file *means*. The result runs on today's simulator, so its events may differ from the original ones.
//! No file is rewritten. `docs/reference/file-formats.md` lists the changes.

mod defaults;
mod document;
mod names;
mod programs;
mod recording;
mod saved_failure;
mod shard;
#[cfg(test)]
mod tests;

use sim_core::subject::Renames;

use self::document::Document;
pub use self::names::check_renames;
pub use self::saved_failure::{FAILURE_SCHEMA, saved_failure};
pub use self::shard::{SHARD_SCHEMA, shard_has_checksum, shard_header};
use crate::error::{ScenarioDiagnostic, ScenarioErrors};

/// Returns the former names of the protocol with the given name.
pub type RenamesOf<'a> = &'a dyn Fn(&str) -> Renames;

/// Migrates a scenario or a regression. A text that is not valid YAML is returned unchanged, for the compiler to report.
#[must_use]
pub fn scenario(text: &str, renames_of: RenamesOf<'_>) -> String {
    let mut document = Document::new(text);
    // Today's shrinker writes `retry` wherever the defaults differ.
    if document.is_shrunk() {
        defaults::keep_constant_retry(&mut document);
        defaults::round_drifts(&mut document);
    }
    finish(document, None, renames_of)
}

/// Refuses an override that a user has typed in a form that is only migrated in stored files.
///
/// # Errors
/// Gives the current form.
pub fn check_override(given: &str, protocol: &str, renames: Renames) -> Result<(), ScenarioErrors> {
    let current = names::assignment(given, renames);
    let problem = match given.split('=').next().map(str::trim) {
        Some("swarm.version") => {
            ScenarioDiagnostic::new("`swarm: all` has no versions").help("remove this override")
        }
        Some("config.kernel") if programs::PROTOCOLS.contains(&protocol) => {
            ScenarioDiagnostic::new("the simulated kernel has no revisions")
                .help("remove this override")
        }
        _ if current != given => ScenarioDiagnostic::new("this override uses a former name")
            .help(format!("write {current}")),
        _ => return Ok(()),
    };
    Err(ScenarioErrors::file(&format!("--set {given}"), problem))
}

/// Applies the migrations that every scenario needs. `kernel` is the revision that it ran on unless it names another.
fn finish(mut document: Document, kernel: Option<u32>, renames_of: RenamesOf<'_>) -> String {
    programs::migrate(&mut document, kernel);
    document.remove_version(|path| path == ["swarm", "version"]);
    let renames = document.protocol().map_or(Renames::NONE, renames_of);
    names::migrate(&mut document, renames);
    document.into_text()
}

/// Returns the schema of a JSON file, unless it is newer than `current`.
fn schema_of(file: &serde_json::Value, current: u64) -> Result<u64, String> {
    let schema = file.get("schema").ok_or("it has no `schema`")?;
    match schema.as_u64().ok_or("its `schema` is not a number")? {
        schema if (1..=current).contains(&schema) => Ok(schema),
        schema => Err(format!(
            "it has schema {schema}, but this build reads only 1 to {current}: use a newer build"
        )),
    }
}
