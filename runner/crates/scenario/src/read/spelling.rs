//! Translates the names in a scenario between their current form and their identifiers (see [`Renames`]).
//!
//! The compiler and the shrinker see only identifiers. A name is recognised by its position in the tree, so a node, a
//! request or a description that contains the same word is never changed.

use std::collections::BTreeMap;
use std::ops::Range;

use sim_core::subject::{NameKind, Rename, Renames};
use sim_yaml::{Node, Value};

use crate::error::ScenarioDiagnostic;
use crate::error::suggestion::cut;
use crate::read::splice::follow;
use crate::read::yaml;

/// The renamed keys of the scenario language.
pub const KEYS: Renames = Renames::new(&[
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

/// Returns the table for the keys of the map at `path`. Paths consist of identifiers, without the indices of lists.
pub(crate) fn keys_at(path: &[&str], protocol: Renames) -> Option<(Renames, NameKind)> {
    Some(match path {
        ["config"] | ["nodes" | "faults" | "swarm", "config"] => (protocol, NameKind::Setting),
        ["expect", "eventually"] => (protocol, NameKind::Property),
        ["expect", "often" | "measured"] => (protocol, NameKind::Point),
        ["regression", "longest"] => (KEYS, NameKind::Setting),
        ["nodes" | "faults" | "swarm"] | ["swarm", "faults"] | ["swarm", "faults", "crash"] => {
            (KEYS, NameKind::Setting)
        }
        _ => return None,
    })
}

/// Returns what the values at `path` name.
fn values_at(path: &[&str]) -> Option<NameKind> {
    Some(match path {
        ["config", "flaw"] | ["nodes" | "faults" | "swarm", "config", "flaw"] => NameKind::Flaw,
        ["expect", "always" | "violated"] => NameKind::Property,
        ["expect", "sometimes"]
        | ["measure"]
        | ["run", "until"]
        | ["faults", "when", "reached"]
        | ["swarm", "faults", "traps", "at"] => NameKind::Point,
        _ => return None,
    })
}

/// Replaces each name with its identifier.
///
/// If a map has a key under both names, the former name wins and a warning is returned. It is not an error, because
/// an override that is applied without knowing the protocol can add the second name.
pub fn to_identifiers(tree: &mut Node, protocol: Renames) -> Vec<ScenarioDiagnostic> {
    let mut translator = Translator::new(protocol, Renames::identifier);
    translator.visit(tree, &[]);
    translator.warnings
}

/// Replaces each identifier with its current name.
pub fn to_current(tree: &mut Node, protocol: Renames) {
    Translator::new(protocol, Renames::current).visit(tree, &[]);
}

/// Returns `text` with current names in place of identifiers, and otherwise unchanged.
pub fn with_current_names(text: &str, protocol: Renames) -> String {
    respelled(text, Translator::new(protocol, Renames::current))
}

/// Returns `text` with identifiers in place of current names, and otherwise unchanged.
pub(crate) fn with_identifiers(text: &str, protocol: Renames) -> String {
    respelled(text, Translator::new(protocol, Renames::identifier))
}

fn respelled(text: &str, mut translator: Translator) -> String {
    if let Ok(mut tree) = yaml::parse(text) {
        translator.visit(&mut tree, &[]);
    }
    let mut text = text.to_owned();
    for ((start, end), name) in translator.edits.into_iter().rev() {
        // An alias follows its anchor.
        if !text[start..].starts_with('*') {
            text.replace_range(start..end, &name);
        }
    }
    text
}

struct Translator {
    protocol: Renames,
    spell: fn(Renames, NameKind, &str) -> &str,
    warnings: Vec<ScenarioDiagnostic>,
    /// The new text of each changed byte range.
    edits: BTreeMap<(usize, usize), String>,
}

impl Translator {
    fn new(protocol: Renames, spell: fn(Renames, NameKind, &str) -> &str) -> Self {
        Self { protocol, spell, warnings: Vec::new(), edits: BTreeMap::new() }
    }

    fn replace(&mut self, text: &mut String, span: &Range<usize>, name: String) {
        if *text != name {
            text.clone_from(&name);
            self.edits.insert((span.start, span.end), name);
        }
    }

    fn visit(&mut self, node: &mut Node, path: &[&str]) {
        match &mut node.value {
            Value::Null => {}
            Value::Scalar { text, .. } => {
                let Some(kind) = values_at(path) else { return };
                let name = text.strip_prefix("not ").map_or(text.as_str(), str::trim_start);
                let negation = &text[..text.len() - name.len()];
                let name = [negation, (self.spell)(self.protocol, kind, name)].concat();
                self.replace(text, &node.span, name);
            }
            Value::List(items) => items.iter_mut().for_each(|item| self.visit(item, path)),
            Value::Map(entries) => {
                let (table, kind) =
                    keys_at(path, self.protocol).unwrap_or((Renames::NONE, NameKind::Setting));
                for rename in table.entries().filter(|rename| rename.kind == kind) {
                    self.remove_duplicate(entries, rename);
                }
                for (key, value) in entries {
                    let Value::Scalar { text, .. } = &mut key.value else { continue };
                    self.visit(value, &[path, &[table.identifier(kind, text)]].concat());
                    let name = (self.spell)(table, kind, text).to_owned();
                    self.replace(text, &key.span, name);
                }
            }
        }
    }

    fn remove_duplicate(&mut self, entries: &mut Vec<(Node, Node)>, rename: &Rename) {
        let Rename { former, current, .. } = *rename;
        let position = |name| entries.iter().position(|(key, _)| key.text() == Some(name));
        if let Some(index) = position(current).filter(|_| position(former).is_some()) {
            let what = format!(
                "warning: `{current}` has no effect, because its former name `{former}` is also set"
            );
            let (key, _) = entries.remove(index);
            self.warnings.push(ScenarioDiagnostic::at(key.span, what).help(cut()));
        }
    }
}

/// Spells the path of an override as `tree` does, so that it replaces a value that is written under its other name.
pub(crate) fn as_written<'k>(keys: &[&'k str], tree: &Node, protocol: Renames) -> Vec<&'k str> {
    let (mut written, mut path) = (Vec::new(), Vec::new());
    for &key in keys {
        let (table, kind) = keys_at(&path, protocol).unwrap_or((Renames::NONE, NameKind::Setting));
        let (parent, identifier) = (follow(tree, &written), table.identifier(kind, key));
        let exists = |name: &&str| parent.is_some_and(|parent| parent.get(name).is_some());
        written
            .push([identifier, table.current(kind, key)].into_iter().find(exists).unwrap_or(key));
        if parent.is_none_or(|parent| parent.items().is_empty()) {
            path.push(identifier);
        }
    }
    written
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tree_of;

    const PROTOCOL: Renames = Renames::new(&[
        Rename::property("no_circle", "no_deadlock"),
        Rename::point("came_back", "restarted"),
        Rename::setting("patience", "timeout"),
    ]);

    #[test]
    fn only_names_are_translated() {
        let scenario = |[property, point, setting, key]: [&str; 4]| {
            tree_of(&format!(
                "about: no_circle\n\
                 groups: {{ corrupt: A, byzantine: B }}\n\
                 clients: {{ timeout: 1s }}\n\
                 nodes: [came_back, {{ name: restarted, config: {{ {setting}: 1s }} }}]\n\
                 swarm: {{ faults: {{ {key}: {{ at: [{point}] }} }} }}\n\
                 expect: {{ always: [all, not {property}], often: {{ {point}: 1 }} }}\n"
            ))
        };
        let former = scenario(["no_circle", "came_back", "patience", "traps"]);
        let mut tree = former.clone();
        to_current(&mut tree, PROTOCOL);
        assert!(tree.says_the_same_as(&scenario([
            "no_deadlock",
            "restarted",
            "timeout",
            "triggered"
        ])));
        assert_eq!(to_identifiers(&mut tree, PROTOCOL), []);
        assert_eq!(tree, former);
    }

    #[test]
    fn respelling_a_text_keeps_its_layout() {
        let text =
            "expect: { always: ['no_circle'], sometimes: &a came_back } # came_back\nmeasure: *a\n";
        let expected =
            "expect: { always: [no_deadlock], sometimes: &a restarted } # came_back\nmeasure: *a\n";
        assert_eq!(with_current_names(text, PROTOCOL), expected);
    }

    #[test]
    fn a_key_under_both_names_is_reported() {
        let mut tree = tree_of("config: { timeout: 1s, patience: 2s }");
        assert_eq!(to_identifiers(&mut tree, PROTOCOL).len(), 1);
        assert!(tree.says_the_same_as(&tree_of("config: { patience: 2s }")));
    }

    #[test]
    fn an_override_follows_the_spelling_of_the_file() {
        let tree = tree_of("nodes: [{ config: { patience: 1s } }]\nfaults: [{ byzantine: A }]");
        let spelt = |path: &str| {
            as_written(&path.split('.').collect::<Vec<_>>(), &tree, PROTOCOL).join(".")
        };
        assert_eq!(spelt("nodes.0.config.timeout"), "nodes.0.config.patience");
        assert_eq!(spelt("faults.0.corrupt"), "faults.0.byzantine");
        assert_eq!(spelt("config.timeout"), "config.timeout");
    }
}
