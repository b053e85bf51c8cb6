//! Reads `Debug` output as a tree. That output is the only view of its values that every protocol provides.
//!
//! A handwritten `Debug` may print anything, so parsing never fails: text that has no known structure is a leaf.

mod parser;

use std::borrow::Cow;
use std::cmp::Ordering;

/// A value in `Debug` output, with the fields, items or entries that it contains.
///
/// Two trees are equal if they differ only in their layout.
///
/// ```
/// use sim_core::internal::debug_tree::DebugTree;
///
/// let printed = format!("{:#?}", std::collections::BTreeMap::from([("x", [Some(1), None])]));
/// let entry = &DebugTree::parse(&printed).children[0];
/// assert_eq!((&*entry.name, entry.head, entry.tail), ("\"x\"", "[", "]"));
/// assert_eq!(entry.short(), "[1, none]");
/// ```
#[derive(Debug)]
#[non_exhaustive]
pub struct DebugTree<'a> {
    /// The field name or map key, which is empty if there is none.
    pub name: Cow<'a, str>,
    /// The text of the value. For a compound value, this stops after the opening bracket.
    pub head: &'a str,
    /// The values between the brackets.
    pub children: Vec<Self>,
    /// The closing bracket, and any text that follows it on its line.
    pub tail: &'a str,
    /// The text from which all of this was parsed, including the name.
    pub source: &'a str,
}

impl<'a> DebugTree<'a> {
    /// Parses the output of `{:#?}`, in which a line is the parent of the indented lines below it. Each
    /// [`source`](Self::source) includes its trailing comma. A value on one line is a leaf, even if it has brackets.
    #[must_use]
    pub fn parse(printed: &'a str) -> Self {
        parser::lines(printed)
    }

    /// Splits a line at its first pair of brackets. The line may be the output of `{:?}`, or a sentence that quotes it.
    ///
    /// The children are leaves, which can be split in turn. There is at least one, and each [`source`](Self::source) is
    /// the text between two commas, with its spaces. A comma without a space, as in `A,B`, is part of a value.
    ///
    /// Returns `None` if the line has no brackets outside of quotes, or if the first one is never closed.
    #[must_use]
    pub fn split_line(line: &'a str) -> Option<Self> {
        parser::first_brackets(line)
    }

    /// The text before the opening bracket, which is usually the name of a type or variant.
    #[must_use]
    pub fn before_brackets(&self) -> &'a str {
        self.head.strip_suffix(parser::OPENING).unwrap_or(self.head)
    }

    /// The text after the closing bracket.
    #[must_use]
    pub fn after_brackets(&self) -> &'a str {
        self.tail.strip_prefix(parser::CLOSING).unwrap_or(self.tail)
    }

    /// Returns the content of a wrapper, such as `Some(…)`, a newtype or an enum variant with one field.
    #[must_use]
    pub fn wrapped(&self) -> Option<&Self> {
        self.children.first().filter(|_| self.children.len() == 1 && self.tail == ")")
    }

    /// Whether every child has a name.
    #[must_use]
    pub fn has_named_children(&self) -> bool {
        self.children.iter().all(|child| !child.name.is_empty())
    }

    /// Formats the value on one line and without `Some`, for example as `{n0, n2}`, `Progress { next: 4 }` or `none`.
    #[must_use]
    pub fn short(&self) -> String {
        if self.tail.is_empty() && self.children.is_empty() {
            return if self.head == "None" { "none".into() } else { self.head.into() };
        }
        self.around(self.children.iter().map(Self::short_with_name).collect::<Vec<_>>().join(", "))
    }

    /// Like [`short`](Self::short), but starts with the field name or map key, if there is one.
    #[must_use]
    pub fn short_with_name(&self) -> String {
        match &*self.name {
            "" => self.short(),
            name => format!("{name}: {}", self.short()),
        }
    }

    /// Like [`short`](Self::short), but returns `None` if the result would be longer than `room` characters. The length
    /// is checked first, to avoid formatting a huge value.
    #[must_use]
    pub fn short_within(&self, room: usize) -> Option<String> {
        fn is_within(value: &DebugTree<'_>, room: &mut usize) -> bool {
            // Do not count `Some(`, because the short form omits it.
            let own = if value.head == "Some(" { 0 } else { value.head.chars().count() };
            match room.checked_sub(own) {
                Some(rest) => *room = rest,
                None => return false,
            }
            value.children.iter().all(|child| is_within(child, room))
        }
        let is_within = is_within(self, &mut room.clone());
        is_within.then(|| self.short()).filter(|short| short.chars().count() <= room)
    }

    /// Encloses a text in this value's brackets, as [`short`](Self::short) does with the children.
    #[must_use]
    pub fn around(&self, inside: String) -> String {
        match self.head {
            "Some(" => inside,
            head if head.ends_with(" {") => format!("{head} {inside} {}", self.tail),
            head => format!("{head}{inside}{}", self.tail),
        }
    }

    /// Everything but the source, whose indentation depends on where the value is.
    #[inline]
    fn content(&self) -> (&str, &str, &[Self], &str) {
        (&self.name, self.head, &self.children, self.tail)
    }
}

impl PartialEq for DebugTree<'_> {
    fn eq(&self, other: &Self) -> bool {
        self.content() == other.content()
    }
}

impl Eq for DebugTree<'_> {}

impl PartialOrd for DebugTree<'_> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for DebugTree<'_> {
    fn cmp(&self, other: &Self) -> Ordering {
        self.content().cmp(&other.content())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sources<'a>(tree: &DebugTree<'a>) -> Vec<&'a str> {
        tree.children.iter().map(|child| child.source).collect()
    }

    #[test]
    fn each_value_keeps_its_source() {
        let printed = "Node {\n    a: [\n        1,\n    ],\n    b: 2,\n}";
        let node = DebugTree::parse(printed);
        assert_eq!(node.source, printed);
        assert_eq!(sources(&node), ["a: [\n        1,\n    ],", "b: 2,"]);
    }

    #[test]
    fn indentation_does_not_affect_equality() {
        let outer = DebugTree::parse("(\n    [\n        1,\n    ],\n)");
        assert_eq!(outer.wrapped(), Some(&DebugTree::parse("[\n    1,\n]")));
    }

    #[test]
    fn a_line_is_split_at_its_first_brackets_outside_of_quotes() {
        let line = r#""(" A { b: [1, 2], c: "\", }", d,e } (lost)"#;
        let tree = DebugTree::split_line(line).expect("the line has brackets");
        assert_eq!((tree.before_brackets(), tree.after_brackets()), (r#""(" A "#, " (lost)"));
        assert_eq!(sources(&tree), [" b: [1, 2]", r#" c: "\", }""#, " d,e "]);
        assert_eq!((&*tree.children[0].name, tree.children[0].head), ("b", "[1, 2]"));
        for line in ["", "7", ")(", "A([1]"] {
            assert_eq!(DebugTree::split_line(line), None, "{line}");
        }
    }
}
