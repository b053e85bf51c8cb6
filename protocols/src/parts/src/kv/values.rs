//! Parses and prints the values of a store, which are whole numbers, words or texts in quotes.

use std::sync::Arc;

use sim_core::history::Value;

use super::word_table;
use crate::prelude::*;
use crate::words::split_words;

/// The stores' one-word replies. They cannot be values, because a read that returned one would be ambiguous.
const REPLIES: [&str; 4] = ["done", "absent", "differs", "nothing"];

/// A value as a scenario writes it. A store only copies and compares its values, so it holds a word as a number.
#[derive(Clone, Copy, PartialEq, Eq, CustomDebug)]
#[debug("{self}")]
pub struct StoredValue(u64);

impl StoredValue {
    /// Wraps the number that a store holds, in order to print it.
    #[must_use]
    pub const fn of(number: u64) -> Self {
        Self(number)
    }

    /// Parses a whole number, a word or a text in quotes, and returns the number that a store holds for it. A negative
    /// number and a text are stored like words.
    ///
    /// # Errors
    /// Returns a message that describes the accepted syntax.
    pub fn parse(text: &str) -> Result<u64, String> {
        let inside = |quote| text.strip_prefix(quote)?.strip_suffix(quote);
        match inside('"').or_else(|| inside('\'')) {
            None => Self::parse_unquoted(text),
            Some(inner) if word_table::is_word(inner) || inner.parse::<i128>().is_ok() => {
                Self::parse_unquoted(inner)
            }
            Some(inner) if inner.contains(|letter: char| letter == '"' || letter.is_control()) => {
                Err("a value cannot contain a double quote or a control character".into())
            }
            // The quotes are part of the stored word, so that a printed request can be parsed again.
            Some(inner) => word_table::number_of(&format!("\"{inner}\"")).map(u64::from),
        }
    }

    /// Parses concurrent values, as [`siblings`](Self::siblings) formats them.
    ///
    /// # Errors
    /// Returns a message that describes the accepted syntax.
    pub fn parse_siblings(text: &str) -> Result<Vec<u64>, String> {
        let words = split_words(text);
        let is_list = !words.len().is_multiple_of(2)
            && words.iter().skip(1).step_by(2).all(|word| *word == "and");
        if !is_list {
            return Err("write a value such as `1`, or siblings: `1 and 2`".into());
        }
        words.into_iter().step_by(2).map(Self::parse).collect()
    }

    fn parse_unquoted(text: &str) -> Result<u64, String> {
        match (text.parse::<u64>(), text.parse::<i64>()) {
            (Ok(number), _) => Ok(number),
            (_, Ok(0)) => Ok(0),
            (_, Ok(negative)) => word_table::number_of(&negative.to_string()).map(u64::from),
            _ if REPLIES.contains(&text) => {
                Err(format!("`{text}` is a reply, so it cannot be a value: write another word"))
            }
            _ if word_table::is_word(text) => word_table::number_of(text).map(u64::from),
            _ => Err(format!(
                "`{text}` is not a value: write a whole number, a word that starts with a letter, \
                 or any text in quotes"
            )),
        }
    }

    /// Whether the value was written as a word, so that its number means nothing.
    #[must_use]
    pub fn is_word(self) -> bool {
        self.word().is_some()
    }

    /// Converts the value for a generic history.
    #[must_use]
    pub fn generic(self) -> Value {
        self.word().map_or(Value::Number(self.0), |word| Value::Name(word.trim_matches('"').into()))
    }

    /// Formats concurrent values, as in `5 and 7`: first the numbers in ascending order, and then the words in
    /// alphabetical order.
    #[must_use]
    pub fn siblings(values: &[u64]) -> String {
        let values = values.iter().copied().map(Self);
        values.sorted_by_key(|value| (value.word(), value.0)).join(" and ")
    }

    fn word(self) -> Option<Arc<str>> {
        word_table::word_of(self.0.try_into().ok()?)
    }
}

impl fmt::Display for StoredValue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.word() {
            Some(word) => f.write_str(&word),
            None => write!(f, "{}", self.0),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_value_is_printed_as_it_was_written() {
        for text in [
            "0",
            "7",
            "18446744073709551615",
            "-50",
            "x",
            "value_A",
            "Alice",
            "\"John Doe\"",
            "\"1.5\"",
        ] {
            let printed = StoredValue::parse(text).map(|number| StoredValue(number).to_string());
            assert_eq!(printed, Ok(text.into()));
        }
        for text in [
            "",
            "1.5",
            "7up",
            "a,b",
            "absent",
            "\"absent\"",
            "\"a",
            "'a\"b'",
            "18446744073709551616",
        ] {
            assert!(StoredValue::parse(text).is_err(), "{text}");
        }
    }

    #[test]
    fn quotes_are_not_part_of_a_value() {
        for (one, other) in [("\"Alice\"", "Alice"), ("'7'", "7"), ("'a b'", "\"a b\"")] {
            assert_eq!(StoredValue::parse(one).unwrap(), StoredValue::parse(other).unwrap());
        }
        let name = StoredValue(StoredValue::parse("\"John Doe\"").unwrap());
        assert_eq!(name.generic(), Value::Name("John Doe".into()));
    }

    #[test]
    fn only_an_and_outside_quotes_separates_siblings() {
        let values = StoredValue::parse_siblings("\"salt and pepper\" and 7").unwrap();
        assert_eq!(StoredValue::siblings(&values), "7 and \"salt and pepper\"");
        for text in ["", "1 and", "1 or 2"] {
            assert!(StoredValue::parse_siblings(text).is_err(), "{text}");
        }
    }

    #[test]
    fn the_order_of_siblings_does_not_depend_on_hashes() {
        let values = ["light", "10", "dark", "9", "blue"].map(StoredValue::parse);
        let values: Vec<u64> = values.into_iter().flatten().collect();
        assert_eq!(StoredValue::siblings(&values), "9 and 10 and blue and dark and light");
    }
}
