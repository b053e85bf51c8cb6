//! Serialises a tree as YAML, in flow style if a value fits on one line and in block style otherwise.

use crate::tree::{Node, Value};

/// Creates an unquoted scalar.
pub fn scalar(text: impl Into<String>) -> Node {
    node(Value::Scalar { text: text.into(), quoted: false })
}

/// Creates a list from its items.
pub fn list(items: Vec<Node>) -> Node {
    node(Value::List(items))
}

/// Creates a map from key-value pairs. The keys are unquoted.
pub fn map<'a>(entries: impl IntoIterator<Item = (&'a str, Node)>) -> Node {
    node(Value::Map(entries.into_iter().map(|(key, value)| (scalar(key), value)).collect()))
}

fn node(value: Value) -> Node {
    Node { value, span: 0..0, borrowed: false }
}

/// Serialises a document with the given top-level entries.
pub fn document(entries: &[(Node, Node)]) -> String {
    let mut out = String::new();
    for (key, value) in entries {
        entry(&mut out, key, value, 0);
    }
    out
}

const WIDTH: usize = 100;

/// Writes `key: value` on one line if it fits, and otherwise as a block. `column` is the indentation of the key.
fn entry(out: &mut String, key: &Node, value: &Node, column: usize) {
    let key = word(key, false);
    out.push_str(&key);
    out.push(':');
    if let Value::Scalar { text, .. } = &value.value
        && column == 0
        && column + key.len() + text.len() > WIDTH
        && text.trim() == text
        && !text.contains(['\n', '\r', '\t'])
        && !text.contains("  ")
    {
        return folded(out, text);
    }
    let flow = on_one_line(value);
    let fits = column + key.len() + flow.len() + 2 <= WIDTH && !is_list_of_maps(value);
    if is_scalar(value) || fits {
        out.push_str(&format!(" {flow}\n"));
        return;
    }
    out.push('\n');
    let (is_script, column) = (key == SCRIPT && column == 0, column + 2);
    block(out, value.entries(), column, &" ".repeat(column));
    let dash = format!("{}- ", " ".repeat(column));
    for item in value.items() {
        match item.entries() {
            _ if is_script => out.push_str(&format!("{dash}{}\n", in_brackets(item))),
            [] => out.push_str(&format!("{dash}{}\n", on_one_line(item))),
            entries => block(out, entries, column + 2, &dash),
        }
    }
}

/// Each list item under this key is written on a single line, regardless of its length.
const SCRIPT: &str = "script";

/// Whether a value is a list of maps, such as a list of faults. Such lists are always written in block style.
fn is_list_of_maps(node: &Node) -> bool {
    node.items().iter().any(|item| matches!(item.value, Value::Map(_)))
}

/// Writes the entries of a map, indented to `column`. The first line starts with the prefix `first` instead of the
/// usual indentation.
fn block(out: &mut String, entries: &[(Node, Node)], column: usize, first: &str) {
    let indent = " ".repeat(column);
    for (place, (key, value)) in entries.iter().enumerate() {
        out.push_str(if place == 0 { first } else { &indent });
        entry(out, key, value, column);
    }
}

/// Formats a value on one line, for use outside a flow collection.
fn on_one_line(node: &Node) -> String {
    if is_scalar(node) { word(node, false) } else { in_brackets(node) }
}

/// Writes a long string as a folded block scalar, wrapping at spaces.
fn folded(out: &mut String, text: &str) {
    out.push_str(" >-\n");
    let mut line = String::from(" ");
    for part in text.split(' ') {
        if line.len() > 1 && line.len() + 1 + part.len() > WIDTH {
            out.push_str(&line);
            out.push('\n');
            line = String::from(" ");
        }
        line.push(' ');
        line.push_str(part);
    }
    out.push_str(&line);
    out.push('\n');
}

/// Formats a value on one line, in flow style.
pub fn in_brackets(node: &Node) -> String {
    match &node.value {
        Value::Null | Value::Scalar { .. } => word(node, true),
        Value::List(items) => {
            let items: Vec<String> = items.iter().map(in_brackets).collect();
            format!("[{}]", items.join(", "))
        }
        Value::Map(entries) if entries.is_empty() => "{}".into(),
        Value::Map(entries) => {
            let entry = |(key, value): &(Node, Node)| {
                format!("{}: {}", word(key, true), in_brackets(value))
            };
            let entries: Vec<String> = entries.iter().map(entry).collect();
            format!("{{ {} }}", entries.join(", "))
        }
    }
}

