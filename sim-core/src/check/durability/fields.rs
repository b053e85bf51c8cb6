//! Finds the fields in which two states differ.

use super::value_kind::is_in_name;
use crate::values::debug_tree::DebugTree;
use crate::values::hash::content;

/// The path of the state as a whole.
const ROOT: &str = "self";

/// A field that has different values in two states.
pub(super) struct Difference<'a> {
    /// The names that lead to the field, such as `log.entries`.
    pub(super) path: String,
    pub(super) values: [Field<'a>; 2],
}

/// Compares two states, and returns the innermost fields that differ. A collection is one field.
pub(super) fn differences<'a>(
    one: &'a DebugTree<'a>,
    other: &'a DebugTree<'a>,
) -> Vec<Difference<'a>> {
    let mut found = Vec::new();
    collect(ROOT.into(), [one, other].map(Field::root), &mut found);
    found
}

fn collect<'a>(path: String, values: [Field<'a>; 2], found: &mut Vec<Difference<'a>>) {
    match values.map(Compound::of) {
        [Some(one), Some(other)] if one.has_shape_of(&other) => {
            for (index, (&field, &other)) in one.fields.iter().zip(&other.fields).enumerate() {
                let path = match field.name {
                    _ if field.sources().eq(other.sources()) => continue,
                    Some(name) => join(&path, name),
                    None if one.fields.len() > 1 => join(&path, &index.to_string()),
                    // The outermost variant is usually a role, and a field may be durable in only one role.
                    None if path == ROOT && !one.name.is_empty() => one.name.into(),
                    None => path.clone(),
                };
                collect(path, [field, other], found);
            }
        }
        _ if values[0].is_same_as(values[1]) => {}
        _ => found.push(Difference { path, values }),
    }
}

fn join(path: &str, name: &str) -> String {
    if path == ROOT { name.into() } else { format!("{path}.{name}") }
}

/// Whether the field at `path` is the one at `outer`, or a part of it.
pub(super) fn is_within(path: &str, outer: &str) -> bool {
    outer == ROOT
        || path.strip_prefix(outer).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
}

/// A state, or one of its fields.
#[derive(Clone, Copy)]
pub(super) struct Field<'a> {
    /// The fields of a tuple have no names.
    name: Option<&'a str>,
    /// There are several if a handwritten `Debug` prints lines without brackets around them.
    trees: &'a [DebugTree<'a>],
}

impl<'a> Field<'a> {
    fn root(state: &'a DebugTree<'a>) -> Self {
        Self { name: None, trees: std::slice::from_ref(state) }
    }

    fn sources(self) -> impl Iterator<Item = &'a str> {
        self.trees.iter().map(|tree| tree.source)
    }

    /// Whether two values are equal, apart from the order within maps and sets. Equal hash maps differ in that order.
    fn is_same_as(self, other: Self) -> bool {
        let length = |field: Self| field.sources().map(str::len).sum::<usize>();
        length(self) == length(other) && hash(self.trees, true) == hash(other.trees, true)
    }

    /// Joins the lines of the value. Unlike [`DebugTree::short`], this omits nothing in which two values may differ.
    pub(super) fn on_one_line(self) -> String {
        let mut joined = String::new();
        for line in self.sources().flat_map(str::lines).map(str::trim_start) {
            if line.starts_with(['}', ')', ']']) {
                joined.truncate(joined.trim_end_matches(',').len());
            } else if joined.ends_with(',') {
                joined.push(' ');
            }
            joined.push_str(line);
        }
        let value = self.name.and_then(|name| joined.strip_prefix(name)?.strip_prefix(": "));
        value.unwrap_or(&joined).trim_end_matches(',').into()
    }
}

/// Hashes a sequence of values. The order within any map or set among them is ignored.
fn hash(trees: &[DebugTree<'_>], is_ordered: bool) -> u64 {
    trees.iter().fold(0, |earlier, tree| {
        let is_map_or_set = tree.head == "{" || tree.head.ends_with(": {");
        let own =
            content(&(&tree.name, tree.head, hash(&tree.children, !is_map_or_set), tree.tail));
        if is_ordered { content(&(earlier, own)) } else { own.wrapping_add(earlier) }
    })
}

/// A struct, tuple or enum variant.
struct Compound<'a> {
    /// The name of the type or variant.
    name: &'a str,
    fields: Vec<Field<'a>>,
}

impl<'a> Compound<'a> {
    /// Splits a value into its fields. Returns `None` for a collection or a simple value.
    fn of(value: Field<'a>) -> Option<Self> {
        let [tree] = value.trees else { return None };
        let (name, is_tuple) = match tree.head.strip_suffix('(') {
            Some(name) => (name, true),
            None => (tree.head.strip_suffix(" {")?, false),
        };
        // A handwritten `Debug` may print data around the brackets, which must not be ignored.
        let has_label = value.name.is_none() && !tree.name.is_empty();
        if has_label || !name.chars().all(is_in_name) || tree.tail.len() != 1 {
            return None;
        }
        let mut fields = Vec::new();
        for trees in tree.children.split_inclusive(|child| child.source.ends_with(',')) {
            let name = match &*trees[0].name {
                _ if matches!(trees, [only] if only.source == "..") => continue,
                _ if is_tuple => None,
                name if !name.is_empty() && name.chars().all(is_in_name) => Some(name),
                _ => return None,
            };
            fields.push(Field { name, trees });
        }
        Some(Self { name, fields })
    }

    fn has_shape_of(&self, other: &Self) -> bool {
        let names = self.fields.iter().map(|field| field.name);
        self.name == other.name && names.eq(other.fields.iter().map(|field| field.name))
    }
}

#[cfg(test)]
mod tests {
    use std::fmt::{self, Debug};

    use super::*;

    fn fields(text: &str) -> Option<Vec<String>> {
        let tree = DebugTree::parse(text);
        let describe =
            |it: &Field<'_>| format!("{} = {}", it.name.unwrap_or("_"), it.on_one_line());
        Compound::of(Field::root(&tree)).map(|value| value.fields.iter().map(describe).collect())
    }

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
        let is_same = |entries| {
            differences(&DebugTree::parse(&original), &DebugTree::parse(&text(entries))).is_empty()
        };
        assert!(is_same([((4, 5), [6, 7]), ((0, 1), [2, 3])]));
        assert!(!is_same([((0, 1), [6, 7]), ((4, 5), [2, 3])]));
        assert!(!is_same([((0, 1), [3, 2]), ((4, 5), [6, 7])]));
    }

    #[test]
    fn only_structs_and_tuples_have_fields() {
        let node = fields("Node {\n    a: [\n        1,\n    ],\n    b: 2,\n    ..\n}");
        assert_eq!(node.expect("a struct"), ["a = [1]", "b = 2"]);
        for text in ["", "7", "{\n    a: 1,\n}", "Log {\n    a: 1,\n} at 3", "Set {\n    1,\n}"] {
            assert_eq!(fields(text), None, "{text}");
        }
    }

    #[test]
    fn a_handwritten_value_may_have_several_lines() {
        let node = fields("Node {\n    a: x;\n    y: 1,\n    b: 2,\n}");
        assert_eq!(node.expect("a struct"), ["a = x;y: 1", "b = 2"]);
    }
}
