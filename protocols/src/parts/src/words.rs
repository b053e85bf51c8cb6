//! Parses simple requests and replies by matching their `Debug` output.

use crate::prelude::*;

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
    fn the_error_lists_the_words() {
        assert_eq!(parse_word("4", &[1]), Err("write `1`".into()));
        assert_eq!(parse_word("4", &[1, 2]), Err("write `1` or `2`".into()));
        assert_eq!(parse_word("4", &[1, 2, 3]), Err("write `1`, `2` or `3`".into()));
    }
}
