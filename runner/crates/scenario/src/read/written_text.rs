//! Keeps what the text of a document says beyond its tree.
//!
//! A tree has one kind of null, but a document has two. `~` removes a value on purpose, whereas a key without a value is
//! usually an oversight. A null in a tree is a removal unless the document left it empty, so the code that adds one to a
//! tree can give it any position.

use std::collections::BTreeSet;

use sim_yaml::{Node, Value};

/// The text of a YAML document, and the values that it leaves empty.
#[derive(Clone, Debug)]
pub(crate) struct WrittenText<'t> {
    text: &'t str,
    /// The start and end of each null for which nothing is written.
    empty_values: BTreeSet<(usize, usize)>,
}

impl<'t> WrittenText<'t> {
    /// `tree` must be the result of parsing `text`, before anything is added to it.
    pub(crate) fn new(text: &'t str, tree: &Node) -> Self {
        let mut written = Self { text, empty_values: BTreeSet::new() };
        written.find_empty_values(tree);
        written
    }

    fn find_empty_values(&mut self, node: &Node) {
        if node.value == Value::Null && self.text.get(node.span.clone()) == Some("") {
            self.empty_values.insert((node.span.start, node.span.end));
        }
        let values = node.entries().iter().map(|(_, value)| value);
        node.items().iter().chain(values).for_each(|child| self.find_empty_values(child));
    }

    pub(crate) const fn as_str(&self) -> &'t str {
        self.text
    }

    /// Whether `node` is a value that the document leaves empty, as in `key:`.
    pub(crate) fn leaves_empty(&self, node: &Node) -> bool {
        node.value == Value::Null && self.empty_values.contains(&(node.span.start, node.span.end))
    }

    /// Whether `node` removes a value on purpose. It is `~` or `null` in the document, or a null that `sim` has added.
    pub(crate) fn is_removal(&self, node: &Node) -> bool {
        node.value == Value::Null && !self.leaves_empty(node)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::read::splice::follow;
    use crate::read::yaml;

    #[test]
    fn only_a_value_that_is_left_empty_is_not_a_removal() {
        for text in ["m:\n  a:\n  b: ~\n  c: null\n  d: 1\n", "m: { a, b: ~, c: null, d: 1 }"] {
            let tree = yaml::parse(text).expect("YAML");
            let written = WrittenText::new(text, &tree);
            let values = ["a", "b", "c", "d"].map(|key| follow(&tree, &["m", key]).expect("a key"));
            assert_eq!(values.map(|it| written.leaves_empty(it)), [true, false, false, false]);
            assert_eq!(values.map(|it| written.is_removal(it)), [false, true, true, false]);
        }
    }

    #[test]
    fn an_added_null_is_a_removal_at_the_position_of_any_collection() {
        let text = "a:\n  b:\n  c:\n    - d:\ne:\n- f\ng: { h: [i] }\n";
        let tree = yaml::parse(text).expect("YAML");
        let written = WrittenText::new(text, &tree);
        for path in [&[][..], &["a"], &["a", "c"], &["a", "c", "0"], &["e"], &["g"], &["g", "h"]] {
            let collection = follow(&tree, path).expect("a collection").clone();
            assert!(written.is_removal(&Node { value: Value::Null, ..collection }), "{path:?}");
        }
    }
}
