//! The compact tables in which a timeline stores its strings and its lists.

use std::borrow::Cow;
#[expect(clippy::disallowed_types, reason = "the strings are listed by their index")]
use std::collections::HashMap;

use serde::{Serialize, Serializer};

/// Interns strings and assigns each an index.
#[derive(Default)]
pub(super) struct StringTable<'a> {
    #[expect(clippy::disallowed_types, reason = "the strings are listed by their index")]
    numbers: HashMap<Cow<'a, str>, usize>,
}

impl<'a> StringTable<'a> {
    pub(super) fn number(&mut self, text: impl Into<Cow<'a, str>>) -> usize {
        let next = self.numbers.len();
        *self.numbers.entry(text.into()).or_insert(next)
    }

    /// All strings, in index order.
    pub(super) fn list(self) -> Vec<Cow<'a, str>> {
        let mut texts = vec![Cow::Borrowed(""); self.numbers.len()];
        self.numbers.into_iter().for_each(|(text, number)| texts[number] = text);
        texts
    }
}

/// A list of short lists, which share one allocation.
#[derive(Default)]
pub(super) struct Lists<T> {
    items: Vec<T>,
    lengths: Vec<usize>,
}

impl<T> Lists<T> {
    pub(super) fn push(&mut self, list: impl Iterator<Item = T>) {
        let start = self.items.len();
        self.items.extend(list);
        self.lengths.push(self.items.len() - start);
    }
}

impl<T: Serialize> Serialize for Lists<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut rest = self.items.as_slice();
        serializer.collect_seq(self.lengths.iter().map(|length| {
            let list;
            (list, rest) = rest.split_at(*length);
            list
        }))
    }
}
