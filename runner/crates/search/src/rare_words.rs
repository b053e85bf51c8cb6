//! Relates the texts of Linux programs to a failure by the rare words that they share with it.
//!
//! The state of such a program is not visible, so its data cannot be followed. But a failure usually names a key or an ID, and
//! so does each message and log line about it.

use std::collections::{BTreeMap, BTreeSet};

/// A word is rare if at most this many different texts have it.
const MAX_TEXTS: usize = 12;

/// What a program has said in the message of a failure.
pub(crate) struct FailureWords<'a> {
    lines: Vec<&'a str>,
}

impl<'a> FailureWords<'a> {
    pub(crate) fn of(message: &'a str) -> Self {
        // The indented lines are the program's own, and the others are the report's.
        let quoted = Vec::from_iter(message.lines().filter(|line| line.starts_with(' ')));
        Self { lines: if quoted.is_empty() { vec![message] } else { quoted } }
    }

    /// Whether the message already has this line of a log.
    pub(crate) fn quotes(&self, logged: &str) -> bool {
        self.lines.iter().any(|line| logged.ends_with(line.trim()))
    }

    /// Returns each of the `texts` that shares rare words with the failure, and those words.
    pub(crate) fn shared_with<'t>(
        &self,
        texts: impl Iterator<Item = &'t str>,
    ) -> BTreeMap<&'t str, Vec<&'t str>> {
        let wanted = BTreeSet::from_iter(self.lines.iter().flat_map(|line| words(line)));
        let shared =
            |text| Vec::from_iter(words(text).into_iter().filter(|word| wanted.contains(word)));
        let mut texts = BTreeMap::from_iter(texts.map(|text| (text, shared(text))));
        let mut counts = BTreeMap::<&str, usize>::new();
        texts.values().flatten().for_each(|word| *counts.entry(word).or_default() += 1);
        texts.retain(|_, words| {
            words.retain(|word| counts[word] <= MAX_TEXTS);
            !words.is_empty()
        });
        texts
    }
}

/// Whether a word is a number or an ID, rather than prose.
pub(crate) fn is_value(word: &str) -> bool {
    word.contains(|letter: char| letter.is_ascii_digit())
}

fn words(text: &str) -> BTreeSet<&str> {
    text.split(|letter: char| !letter.is_alphanumeric()).filter(|word| word.len() > 1).collect()
}
