//! Parses and prints the values of a store, which are whole numbers or words.

use std::sync::Arc;

use sim_core::history::Value;

use super::word_table;
use crate::prelude::*;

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

    /// Parses a whole number or a word, and returns the number that a store holds for it. A negative number is stored
    /// like a word.
    ///
    /// # Errors
    /// Returns a message that describes the accepted syntax.
    pub fn parse(text: &str) -> Result<u64, String> {
        match (text.parse::<u64>(), text.parse::<i64>()) {
            (Ok(number), _) => Ok(number),
            (_, Ok(0)) => Ok(0),
            (_, Ok(negative)) => word_table::number_of(&negative.to_string()).map(u64::from),
            _ if REPLIES.contains(&text) => {
                Err(format!("`{text}` is a reply, so it cannot be a value: write another word"))
            }
            _ if word_table::is_word(text) => word_table::number_of(text).map(u64::from),
            _ => Err(format!(
                "`{text}` is not a value: write a whole number, or a word that starts with a letter"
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
        self.word().map_or(Value::Number(self.0), |word| Value::Name((*word).into()))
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
        for text in ["0", "7", "18446744073709551615", "-50", "x", "value_A", "Alice"] {
            let printed = StoredValue::parse(text).map(|number| StoredValue(number).to_string());
            assert_eq!(printed, Ok(text.into()));
        }
        for text in ["", "1.5", "7up", "a,b", "absent", "18446744073709551616"] {
            assert!(StoredValue::parse(text).is_err(), "{text}");
        }
    }

    #[test]
    fn the_order_of_siblings_does_not_depend_on_hashes() {
        let values = ["light", "10", "dark", "9", "blue"].map(StoredValue::parse);
        let values: Vec<u64> = values.into_iter().flatten().collect();
        assert_eq!(StoredValue::siblings(&values), "9 and 10 and blue and dark and light");
    }
}
