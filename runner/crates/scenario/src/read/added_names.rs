//! Warns about overrides that add a name to a map that accepts any name, such as `config.env`.
//!
//! If such a name is misspelt, the scenario is still valid and the intended entry keeps its value. This is not an error,
//! because a program may well read a variable that the scenario does not set.

use std::cell::LazyCell;
use std::collections::BTreeSet;
use std::io::{self, Write as _};

use sim_core::internal::engine::ValueStore;
use sim_text::suggest;
use sim_yaml::Node;

use crate::model::tree::configs;
use crate::read::shape::{InferredSchema, config_shape};
use crate::read::yaml;

/// Prints a warning to standard error for each such name that the scenario has `after` its overrides, but not `before`.
pub fn warn_of_added_names(before: &str, after: &str, values: &mut dyn ValueStore) {
    // Syntax errors are reported when the scenario is compiled.
    let (Ok(before), Ok(after)) = (yaml::parse(before), yaml::parse(after)) else { return };
    for warning in warnings(&before, &after, || config_shape(values)) {
        // Ignore write errors, since there is nowhere else to print the warning.
        let _ = writeln!(io::stderr(), "warning: {warning}\n");
    }
}

fn warnings(before: &Node, after: &Node, config: impl FnOnce() -> InferredSchema) -> Vec<String> {
    // Inferring the schema is slow, and most overrides do not need it.
    let config = LazyCell::new(config);
    let known = key_paths(before);
    let mut warnings = Vec::new();
    for path in key_paths(after).difference(&known) {
        let Some((name, map)) = path.split_last() else { continue };
        let accepts_any_name = match map {
            ["groups"] => true,
            // It is known which variables are used, and an override of any other is an error.
            ["config", "vars"] => false,
            ["config", _, ..] => {
                schema_at(&config, &map[1..]).is_some_and(|it| it.any_key.is_some())
            }
            _ => false,
        };
        if accepts_any_name {
            let siblings = known.iter().filter_map(|it| it.strip_prefix(map)?.first().copied());
            let help = match suggest::closest(name, siblings) {
                Some(similar) => format!("did you mean `{similar}`?"),
                None => "check the spelling, or add the name to the scenario".into(),
            };
            let map = map.join(".");
            warnings
                .push(format!("an override adds the new name `{name}` to `{map}`\n  help: {help}"));
        }
    }
    warnings
}

/// Returns the paths of the keys under `groups` and in every `config` section, without the indices of lists. The
/// sections are not distinguished, because a node's config is merged with the cluster's.
fn key_paths(tree: &Node) -> BTreeSet<Vec<&str>> {
    let mut pending: Vec<_> = configs(tree).map(|(_, config)| (vec!["config"], config)).collect();
    pending.extend(tree.get("groups").map(|groups| (vec!["groups"], groups)));
    let mut paths = BTreeSet::new();
    while let Some((path, node)) = pending.pop() {
        pending.extend(node.items().iter().map(|item| (path.clone(), item)));
        for (key, value) in node.entries() {
            pending.push(([&path[..], &[key.text().unwrap_or_default()]].concat(), value));
        }
        paths.insert(path);
    }
    paths
}

fn schema_at<'a>(root: &'a InferredSchema, path: &[&str]) -> Option<&'a InferredSchema> {
    path.iter().try_fold(root, |map, key| {
        let field = map.keys.iter().find(|(name, _)| name == key).map(|(_, field)| field);
        let value = field.or(map.any_key.as_deref())?;
        Some(value.items.as_deref().unwrap_or(value))
    })
}
