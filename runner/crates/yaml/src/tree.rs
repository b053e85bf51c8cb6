//! Represents a YAML document as a tree in which each value records its position in the source text.

use std::ops::Range;

/// A YAML value and its position in the source.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Node {
    /// The scalar, list or map that this node holds.
    pub value: Value,
    /// The byte range of a scalar, or of the opening bracket of a flow collection. For a block collection, this is an
    /// empty range at its start.
    pub span: Range<usize>,
    /// Whether the value was included through an alias or a merge key.
    pub borrowed: bool,
}

/// A YAML value.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Value {
    /// An empty value, or `~`.
    Null,
    /// A string, number or boolean.
    Scalar {
        /// The source text, with escape sequences resolved if it is quoted.
        text: String,
        /// Whether the scalar is quoted, which makes it a string even if it looks like a number.
        quoted: bool,
    },
    /// A sequence of values.
    List(Vec<Node>),
    /// A mapping, with its keys and values in source order.
    Map(Vec<(Node, Node)>),
}

impl Node {
    /// Returns the value for `key`, or `None` if the key is absent or this is not a map.
    pub fn get(&self, key: &str) -> Option<&Self> {
        self.entry(key).map(|(_, value)| value)
    }

    /// Returns a mutable reference to the value for `key`.
    pub fn get_mut(&mut self, key: &str) -> Option<&mut Self> {
        let Value::Map(entries) = &mut self.value else { return None };
        entries.iter_mut().find(|(known, _)| known.text() == Some(key)).map(|(_, value)| value)
    }

    /// Sets the value for `key` in this map, or removes the key if `value` is `None`.
    pub fn set(&mut self, key: &str, value: Option<Self>) {
        let Value::Map(entries) = &mut self.value else { return };
        let place = entries.iter().position(|(known, _)| known.text() == Some(key));
        match (place, value) {
            (Some(place), Some(value)) => entries[place].1 = value,
            (Some(place), None) => drop(entries.remove(place)),
            (None, Some(value)) => entries.push((crate::write::scalar(key), value)),
            (None, None) => {}
        }
    }

    /// Returns the items of this list, or an empty slice if this node is not a list.
    pub fn items(&self) -> &[Self] {
        match &self.value {
            Value::List(items) => items,
            Value::Null | Value::Scalar { .. } | Value::Map(_) => &[],
        }
    }

    /// Returns the key-value pairs of this map, or an empty slice if this node is not a map.
    pub fn entries(&self) -> &[(Self, Self)] {
        match &self.value {
            Value::Map(entries) => entries,
            Value::Null | Value::Scalar { .. } | Value::List(_) => &[],
        }
    }

    /// Like [`get`](Self::get), but also returns the key's node.
    pub fn entry(&self, key: &str) -> Option<(&Self, &Self)> {
        let (key, value) = self.entries().iter().find(|(known, _)| known.text() == Some(key))?;
        Some((key, value))
    }

    /// Returns the text of this scalar, or `None` if this node is not a scalar.
    pub fn text(&self) -> Option<&str> {
        match &self.value {
            Value::Scalar { text, .. } => Some(text),
            Value::Null | Value::List(_) | Value::Map(_) => None,
        }
    }

    /// Returns the [`boolean`] that this scalar stands for.
    pub fn boolean(&self) -> Option<bool> {
        self.text().and_then(boolean)
    }

    /// Whether two nodes have the same value, regardless of position and quotes.
    pub fn says_the_same_as(&self, other: &Self) -> bool {
        match (&self.value, &other.value) {
            (Value::Null, Value::Null) => true,
            (Value::Scalar { text: a, .. }, Value::Scalar { text: b, .. }) => a == b,
            (Value::List(a), Value::List(b)) => {
                a.len() == b.len() && a.iter().zip(b).all(|(a, b)| a.says_the_same_as(b))
            }
            (Value::Map(a), Value::Map(b)) => {
                a.len() == b.len()
                    && a.iter().zip(b).all(|((a_key, a), (b_key, b))| {
                        a_key.says_the_same_as(b_key) && a.says_the_same_as(b)
                    })
            }
            _ => false,
        }
    }
}

/// Returns the boolean that a word such as `true`, `False` or `off` stands for.
#[must_use]
pub fn boolean(word: &str) -> Option<bool> {
    let is_one_of = |words: [&str; 3]| words.iter().any(|it| word.eq_ignore_ascii_case(it));
    let is_true = is_one_of(["true", "yes", "on"]);
    (is_true || is_one_of(["false", "no", "off"])).then_some(is_true)
}

/// Recursively sets the source position of a generated value to `span`, so that errors in it point at its cause.
pub fn with_span(node: Node, span: &Range<usize>) -> Node {
    let value = match node.value {
        Value::List(items) => {
            Value::List(items.into_iter().map(|item| with_span(item, span)).collect())
        }
        Value::Map(entries) => {
            let entry = |(key, value)| (with_span(key, span), with_span(value, span));
            Value::Map(entries.into_iter().map(entry).collect())
        }
        value => value,
    };
    Node { value, span: span.clone(), ..node }
}
