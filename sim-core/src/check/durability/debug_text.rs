//! Reads `Debug` output, which is the only view of its values that every protocol provides.

use super::value_kind::is_in_name;
use crate::values::hash::content;

const OPENING: [char; 3] = ['{', '(', '['];
const CLOSING: [char; 3] = ['}', ')', ']'];

/// A struct, tuple or enum variant in `{:#?}` output.
pub(super) struct Compound<'a> {
    /// The name of the type or variant.
    pub(super) name: &'a str,
    /// The name and text of each field. Those of a tuple have no names.
    pub(super) fields: Vec<(Option<&'a str>, &'a str)>,
}

impl<'a> Compound<'a> {
    /// Splits a value into its fields. Returns `None` for a collection or a simple value.
    pub(super) fn parse(text: &'a str) -> Option<Self> {
        let (header, rest) = text.split_once('\n')?;
        let (name, is_tuple) = match header.strip_suffix('(') {
            Some(name) => (name, true),
            None => (header.strip_suffix(" {")?, false),
        };
        let (body, last) = rest.rsplit_once('\n')?;
        // A handwritten `Debug` may print data around the brackets, which must not be ignored.
        if !name.chars().all(is_in_name) || last.trim_start().len() != 1 {
            return None;
        }
        let mut fields = Vec::new();
        for item in items(body) {
            match item {
                ".." => {}
                _ if is_tuple => fields.push((None, item)),
                _ => {
                    let (name, value) = item.split_once(": ")?;
                    fields.push((Some(name.chars().all(is_in_name).then_some(name)?), value));
                }
            }
        }
        Some(Self { name, fields })
    }
}

/// Splits the lines between two brackets at the outermost commas.
fn items(body: &str) -> Vec<&str> {
    let indentation = body.len() - body.trim_start().len();
    let (mut items, mut start, mut end) = (Vec::new(), 0, 0);
    for line in body.split_inclusive('\n') {
        end += line.len();
        let is_outermost = line.as_bytes().get(indentation) != Some(&b' ');
        if end == body.len() || is_outermost && line.ends_with(",\n") {
            items.push(body[start..end].trim().trim_end_matches(','));
            start = end;
        }
    }
    items
}

/// Whether two values are equal, apart from the order within maps and sets. Equal hash maps differ in that order.
pub(super) fn is_same(one: &str, other: &str) -> bool {
    one == other || one.len() == other.len() && unordered_hash(one) == unordered_hash(other)
}

fn unordered_hash(text: &str) -> u64 {
    /// The hashes of what has been read since an opening bracket.
    #[derive(Default)]
    struct Level {
        is_unordered: bool,
        finished_items: u64,
        current_item: u64,
    }
    let (mut level, mut outer) = (Level::default(), Vec::<Level>::new());
    for line in text.lines().map(str::trim_start) {
        if let Some(parent) = outer.pop_if(|_| line.starts_with(CLOSING)) {
            let current_item = content(&(parent.current_item, level.finished_items));
            level = Level { current_item, ..parent };
        }
        level.current_item = content(&(level.current_item, line));
        if line.ends_with(OPENING) {
            outer.push(std::mem::take(&mut level));
            level.is_unordered = line == "{" || line.ends_with(": {");
        } else {
            let item = std::mem::take(&mut level.current_item);
            level.finished_items = match level.is_unordered {
                true => level.finished_items.wrapping_add(item),
                false => content(&(level.finished_items, item)),
            };
        }
    }
    // A handwritten `Debug` may leave brackets open.
    let absorb = |hash, open: &Level| content(&(hash, open.finished_items, open.current_item));
    outer.iter().fold(level.finished_items, absorb)
}

/// Joins the lines of `{:#?}` output.
pub(super) fn on_one_line(text: &str) -> String {
    let mut joined = String::new();
    for line in text.lines().map(str::trim_start) {
        if line.starts_with(CLOSING) {
            joined.truncate(joined.trim_end_matches(',').len());
        } else if joined.ends_with(',') {
            joined.push(' ');
        }
        joined.push_str(line);
    }
    joined
}

#[cfg(test)]
mod tests {
    use std::fmt::{self, Debug};

    use super::*;

    #[test]
    fn only_the_order_of_maps_and_sets_is_ignored() {
        struct Map([((u8, u8), [u8; 2]); 2]);
        impl Debug for Map {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.debug_map().entries(self.0).finish()
            }
        }
        let text = |entries| format!("{:#?}", Some(Map(entries)));
        let original = text([((0, 1), [2, 3]), ((4, 5), [6, 7])]);
        assert!(is_same(&original, &text([((4, 5), [6, 7]), ((0, 1), [2, 3])])));
        assert!(!is_same(&original, &text([((0, 1), [6, 7]), ((4, 5), [2, 3])])));
        assert!(!is_same(&original, &text([((0, 1), [3, 2]), ((4, 5), [6, 7])])));
    }

    #[test]
    fn only_structs_and_tuples_have_fields() {
        let node = Compound::parse("Node {\n    a: [\n        1,\n    ],\n    b: 2,\n    ..\n}");
        let fields = node.expect("a struct").fields;
        assert_eq!(fields, [(Some("a"), "[\n        1,\n    ]"), (Some("b"), "2")]);
        for text in ["", "7", "{\n    a: 1,\n}", "Log {\n    a: 1,\n} at 3", "Set {\n    1,\n}"] {
            assert!(Compound::parse(text).is_none(), "{text}");
        }
    }
}
