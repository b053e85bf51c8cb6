//! Edits a scenario's source text by key path, preserving comments, whitespace and quoting.

use std::ops::Range;

use sim_yaml::{Node, Value};

use crate::error::ScenarioDiagnostic;

/// A byte range and its replacement text.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct TextReplacement {
    pub(crate) at: Range<usize>,
    pub(crate) with: String,
}

impl TextReplacement {
    /// Returns a copy of `text` with this replacement applied.
    pub(crate) fn applied_to(&self, text: &str) -> String {
        [&text[..self.at.start], &self.with, &text[self.at.end..]].concat()
    }
}

/// Returns the edit that replaces or adds the value at the key path `keys`.
///
/// # Errors
/// Fails if the path is invalid.
pub(crate) fn set(
    text: &str,
    tree: &Node,
    keys: &[&str],
    value: &str,
) -> Result<TextReplacement, ScenarioDiagnostic> {
    let mut node = tree;
    let mut edge = extent(text, tree);
    for (depth, key) in keys.iter().enumerate() {
        let (above, rest) = (keys[..depth].join("."), &keys[depth..]);
        if node.borrowed {
            let what = format!("`{above}` is an alias for a value defined elsewhere");
            return Err(ScenarioDiagnostic::new(what).help("edit the file instead"));
        }
        match &node.value {
            Value::Map(entries) => match node.entry(key) {
                Some((key, _)) if key.borrowed => {
                    return Err(ScenarioDiagnostic::new(format!(
                        "`{}` comes from a merge key",
                        rest[0]
                    ))
                    .help("edit the file instead"));
                }
                Some((key, found)) => {
                    edge = value_of(text, key, found);
                    node = found;
                }
                None => return Ok(insert(text, node, entries, rest, value)),
            },
            Value::List(items) => match key.parse::<usize>().ok().and_then(|at| items.get(at)) {
                Some(item) => {
                    edge = extent(text, item);
                    node = item;
                }
                None => {
                    let what = format!("`{key}` is not an entry of `{above}`");
                    let help = match items.len() {
                        0 => "the list is empty; override the whole list instead".into(),
                        1 => "the only valid index is 0".into(),
                        many => format!("the valid indices are 0 to {}", many - 1),
                    };
                    return Err(ScenarioDiagnostic::new(what).help(help));
                }
            },
            Value::Null => {
                return Ok(TextReplacement { at: edge, with: format!(" {}", nested(rest, value)) });
            }
            Value::Scalar { text, .. } => {
                let what =
                    format!("cannot set a key inside `{above}`: its value, `{text}`, is not a map");
                return Err(ScenarioDiagnostic::new(what)
                    .help(format!("override the whole value instead: {above}=…")));
            }
        }
    }
    let space = if text[..edge.start].ends_with(':') { " " } else { "" };
    Ok(TextReplacement { at: edge, with: format!("{space}{value}") })
}

/// Returns the edit that removes the list item or map entry at the key path `keys`.
pub(crate) fn remove(text: &str, tree: &Node, keys: &[String]) -> Option<TextReplacement> {
    let (last, above) = keys.split_last()?;
    let parent = follow(tree, above)?;
    let (place, entries): (usize, Vec<Range<usize>>) = match &parent.value {
        Value::Map(entries) => {
            let place = entries.iter().position(|(key, _)| key.text() == Some(last))?;
            let extent =
                |(key, value): &(Node, Node)| key.span.start..value_of(text, key, value).end;
            (place, entries.iter().map(extent).collect())
        }
        Value::List(items) => {
            (last.parse().ok()?, items.iter().map(|item| extent(text, item)).collect())
        }
        Value::Null | Value::Scalar { .. } => return None,
    };
    let entry = entries.get(place)?.clone();
    let before = place.checked_sub(1).map(|before| entries[before].end);
    let at = match (entries.get(place + 1), before) {
        (Some(next), _) => entry.start..next.start,
        (None, Some(before)) => before..entry.end,
        // When removing the only item of a block list, remove its dash too.
        (None, None)
            if matches!(parent.value, Value::List(_))
                && !parent.borrowed
                && !is_flow(text, parent) =>
        {
            text[..entry.start].rfind('-')?..entry.end
        }
        (None, None) => entry,
    };
    Some(TextReplacement { at, with: String::new() })
}

