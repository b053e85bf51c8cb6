//! Counts error messages in bounded space.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use sim_text::paths::visible;

/// The maximum number of distinct messages to count.
const MAX_MESSAGES: usize = 64;
/// The number of characters to keep of each message.
const MAX_LENGTH: usize = 200;

/// How often each error occurred. Messages that differ only in keys, ports and other numbers are counted together.
///
/// If there are too many distinct messages, the alphabetically last ones are dropped. Dropping the rarest would make the
/// result depend on the order in which counts are merged.
#[derive(Clone, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(super) struct ErrorCounts(BTreeMap<String, SimilarErrors>);

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
struct SimilarErrors {
    count: u64,
    /// The alphabetically first message.
    example: String,
}

impl ErrorCounts {
    /// Counts the message of a failed request, if it has one.
    pub(super) fn count(&mut self, message: Option<&str>) {
        let Some(message) = message else { return };
        let example: String = message.chars().take(MAX_LENGTH).collect();
        let words = example.split(|c: char| !c.is_alphanumeric());
        let pattern = words.filter(|word| !word.contains(|c: char| c.is_ascii_digit())).collect();
        self.add(pattern, SimilarErrors { count: 1, example });
    }

    pub(super) fn merge(&mut self, other: &Self) {
        for (pattern, errors) in &other.0 {
            self.add(pattern.clone(), errors.clone());
        }
    }

    /// Returns an example of the most frequent error, with control characters escaped.
    pub(super) fn most_frequent(&self) -> Option<String> {
        self.0.values().max_by_key(|errors| errors.count).map(|errors| visible(&errors.example))
    }

    fn add(&mut self, pattern: String, errors: SimilarErrors) {
        if let Some(known) = self.0.get_mut(&pattern) {
            known.count += errors.count;
            if errors.example < known.example {
                known.example = errors.example;
            }
            return;
        }
        self.0.insert(pattern, errors);
        if self.0.len() > MAX_MESSAGES {
            self.0.pop_last();
        }
    }
}
