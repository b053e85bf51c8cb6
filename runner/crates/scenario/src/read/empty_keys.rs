//! Rejects keys without a value that would remove defaults.
//!
//! YAML reads such a key as null, like the `~` that removes a default on purpose. But it is usually what is left after
//! the entries of a list or map have been commented out.

use std::ops::Range;

use sim_yaml::{Node, Value};

use crate::error::ScenarioDiagnostic;
use crate::error::suggestion::{cut, set};
use crate::model::preset;
use crate::model::requester::Requester;
use crate::read::splice::follow;
use crate::read::written_text::WrittenText;

/// Returns an error for each empty key that would remove defaults. `settings` are those that `swarm: all` adds to `config`.
pub(crate) fn errors(
    text: &WrittenText<'_>,
    tree: &Node,
    requester: Requester,
    settings: &[(&str, &str)],
) -> Vec<ScenarioDiagnostic> {
    let mut errors = Vec::new();
    visit(text, tree, &[], &mut |path, key| {
        let has_defaults = match path {
            ["config"] => !settings.is_empty(),
            ["config", name] => settings.iter().any(|(setting, _)| setting == name),
            _ => true,
        };
        if let Some(removed) = removed_by(tree, path).filter(|_| has_defaults) {
            let name = key.text().unwrap_or_default();
            let removed = match removed {
                Removed::Inherited => "the settings that it inherits".into(),
                Removed::Defaults => format!("defaults of {requester}"),
            };
            let what = format!("`{name}` has no value, which would remove {removed}");
            let help = match explicit_value(path) {
                Some(value) => cut().or(set(name, value)).in_words(format!(
                    "remove the key, or write `{name}: {value}` if you intend that"
                )),
                None => "list the settings that the upgrade changes".into(),
            };
            errors.push(ScenarioDiagnostic::at(key.span.clone(), what).help(help));
        }
    });
    errors.extend(null_expectations(text.as_str(), tree).into_iter().map(|span| {
        ScenarioDiagnostic::at(span, "YAML reads `null` as no value, so any reply would pass")
            .help("write the reply that `sim list PROTOCOL` shows, such as `absent` or `value null`, or remove `expect`")
    }));
    errors
}

/// Returns the position of each `null` that a script line expects. Unlike `~`, it looks like a reply.
pub(crate) fn null_expectations(text: &str, tree: &Node) -> Vec<Range<usize>> {
    let expected =
        tree.get("script").into_iter().flat_map(Node::items).filter_map(|line| line.get("expect"));
    let nulls = expected.filter(|it| it.value == Value::Null).map(|it| it.span.clone());
    nulls.filter(|span| text[span.clone()].eq_ignore_ascii_case("null")).collect()
}

/// Returns an override for each empty key that would remove defaults, which says so explicitly.
pub(crate) fn explicit_removals(text: &WrittenText<'_>, tree: &Node) -> Vec<String> {
    let mut assignments = Vec::new();
    visit(text, tree, &[], &mut |path, _| {
        let value = removed_by(tree, path).and_then(|_| explicit_value(path));
        assignments.extend(value.map(|value| format!("{}={value}", path.join("."))));
    });
    assignments
}

/// What an empty key would remove.
enum Removed {
    /// The settings that a node or an upgrade inherits.
    Inherited,
    /// The defaults of the preset.
    Defaults,
}

/// Returns what an empty key at `path` would remove, if anything.
fn removed_by(tree: &Node, path: &[&str]) -> Option<Removed> {
    match path {
        [list @ ("nodes" | "faults"), _, "config", ..] => {
            // An upgrade also inherits the config of its node.
            let nodes = tree.get("nodes").filter(|_| *list == "faults");
            let parents = nodes.into_iter().flat_map(Node::items).chain([tree]);
            let mut inherited = parents.filter_map(|parent| follow(parent, &path[2..]));
            inherited.any(|it| it.value != Value::Null).then_some(Removed::Inherited)
        }
        // The preset has no defaults for these. Any other key is assumed to have some.
        ["clock" | "explore" | "faults" | "groups" | "matrix" | "measure" | "schedule", ..]
        | ["limits", ..]
        | ["nodes" | "script", _, ..]
        | ["config", _, _, ..]
        | ["network", "links" | "regions" | "scheduler", ..]
        | ["swarm", "actions", ..]
        | ["expect", "may_lose" | "measured" | "often" | "sometimes"] => None,
        ["script"] if tree.get("clients").is_some() => None,
        _ => preset::requested(tree).map(|_| Removed::Defaults),
    }
}

/// Returns the value that has the same effect as an empty key at `path`. An upgrade's config has none.
fn explicit_value(path: &[&str]) -> Option<&'static str> {
    match path {
        ["script"] | ["expect", "always" | "violated"] => Some("[]"),
        ["faults", _, "config"] => None,
        _ => Some("~"),
    }
}

/// Calls `found` with the path and the key of each entry without a value.
fn visit(
    text: &WrittenText<'_>,
    node: &Node,
    path: &[&str],
    found: &mut dyn FnMut(&[&str], &Node),
) {
    for (key, value) in node.entries() {
        let path = [path, &[key.text().unwrap_or_default()]].concat();
        if text.leaves_empty(value) {
            found(&path, key);
        }
        visit(text, value, &path, found);
    }
    for (index, item) in node.items().iter().enumerate() {
        visit(text, item, &[path, &[index.to_string().as_str()]].concat(), found);
    }
}
