//! Lets a scenario use any word as a key or a value.
//!
//! Keys and values are numbers, so that messages stay small. The number of a word is its hash, which makes a run
//! independent of the scenarios that the process has read before. The table of words is only needed to print them again.

use std::collections::BTreeMap;
use std::sync::{Arc, PoisonError, RwLock};

/// The lowest number of a word. Random workloads count their keys from 0, and stay far below it.
const FIRST: u32 = 1 << 31;

static WORDS: RwLock<BTreeMap<u32, Arc<str>>> = RwLock::new(BTreeMap::new());

/// Whether `text` is a word. A reply can be a word or a number, so a word must not look like a number.
pub(super) fn is_word(text: &str) -> bool {
    text.starts_with(|first: char| first.is_alphabetic() || first == '_')
        && text.chars().all(|letter| letter.is_alphanumeric() || "_-:./".contains(letter))
}

/// Returns the number that stands for `word`.
pub(super) fn number_of(word: &str) -> Result<u32, String> {
    let number = FIRST | fnv1a(word);
    let known = word_of(number).unwrap_or_else(|| {
        let mut words = WORDS.write().unwrap_or_else(PoisonError::into_inner);
        Arc::clone(words.entry(number).or_insert_with(|| word.into()))
    });
    if *known != *word {
        return Err(format!(
            "the words `{known}` and `{word}` have the same hash: rename one of them"
        ));
    }
    Ok(number)
}

/// Returns the word that `number` was parsed from, if any.
pub(super) fn word_of(number: u32) -> Option<Arc<str>> {
    if number < FIRST {
        return None;
    }
    WORDS.read().unwrap_or_else(PoisonError::into_inner).get(&number).cloned()
}

/// Saved failures depend on this hash, so it must never change.
fn fnv1a(word: &str) -> u32 {
    word.bytes().fold(0x811c_9dc5, |hash, byte| (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193))
}

#[cfg(test)]
mod tests {
    use super::super::{Key, parse_key};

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