/// Returns the path of the innermost entry that contains `span`, and whether the span is in that entry's key.
pub(crate) fn path_to(text: &str, tree: &Node, span: &Range<usize>) -> (Vec<String>, bool) {
    let mut path = Vec::new();
    let mut node = tree;
    let contains = |outer: &Range<usize>| outer.start <= span.start && span.end <= outer.end;
    while node.span != *span {
        let entries = node.entries().iter().filter(|(key, _)| !key.borrowed);
        let mut found = None;
        for (key, value) in entries {
            let name = key.text().unwrap_or_default();
            // A block map has the position of its first key, but covers none of its characters.
            if contains(&key.span) && key.span.start < span.end && span.start < key.span.end {
                path.push(name.into());
                return (path, true);
            }
            if contains(&value_of(text, key, value)) || value.span == *span {
                found = Some((name.into(), value));
            }
        }
        for (place, item) in node.items().iter().enumerate() {
            if contains(&extent(text, item)) {
                found = Some((place.to_string(), item));
            }
        }
        let Some((name, inner)) = found else { break };
        path.push(name);
        node = inner;
    }
    (path, false)
}

/// Looks up a value by its path of map keys and list indices.
pub(crate) fn follow<'t>(tree: &'t Node, keys: &[impl AsRef<str>]) -> Option<&'t Node> {
    keys.iter().try_fold(tree, |node, key| match &node.value {
        Value::List(items) => items.get(key.as_ref().parse::<usize>().ok()?),
        _ => node.get(key.as_ref()),
    })
}

/// Returns the byte range of a map entry's value, starting just after the colon.
fn value_of(text: &str, key: &Node, value: &Node) -> Range<usize> {
    let from = key.span.end + text[key.span.end..].find(':').map_or(0, |colon| colon + 1);
    from..end(text, value).max(from)
}

/// Returns the byte range in `text` that a value occupies, including its children.
fn extent(text: &str, node: &Node) -> Range<usize> {
    node.span.start..end(text, node)
}

/// Returns the offset in `text` just past the last byte of a value.
fn end(text: &str, node: &Node) -> usize {
    if node.borrowed {
        return node.span.end;
    }
    let (last, close) = match &node.value {
        Value::Null | Value::Scalar { .. } => {
            let written = &text[node.span.clone()];
            return node.span.start + written.trim_end().len();
        }
        Value::List(items) => (items.last().map(|item| end(text, item)), ']'),
        // Skip entries that come from a YAML merge key, since their text is elsewhere in the file. The remaining
        // entries may not be in source order, so use the largest end position.
        Value::Map(entries) => {
            let ends = entries.iter().filter(|(key, _)| !key.borrowed);
            (ends.map(|(key, value)| end(text, value).max(key.span.end)).max(), '}')
        }
    };
    let inside = last.unwrap_or(node.span.end);
    if !is_flow(text, node) {
        return inside;
    }
    let mut rest = text[inside..].char_indices();
    while let Some((offset, c)) = rest.next() {
        if c == '#' {
            rest.by_ref().find(|(_, c)| *c == '\n');
        } else if c == close {
            return inside + offset + c.len_utf8();
        }
    }
    inside
}

/// Returns whether a list or map is written in flow style, which begins with a bracket.
pub(crate) fn is_flow(text: &str, node: &Node) -> bool {
    matches!(text.get(node.span.clone()), Some("[" | "{"))
}

fn insert(
    text: &str,
    map: &Node,
    entries: &[(Node, Node)],
    keys: &[&str],
    value: &str,
) -> TextReplacement {
    let entry = format!("{}: {}", key(keys[0]), nested(&keys[1..], value));
    if is_flow(text, map) {
        let at = map.span.start + 1;
        let comma = if entries.is_empty() { "" } else { "," };
        return TextReplacement { at: at..at, with: format!(" {entry}{comma}") };
    }
    let line_end = |from: usize| text[from..].find('\n').map_or(text.len(), |end| from + end);
    let at = line_end(end(text, map));
    let line_start = text[..map.span.start].rfind('\n').map_or(0, |newline| newline + 1);
    // Align the new entry with the map's first key. In a list item such as `- crash: A`, that key starts after the
    // dash.
    let column = text[line_start..map.span.start].chars().count();
    TextReplacement { at: at..at, with: format!("\n{}{entry}", " ".repeat(column)) }
}