const fn is_scalar(node: &Node) -> bool {
    matches!(node.value, Value::Null | Value::Scalar { .. })
}

/// Formats a scalar, adding quotes if needed. `in_brackets` says whether the scalar is inside a flow collection, where
/// the quoting rules differ.
pub(crate) fn word(node: &Node, in_brackets: bool) -> String {
    match &node.value {
        Value::Scalar { text, quoted } => {
            let plain = !quoted && is_plain(text, in_brackets);
            if plain { text.clone() } else { in_quotes(text) }
        }
        _ => "~".into(),
    }
}

fn is_plain(text: &str, in_brackets: bool) -> bool {
    // Most values are single words, and the checks below are slow in a debug build.
    if !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_') {
        return true;
    }
    let begins = |c: char| c.is_alphanumeric() || "_.+-/(".contains(c);
    let ends_badly = text.ends_with(':') || text.ends_with(' ');
    let is_dash = text == "-" || text.starts_with("- ") || text.starts_with("---");
    text.starts_with(begins)
        && !is_dash
        && !ends_badly
        && !text.contains(": ")
        && !text.contains(" #")
        && !text.contains(|c: char| c.is_control())
        && !(in_brackets && text.contains(|c: char| ",[]{}".contains(c)))
}

fn in_quotes(text: &str) -> String {
    if !text.contains(|c: char| c.is_control()) {
        return format!("'{}'", text.replace('\'', "''"));
    }
    let escaped = text.chars().map(|c| match c {
        '"' => "\\\"".into(),
        '\\' => "\\\\".into(),
        '\n' => "\\n".into(),
        '\t' => "\\t".into(),
        '\r' => "\\r".into(),
        c if c.is_control() => format!("\\x{:02x}", u32::from(c) & 0xff),
        c => String::from(c),
    });
    format!("\"{}\"", escaped.collect::<String>())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::read::read;

    fn round_trip(text: &str) -> String {
        let tree = read(text).expect("valid YAML");
        let Value::Map(entries) = &tree.value else { panic!("{tree:?}") };
        let written = document(entries);
        let read = read(&written).unwrap_or_else(|error| panic!("{error:?}\n{written}"));
        assert!(tree.says_the_same_as(&read), "{written}");
        written
    }

    #[test]
    fn documents_round_trip() {
        assert_eq!(
            round_trip("a: 1\nb: [x, y]\nc: { d: 5ms }\n"),
            "a: 1\nb: [x, y]\nc: { d: 5ms }\n"
        );
        assert_eq!(round_trip("a: 'yes: no'\n"), "a: 'yes: no'\n");
        assert_eq!(round_trip("a: \"it's\\ntwo\"\n"), "a: \"it's\\ntwo\"\n");
        let faults = "f:\n  - p: A,B | C\n    at: 2s\n  - heal: all\n    at: 3s\n";
        assert_eq!(round_trip(faults), faults);
        assert_eq!(round_trip("a: ~\nb: ''\nc: []\nd: {}\n"), "a: ~\nb: ''\nc: []\nd: {}\n");
        let aliased = "a: &x { c: 1 }\nb: *x\n";
        assert_eq!(round_trip(aliased), "a: { c: 1 }\nb: { c: 1 }\n");
        round_trip("a: {b: 'A,B | C', c: -500ms, d: '- x', e: '#', f: '7'}\n");
        round_trip("a: |\n  one\n  two\nb: >\n  folded\n  text\n");
    }

    #[test]
    fn long_values_are_wrapped() {
        let about = format!("about: {}\n", ["word"; 40].join(" "));
        let written = round_trip(&about);
        assert!(written.lines().all(|line| line.len() <= WIDTH), "{written}");
        let names: Vec<String> = (0..60).map(|number| format!("n{number}")).collect();
        let written = round_trip(&format!("nodes: [{}]\n", names.join(", ")));
        assert_eq!(written.lines().count(), 61);
    }
}
