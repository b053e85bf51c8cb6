//! Edits the text of a scenario in place, so that its comments stay and its errors keep their line numbers.

use std::ops::Range;

use sim_yaml::{Node, Value, in_brackets, scalar};

use crate::read::overrides;
use crate::read::splice::{self, TextReplacement, follow};

/// The text of a scenario, and its tree if the text is valid.
pub(super) struct Document {
    text: String,
    tree: Option<Node>,
}

/// A part of a scenario. Paths consist of keys, without the indices of lists.
pub(super) enum Part<'a> {
    /// The key of an entry of `map`. In a matrix, it is a whole path, such as `config.flaw`.
    Key { above: &'a [&'a str], map: &'a Node, key: &'a Node, words: &'a [&'a str] },
    /// A scalar value.
    Value { path: &'a [&'a str], text: &'a str },
}

/// What happens to a [`Part`].
pub(super) enum Edit {
    Replace(String),
    /// Removes the entry of a key.
    Remove,
}

/// A pass can expose more work, but only by removing an entry or by expanding the aliases.
const MAX_PASSES: usize = 8;

impl Document {
    pub(super) fn new(text: impl Into<String>) -> Self {
        let text = text.into();
        Self { tree: sim_yaml::read(&text).ok(), text }
    }

    pub(super) fn text(&self) -> &str {
        &self.text
    }

    pub(super) fn into_text(self) -> String {
        self.text
    }

    pub(super) fn get(&self, keys: &[&str]) -> Option<&Node> {
        follow(self.tree.as_ref()?, keys)
    }

    pub(super) fn has(&self, keys: &[&str]) -> bool {
        self.get(keys).is_some()
    }

    pub(super) fn protocol(&self) -> Option<&str> {
        self.get(&["protocol"])?.text()
    }

    /// Whether the shrinker wrote this scenario. In the first releases, only its opening comment distinguishes it from a
    /// written one. Longer lines are wrapped, so others can come between these three.
    pub(super) fn is_shrunk(&self) -> bool {
        let mut comment = self.text.lines().take_while(|line| line.starts_with('#'));
        self.has(&["regression"])
            || comment.any(|line| line.starts_with("# Shrunk ") && line.contains(" from seed "))
                && comment.any(|line| line.starts_with("#   from "))
                && comment.next().is_some_and(|line| line.starts_with("#   to   "))
    }

    /// Applies an override of the form `path=value`.
    pub(super) fn set(&mut self, assignment: &str) {
        let expanded = || overrides::apply(&self.expanded()?, assignment).ok();
        if let Some(text) = overrides::apply(&self.text, assignment).ok().or_else(expanded) {
            *self = Self::new(text);
        }
    }

    /// Removes the keys at which releases recorded one of their four kernels or swarms. Any other value is a mistake.
    pub(super) fn remove_version(&mut self, is_version: impl Fn(&[&str]) -> bool) {
        // An axis keeps its cells, which become named values without overrides.
        let axes = self.get(&["matrix"]).map_or_else(Vec::new, |it| it.entries().to_vec());
        for (axis, values) in &axes {
            let axis = axis.text().unwrap_or_default();
            if is_version(&path_of(&[], &Vec::from_iter(axis.split('.'))))
                && !values.items().is_empty()
            {
                let cells = values.items().iter().map(|it| format!("{}: ~", in_brackets(it)));
                let cells = format!("{{ {} }}", cells.collect::<Vec<_>>().join(", "));
                let set = |tree| splice::set(&self.text, tree, &["matrix", axis], &cells).ok();
                if let Some(replacement) = self.tree.as_ref().and_then(set) {
                    *self = Self::new(replacement.applied_to(&self.text));
                }
            }
        }
        self.edit(|part| {
            let Part::Key { above, map, key, words } = part else { return None };
            let value = map.get(key.text()?)?;
            let is_known = value.text().is_none_or(|it| matches!(it, "1" | "2" | "3" | "4"));
            (is_known && is_version(&path_of(above, words))).then_some(Edit::Remove)
        });
    }

