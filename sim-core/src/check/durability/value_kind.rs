//! Names the kind of a value from its `Debug` output.

use std::fmt::{self, Debug, Write};

/// Returns the word with which a value's output begins, which for an enum is its variant, or `_` if there is none.
pub(crate) fn kind_of(value: &dyn Debug) -> String {
    struct FirstWord(String);
    impl Write for FirstWord {
        fn write_str(&mut self, text: &str) -> fmt::Result {
            // A digit after a single letter belongs to an ID, such as `c1#7`, of which there are arbitrarily many.
            for character in text.chars() {
                if !(character.is_alphabetic() || self.0.len() > 1 && is_in_name(character)) {
                    return Err(fmt::Error);
                }
                self.0.push(character);
            }
            Ok(())
        }
    }
    let mut word = FirstWord(String::new());
    // The error only stops the formatting, so that a large value costs no more than a small one.
    let _ = write!(word, "{value:?}");
    if word.0.len() > 1 { word.0 } else { "_".into() }
}

pub(super) fn is_in_name(character: char) -> bool {
    character.is_alphanumeric() || character == '_'
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_kind_is_a_name_and_never_data() {
        for (text, kind) in [("Phase1(7)", "Phase1"), ("c1#7", "_"), ("(1, 2)", "_"), ("x=1", "_")]
        {
            assert_eq!(kind_of(&format_args!("{text}")), kind);
        }
    }
}
