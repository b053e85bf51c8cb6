//! Lets a scenario use any word as a key.
//!
//! A [`Key`] is a number, so that messages stay small. The number of a word is its hash, which makes a run independent
//! of the scenarios that the process has read before. The table of words is only needed to print them again.

use std::collections::BTreeMap;
use std::sync::{Arc, PoisonError, RwLock};

use super::Key;

/// The lowest number of a word. Random workloads count their keys from 0, and stay far below it.
const FIRST: u32 = 1 << 31;

static WORDS: RwLock<BTreeMap<Key, Arc<str>>> = RwLock::new(BTreeMap::new());

/// Returns the key that `word` names.
pub(super) fn key_of(word: &str) -> Result<Key, String> {
    // A reply can be a key or a number, so a key must not look like a number.
    let is_word = word.starts_with(|first: char| first.is_alphabetic() || first == '_')
        && word.chars().all(|letter| letter.is_alphanumeric() || "_-:./".contains(letter));
    if !is_word {
        return Err(format!(
            "`{word}` is not a key: write a word that starts with a letter, such as x, balance or user:7"
        ));
    }
    let key = Key(FIRST | fnv1a(word));
    let known = word_of(key).unwrap_or_else(|| {
        let mut words = WORDS.write().unwrap_or_else(PoisonError::into_inner);
        Arc::clone(words.entry(key).or_insert_with(|| word.into()))
    });
    if *known != *word {
        return Err(format!(
            "the keys `{known}` and `{word}` have the same hash: rename one of them"
        ));
    }
    Ok(key)
}

/// Returns the word that `key` was parsed from, if any.
pub(super) fn word_of(key: Key) -> Option<Arc<str>> {
    if key.0 < FIRST {
        return None;
    }
    WORDS.read().unwrap_or_else(PoisonError::into_inner).get(&key).cloned()
}

/// Saved failures depend on this hash, so it must never change.
fn fnv1a(word: &str) -> u32 {
    word.bytes().fold(0x811c_9dc5, |hash, byte| (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193))
}

#[cfg(test)]
mod tests {
    use super::super::parse_key;
    use super::*;

    #[test]
    fn a_word_is_printed_as_it_was_written() {
        for word in ["x", "X", "k1", "k3", "balance", "user:123", "größe"] {
            assert_eq!(parse_key(word).map(|key| format!("{key:?}")), Ok(word.into()));
        }
        for text in ["", "7", "a,b", "<b>"] {
            assert!(parse_key(text).is_err(), "{text}");
        }
    }

    #[test]
    fn the_number_of_a_word_is_fixed() {
        assert_eq!(parse_key("foobar"), Ok(Key(0xbf9c_f968)));
    }

    #[test]
    fn two_words_never_share_a_key() {
        assert!(parse_key("costarring").is_ok());
        assert!(parse_key("liquid").is_err_and(|error| error.contains("the same hash")));
    }
}