    /// Applies `edit` to every part, until it has nothing more to change.
    pub(super) fn edit(&mut self, edit: impl Fn(Part<'_>) -> Option<Edit>) {
        for _ in 0..MAX_PASSES {
            let Some(tree) = &self.tree else { return };
            let mut edits = Vec::new();
            visit(tree, &[], &mut |node, part| {
                edits.extend(edit(part).map(|edit| self.replacement(tree, node, edit)));
            });
            if edits.is_empty() {
                return;
            }
            // An alias usually follows the edit of its anchor, so the expansion is the last resort.
            let in_place: Vec<TextReplacement> = edits.into_iter().flatten().collect();
            let text = match in_place.is_empty() {
                true => self.expanded().unwrap_or_default(),
                false => replaced(&self.text, in_place),
            };
            *self = Self::new(text);
        }
    }

    /// Returns the scenario without aliases, merge keys and block scalars.
    fn expanded(&self) -> Option<String> {
        Some(sim_yaml::document(self.tree.as_ref()?.entries()))
    }

    /// Returns `None` if the node is not written at its own position in a single piece.
    fn replacement(&self, tree: &Node, node: &Node, edit: Edit) -> Option<TextReplacement> {
        let written = self.text.get(node.span.clone())?;
        if node.borrowed || Some(written) != node.text() && !written.starts_with(['\'', '"']) {
            return None;
        }
        Some(match edit {
            Edit::Replace(text) => {
                TextReplacement { at: node.span.clone(), with: in_brackets(&scalar(text)) }
            }
            Edit::Remove => {
                let (path, _) = splice::path_to(&self.text, tree, &node.span);
                let TextReplacement { at, .. } = splice::remove(&self.text, tree, &path)?;
                let map = follow(tree, path.split_last()?.1)?;
                let needs_braces = map.entries().len() == 1 && !splice::is_flow(&self.text, map);
                let with = if needs_braces { "{}".into() } else { self.line_breaks(&at) };
                TextReplacement { at, with }
            }
        })
    }

    /// Returns the line breaks in a range, and the indentation of what follows it.
    fn line_breaks(&self, at: &Range<usize>) -> String {
        let removed = &self.text[at.clone()];
        let last_line = removed.rsplit_once('\n').map(|(_, last)| last);
        let indentation = last_line.filter(|it| it.trim().is_empty()).unwrap_or_default();
        "\n".repeat(removed.matches('\n').count()) + indentation
    }
}

/// Applies the replacements, except one that overlaps another. The next pass finds that again.
fn replaced(text: &str, mut replacements: Vec<TextReplacement>) -> String {
    replacements.sort_by_key(|it| it.at.start);
    let (mut result, mut copied) = (String::with_capacity(text.len()), 0);
    for TextReplacement { at, with } in replacements {
        if at.start >= copied {
            result.extend([&text[copied..at.start], &with]);
            copied = at.end;
        }
    }
    result + &text[copied..]
}

/// Appends to `above` those of the `words` that are not indices.
pub(super) fn path_of<'a>(above: &[&'a str], words: &[&'a str]) -> Vec<&'a str> {
    let keys = words.iter().filter(|word| word.parse::<usize>().is_err());
    above.iter().chain(keys).copied().collect()
}

/// Visits the parts of `node`, which is at `path`. The values of a matrix have the paths that they override.
fn visit(node: &Node, path: &[&str], found: &mut dyn FnMut(&Node, Part<'_>)) {
    match &node.value {
        Value::Null => {}
        Value::Scalar { text, .. } => found(node, Part::Value { path, text }),
        Value::List(items) => items.iter().for_each(|item| visit(item, path, found)),
        Value::Map(entries) => {
            for (key, value) in entries {
                let name = key.text().unwrap_or_default();
                let (above, words) = match (path, &value.value) {
                    // This axis has named values, each of which is a map of overrides.
                    (["matrix"], Value::Map(_)) => (path, vec![name]),
                    (["matrix"] | ["matrix", _, _], _) => (&[][..], name.split('.').collect()),
                    _ => (path, vec![name]),
                };
                found(key, Part::Key { above, map: node, key, words: &words });
                let is_label = above.first() == Some(&"matrix");
                let path = if is_label { [above, &words].concat() } else { path_of(above, &words) };
                visit(value, &path, found);
            }
        }
    }
}
