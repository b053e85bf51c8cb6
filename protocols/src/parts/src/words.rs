//! Parses the words of simple requests and replies.

use crate::prelude::*;

/// Splits `text` at whitespace, except within quotes: `put name "John Doe"` has three words. The quotes are kept.
#[must_use]
pub fn split_words(text: &str) -> Vec<&str> {
    let mut words = Vec::new();
    let mut rest = text.trim_start();
    while let Some(first) = rest.chars().next() {
        let quoted = match first {
            '"' | '\'' => rest[1..].find(first).map_or(0, |inner| inner + 2),
            _ => 0,
        };
        let end = rest[quoted..].find(char::is_whitespace).map_or(rest.len(), |at| quoted + at);
        words.push(&rest[..end]);
        rest = rest[end..].trim_start();
    }
    words
}

/// Returns the element of `words` whose `Debug` output equals `text`.
///
/// # Errors
/// Returns a message that lists the accepted words.
pub fn parse_word<T: Copy + fmt::Debug>(text: &str, words: &[T]) -> Result<T, String> {
    let found = words.iter().find(|word| format!("{word:?}") == text.trim());
    found.copied().ok_or_else(|| {
        let quoted: Vec<String> = words.iter().map(|word| format!("`{word:?}`")).collect();
        match &quoted[..] {
            [before @ .., last] if !before.is_empty() => {
                format!("write {} or {last}", before.join(", "))
            }
            only => format!("write {}", only.concat()),
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_word_is_read_as_it_is_printed() {
        assert_eq!(parse_word(" 2 ", &[1, 2, 3]), Ok(2));
    }

    #[test]
    fn quotes_keep_words_together() {
        assert_eq!(
            split_words(r#" cas  x "O'Neil Jr" 'a b' "#),
            ["cas", "x", "\"O'Neil Jr\"", "'a b'"]
        );
        assert_eq!(split_words("put x \"not closed"), ["put", "x", "\"not", "closed"]);
        assert_eq!(split_words("\"a b\"c d"), ["\"a b\"c", "d"]);
    }

    #[test]
    fn the_error_lists_the_words() {
        assert_eq!(parse_word("4", &[1]), Err("write `1`".into()));
        assert_eq!(parse_word("4", &[1, 2]), Err("write `1` or `2`".into()));
        assert_eq!(parse_word("4", &[1, 2, 3]), Err("write `1`, `2` or `3`".into()));
    }
}