fn nested(keys: &[&str], value: &str) -> String {
    match keys {
        [] => value.into(),
        [first, rest @ ..] => format!("{{ {}: {} }}", key(first), nested(rest, value)),
    }
}

fn key(key: &str) -> String {
    if plain(key) { key.into() } else { quoted(key) }
}

/// Whether a string can be written without quotes in any context.
pub(crate) fn plain(text: &str) -> bool {
    let harmless = |c: char| c.is_ascii_alphanumeric() || "._%+-/".contains(c);
    !text.starts_with('-') && text.chars().all(harmless)
        || text.strip_prefix('-').is_some_and(|rest| {
            rest.starts_with(|c: char| c.is_ascii_digit()) && rest.chars().all(harmless)
        })
}

pub(crate) fn quoted(text: &str) -> String {
    format!("'{}'", text.replace('\'', "''"))
}

/// Calls `edit` with the `config` of the cluster, and with that of each group, node and upgrade.
pub(crate) fn edit_configs(node: &mut Node, edit: &impl Fn(&mut Node)) {
    if let Some(config) = node.get_mut("config") {
        edit(config);
    }
    match &mut node.value {
        Value::Map(entries) => entries.iter_mut().for_each(|(_, value)| edit_configs(value, edit)),
        Value::List(items) => items.iter_mut().for_each(|item| edit_configs(item, edit)),
        Value::Null | Value::Scalar { .. } => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::read::yaml;

    fn without(text: &str, path: &str) -> String {
        let tree = yaml::parse(text).expect("YAML");
        let keys: Vec<String> = path.split('.').map(String::from).collect();
        remove(text, &tree, &keys).expect("an entry").applied_to(text)
    }

    #[test]
    fn an_entry_is_removed_with_its_separator() {
        assert_eq!(without("a: { b: 1, c: [x, y] }\n", "a.b"), "a: { c: [x, y] }\n");
        assert_eq!(without("a: { b: 1, c: [x, y] }\n", "a.c"), "a: { b: 1 }\n");
        assert_eq!(without("a: { b: 1, c: [x, y] }\n", "a.c.0"), "a: { b: 1, c: [y] }\n");
        assert_eq!(without("a:\n  b: 1\n  c: 2\nd: 3\n", "a.c"), "a:\n  b: 1\nd: 3\n");
        assert_eq!(
            without("f:\n  - a: 1\n    b: 2\n  - c: 3\n", "f.0.a"),
            "f:\n  - b: 2\n  - c: 3\n"
        );
        assert_eq!(without("f:\n  - a: 1\n  - c: 3\n", "f.0"), "f:\n  - c: 3\n");
        assert_eq!(without("f:\n  - a: 1\n", "f.0"), "f:\n  \n");
        assert_eq!(without("a: 1\nb: 2\n", "a"), "b: 2\n");
    }

    #[test]
    fn positions_map_to_key_paths() {
        let text = "a: { b: 1, c: [x, 'y z'] }\nf:\n  - g: 1\n    h:\n";
        let tree = yaml::parse(text).expect("YAML");
        let of = |part: &str| {
            let at = text.find(part).expect("the text contains this substring");
            let (path, is_key) = path_to(text, &tree, &(at..at + part.len()));
            format!("{}{}", path.join("."), if is_key { ":" } else { "" })
        };
        assert_eq!(["b", "1", "c", "x", "z"].map(of), ["a.b:", "a.b", "a.c:", "a.c.0", "a.c.1"]);
        assert_eq!(["g", "h"].map(of), ["f.0.g:", "f.0.h:"]);
        let begins = text.find('g').expect("a key");
        assert_eq!(path_to(text, &tree, &(begins..begins)).0, ["f", "0"], "the map itself");
    }
}
