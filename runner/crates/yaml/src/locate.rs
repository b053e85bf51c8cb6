//! Finds the positions of a tree's values in the document that was just written from it.
//!
//! The shrinker loads thousands of scenarios that it has built as trees. Parsing their text would take most of its time.

use std::collections::BTreeSet;

use crate::read::MAX_NODES;
use crate::tree::{Node, Value};
use crate::write::word;

/// Returns what [`read`](crate::read()) would return for `text`, which must be the [`document`](crate::document) of
/// `tree`. Returns `None` if only the parser can tell, as for a folded string or a duplicate key.
pub fn locate(mut tree: Node, text: &str) -> Option<Node> {
    let mut cursor = Cursor { text, offset: 0, nodes: 0 };
    cursor.visit(&mut tree)?;
    (cursor.nodes < MAX_NODES && !text.is_empty()).then_some(tree)
}

struct Cursor<'a> {
    text: &'a str,
    offset: usize,
    /// The number of nodes visited so far.
    nodes: usize,
}

impl Cursor<'_> {
    fn visit(&mut self, node: &mut Node) -> Option<()> {
        self.nodes += 1;
        self.skip_punctuation();
        let start = self.offset;
        let length = match node.value {
            Value::Null | Value::Scalar { .. } => self.scalar(node)?,
            Value::List(_) | Value::Map(_) => self.collection(&mut node.value)?,
        };
        (node.span, node.borrowed) = (start..start + length, false);
        Some(())
    }

    /// Moves past a scalar, and returns its length.
    fn scalar(&mut self, node: &mut Node) -> Option<usize> {
        // Some words only need quotes inside brackets.
        let written = [false, true]
            .into_iter()
            .map(|in_flow| word(node, in_flow))
            .find(|it| self.skip(it))?;
        if let Value::Scalar { text, quoted } = &mut node.value {
            *quoted = written != *text;
        }
        (!written.eq_ignore_ascii_case("null")).then_some(written.len())
    }

    /// Moves past a list or a map, and returns the length of its opening bracket.
    fn collection(&mut self, value: &mut Value) -> Option<usize> {
        let has_bracket = self.skip("[") || self.skip("{");
        if let Value::List(items) = value {
            for item in items {
                self.skip_punctuation();
                self.skip("- ");
                self.visit(item)?;
            }
        } else if let Value::Map(entries) = value {
            let mut keys = BTreeSet::new();
            for (key, value) in entries {
                self.visit(key)?;
                self.visit(value)?;
                keys.insert(key.text()?).then_some(())?;
            }
        }
        Some(usize::from(has_bracket))
    }

    /// Moves past `prefix` if the remaining text starts with it, and returns whether it does.
    fn skip(&mut self, prefix: &str) -> bool {
        let is_next = self.text[self.offset..].starts_with(prefix);
        self.offset += if is_next { prefix.len() } else { 0 };
        is_next
    }

    fn skip_punctuation(&mut self) {
        while let Some(b' ' | b'\n' | b':' | b',' | b']' | b'}') =
            self.text.as_bytes().get(self.offset)
        {
            self.offset += 1;
        }
    }
}

#[cfg(test)]
mod tests {
    use rand_chacha::ChaCha8Rng;
    use rand_chacha::rand_core::{Rng, SeedableRng};

    use super::*;
    use crate::{document, list, map, read, scalar};

    const WORDS: [&str; 16] = [
        "a", "put x 1", "A,B", "-1", "- a", "1ms..2s", "", "it's", "x: y", "[", "true", "007", "~",
        "é\n", "c1#2", "<<",
    ];

    fn random_tree(draw: &mut impl FnMut(usize) -> usize, depth: usize) -> Node {
        let (kind, length, first) =
            (draw(if depth == 0 { 3 } else { 7 }), draw(6), draw(WORDS.len()));
        let children = std::iter::repeat_with(|| random_tree(draw, depth - 1)).take(length);
        match kind {
            0 => Node { value: Value::Null, ..scalar("") },
            1 | 2 => scalar(WORDS[first]),
            3 | 4 => list(children.collect()),
            _ => map(WORDS[first..].iter().copied().zip(children)),
        }
    }

    #[test]
    fn the_positions_are_those_that_the_parser_finds() {
        for seed in 0..200 {
            let mut random = ChaCha8Rng::seed_from_u64(seed);
            let tree = map(["faults", "script"]
                .map(|key| (key, random_tree(&mut |n| random.next_u32() as usize % n, 3))));
            let text = document(tree.entries());
            assert_eq!(
                locate(tree, &text),
                Some(read(&text).expect("the document is valid")),
                "{text}"
            );
        }
    }

    #[test]
    fn unusual_documents_are_left_to_the_parser() {
        let values = [
            scalar("null"),
            scalar(["word"; 40].join(" ")),
            map([("a", scalar("1")), ("a", scalar("2"))]),
            list(vec![scalar("1"); MAX_NODES]),
        ];
        for value in values {
            let tree = map([("key", value)]);
            let text = document(tree.entries());
            assert_eq!(locate(tree, &text), None, "{text}");
        }
    }
}
