//! A YAML document as a tree of values with their positions.

use std::ops::Range;

/// A value and its position.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Node {
    /// The value.
    pub value: Value,
    /// The bytes of a scalar, or the opening bracket of a list or map; empty where a block begins.
    pub span: Range<usize>,
    /// Whether it comes from elsewhere, through an alias or a merge key.
    pub borrowed: bool,
}

/// The kinds of values.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Value {
    /// An empty value, or `~`.
    Null,
    /// A text, a number, true or false.
    Scalar {
        /// As written; with escapes resolved, if quoted.
        text: String,
        /// Whether quotes make it a text, even if it looks like a number.
        quoted: bool,
    },
    /// A list.
    List(Vec<Node>),
    /// Keys and values, in order.
    Map(Vec<(Node, Node)>),
}

impl Node {
    /// The value under a key, if this is a map that has it.
    pub fn get(&self, key: &str) -> Option<&Self> {
        self.entry(key).map(|(_, value)| value)
    }

    /// The value under a key, mutable.
    pub fn get_mut(&mut self, key: &str) -> Option<&mut Self> {
        let Value::Map(entries) = &mut self.value else { return None };
        entries.iter_mut().find(|(known, _)| known.text() == Some(key)).map(|(_, value)| value)
    }

    /// Sets, replaces or removes the value under a key of this map.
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

    /// The entries of a list; empty for any other value.
    pub fn items(&self) -> &[Self] {
        match &self.value {
            Value::List(items) => items,
            Value::Null | Value::Scalar { .. } | Value::Map(_) => &[],
        }
    }

    /// The keys and values of a map; empty for any other value.
    pub fn entries(&self) -> &[(Self, Self)] {
        match &self.value {
            Value::Map(entries) => entries,
            Value::Null | Value::Scalar { .. } | Value::List(_) => &[],
        }
    }

    /// The key and the value under it, if this is a map that has it.
    pub fn entry(&self, key: &str) -> Option<(&Self, &Self)> {
        let (key, value) = self.entries().iter().find(|(known, _)| known.text() == Some(key))?;
        Some((key, value))
    }

    /// The text of a scalar.
    pub fn text(&self) -> Option<&str> {
        match &self.value {
            Value::Scalar { text, .. } => Some(text),
            Value::Null | Value::List(_) | Value::Map(_) => None,
        }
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
