//! Replaces the former names of keys, properties, flaws, coverage points and settings.
//!
//! A name is recognised by its position, so a node, a request or a description that contains the same word is not changed.

use serde_json::Value;
use sim_core::internal::engine::{ProtocolMetadata, ValueStore};
use sim_core::subject::{NameKind, Rename, Renames};

use super::document::{Document, Edit, Part, path_of};
use crate::error::{ScenarioDiagnostic, ScenarioErrors};
use crate::read::bare_config::config_keys;

/// The renamed keys of the scenario language. Those of faults also appear in recordings and in shards.
pub(super) const KEYS: Renames = Renames::new(&[
    Rename::setting("corrupt", "byzantine"),
    Rename::setting("disk_rots", "disk_corruption"),
    Rename::setting("disk_forgets", "disk_wipe"),
    Rename::setting("jump", "clock_jump"),
    Rename::setting("regardless", "allow_overlap"),
    Rename::setting("spared", "no_random_faults"),
    Rename::setting("keep_each", "enable_chance"),
    Rename::setting("traps", "triggered"),
    Rename::setting("aim", "target"),
    Rename::setting("for_ever", "permanent"),
]);

/// Returns the current name for a former one. Any other name is returned unchanged.
fn current(table: Renames, kind: NameKind, name: &str) -> &str {
    let found = table.entries().find(|rename| rename.kind == kind && rename.former == name);
    found.map_or(name, |rename| rename.current)
}

/// Returns the current name of a key of the map at `path`.
fn current_key<'k>(path: &[&str], key: &'k str, protocol: Renames) -> &'k str {
    let (table, kind) = match path {
        ["config"] | ["nodes" | "faults" | "swarm", "config"] => (protocol, NameKind::Setting),
        ["expect", "eventually"] => (protocol, NameKind::Property),
        ["expect", "often" | "measured"] => (protocol, NameKind::Point),
        ["nodes" | "faults" | "swarm"]
        | ["swarm", "faults"]
        | ["swarm", "faults", "crash"]
        | ["regression", "longest"] => (KEYS, NameKind::Setting),
        _ => return key,
    };
    current(table, kind, key)
}

/// Returns what the values at `path` name.
fn kind_at(path: &[&str]) -> Option<NameKind> {
    Some(match path {
        ["config", "flaw"] | ["nodes" | "faults" | "swarm", "config", "flaw"] => NameKind::Flaw,
        ["expect", "always" | "violated"] => NameKind::Property,
        ["expect", "sometimes"]
        | ["measure"]
        | ["run", "until"]
        | ["faults", "when", "reached"]
        | ["swarm", "faults", "traps" | "triggered", "at"] => NameKind::Point,
        _ => return None,
    })
}

pub(super) fn migrate(document: &mut Document, protocol: Renames) {
    document.edit(|part| {
        let (written, current) = match part {
            Part::Key { above, map, words, .. } => {
                let key_at = |index: usize| {
                    current_key(&path_of(above, &words[..index]), words[index], protocol)
                };
                let written = words.join(".");
                // If a key had both names, the former one applied.
                let mut keys = map.entries().iter().filter_map(|(key, _)| key.text());
                if keys.any(|key| key != written && current_key(above, key, protocol) == written) {
                    return Some(Edit::Remove);
                }
                let current = (0..words.len()).map(key_at).collect::<Vec<_>>().join(".");
                if map.get(&current).is_some() {
                    return None;
                }
                (written, current)
            }
            Part::Value { path: ["regression", "unpinned"], text } => {
                (text.to_owned(), assignment(text, protocol))
            }
            Part::Value { path, text } => {
                let name = text.strip_prefix("not ").map_or(text, str::trim_start);
                let negation = &text[..text.len() - name.len()];
                (text.to_owned(), [negation, current(protocol, kind_at(path)?, name)].concat())
            }
        };
        (written != current).then_some(Edit::Replace(current))
    });
}

/// Replaces the former names in a string, in a list of strings, or in the keys of an object.
pub(super) fn in_json(value: Option<&mut Value>, table: Renames, kind: NameKind) {
    match value {
        Some(Value::String(name)) => *name = current(table, kind, name).to_owned(),
        Some(Value::Array(items)) => {
            items.iter_mut().for_each(|item| in_json(Some(item), table, kind))
        }
        Some(Value::Object(entries)) => {
            let renamed =
                |(key, value): (String, Value)| (current(table, kind, &key).to_owned(), value);
            *entries = std::mem::take(entries).into_iter().map(renamed).collect();
        }
        _ => {}
    }
}

/// Migrates a stored override of the form `path=value`.
pub(super) fn assignment(given: &str, protocol: Renames) -> String {
    // A named value of a matrix is the place where a scenario can hold any override.
    const BEFORE: &str = "matrix:\n axis:\n  value:\n   ";
    let migrated = || {
        let (path, value) = given.split_once('=')?;
        let mut document = Document::new(format!("{BEFORE}{path}: {value}"));
        migrate(&mut document, protocol);
        let (path, value) = document.text().strip_prefix(BEFORE)?.split_once(": ")?;
        Some(format!("{path}={value}"))
    };
    migrated().unwrap_or_else(|| given.to_owned())
}

/// Checks that a protocol's code has none of its former names. No scenario could use such a name, because the migration would
/// replace it.
///
/// # Errors
/// Lists the names that are left.
pub fn check_renames(
    metadata: &ProtocolMetadata,
    values: &mut dyn ValueStore,
) -> Result<(), ScenarioErrors> {
    let mut settings = None;
    let is_declared = |&&Rename { kind, former, .. }: &&Rename| match kind {
        NameKind::Property => metadata.properties.iter().any(|it| it.name == former),
        NameKind::Flaw => metadata.flaws.iter().any(|it| it.name == former),
        NameKind::Point => metadata.points.iter().any(|it| it.name == former),
        _ => settings.get_or_insert_with(|| config_keys(values)).contains(&former),
    };
    let left = metadata.renames.entries().filter(is_declared);
    let left: Vec<String> = left.map(|it| format!("`{}` to `{}`", it.former, it.current)).collect();
    if left.is_empty() {
        return Ok(());
    }
    let problem = ScenarioDiagnostic::new(
        "this protocol still declares names that its `RENAMES` lists as former",
    )
    .help(format!("in its code, rename {}", left.join(", ")));
    Err(ScenarioErrors::file(metadata.name, problem))
}
