//! Warnings about settings that have no effect, or over which another takes precedence.
//!
//! A file's warnings are printed once when it is read, rather than each time it is compiled. A command may compile the
//! same scenario repeatedly, and a search compiles thousands of variants of it.

use std::collections::BTreeSet;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use sim_yaml::{Node, Value};

use crate::error::ScenarioDiagnostic;
use crate::read::source::ScenarioSource;
use crate::read::splice::follow;

/// The files that have been read but not yet compiled.
static READ: Mutex<BTreeSet<PathBuf>> = Mutex::new(BTreeSet::new());

/// Records that a file has just been read, so that its warnings are printed the next time it is compiled.
pub(crate) fn mark_as_read(path: &Path) {
    READ.lock().unwrap_or_else(PoisonError::into_inner).insert(path.to_owned());
}

/// Undoes [`mark_as_read`].
pub(crate) fn suppress(path: &Path) {
    READ.lock().unwrap_or_else(PoisonError::into_inner).remove(path);
}

/// Prints a scenario's warnings to standard error, but only on the first call since its file was read.
pub(crate) fn print(source: &ScenarioSource, warnings: Vec<ScenarioDiagnostic>) {
    let is_first_time = READ.lock().unwrap_or_else(PoisonError::into_inner).remove(&source.path);
    if is_first_time && !warnings.is_empty() {
        // Ignore write errors, since there is nowhere else to print the warning.
        let _ = writeln!(io::stderr(), "{}\n", source.errors(warnings));
    }
}

/// Returns a warning for each override that has no effect because it is replaced by a later override, or by a random
/// value from `swarm.config`. The values of a `matrix` count as overrides that are applied after the command-line
/// overrides.
pub(crate) fn of_overrides(overrides: &[String], tree: &Node) -> Vec<String> {
    let key = |given: &str| given.split_once('=').map_or(given, |(path, _)| path).trim().to_owned();
    let covers = |outer: &str, inner: &str| {
        inner.strip_prefix(outer).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
    };
    let drawn = tree.get("swarm").and_then(|swarm| swarm.get("config"));
    let mut warnings = Vec::new();
    for (place, given) in overrides.iter().enumerate() {
        let own = key(given);
        let mut later = overrides[place + 1..].iter();
        if let Some(later) = later.find(|later| *later != given && covers(&key(later), &own)) {
            warnings.push(format!("`{given}` has no effect, because `{later}` replaces it"));
        } else if own
            .strip_prefix("config.")
            .is_some_and(|key| drawn.is_some_and(|drawn| drawn.get(key).is_some()))
        {
            warnings
                .push(format!("`{given}` has no effect, because `swarm.config` draws that value"));
        } else if is_set_by_every_node(tree, &own) {
            warnings.push(format!("`{given}` has no effect, because every node has its own value"));
        }
    }
    warnings
}

/// Whether `path` is a key under `config` that every node replaces. A node's map is merged, so it replaces nothing.
fn is_set_by_every_node(tree: &Node, path: &str) -> bool {
    let keys: Vec<&str> = path.split('.').collect();
    let replaces =
        |node| follow(node, &keys).is_some_and(|own| !matches!(own.value, Value::Map(_)));
    let nodes = tree.get("nodes").map_or(&[][..], Node::items);
    keys[0] == "config" && !nodes.is_empty() && nodes.iter().all(replaces)
}
