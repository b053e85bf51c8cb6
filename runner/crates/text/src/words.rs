//! Human-readable formatting of numbers, lists and paragraphs.

use sim_core::chance::Probability;
use unicode_width::{UnicodeWidthChar as _, UnicodeWidthStr as _};

/// The width of human-readable output, in columns.
pub const WIDTH: usize = 80;

/// Returns the number of columns that `text` fills in a terminal. A Chinese character takes two, and an accent none.
pub fn columns(text: &str) -> usize {
    text.width()
}

/// Formats a number with thousands separators: `10,000`.
pub fn grouped(number: u64) -> String {
    let digits = number.to_string();
    let mut grouped = String::new();
    for (position, digit) in digits.chars().enumerate() {
        if position > 0 && (digits.len() - position).is_multiple_of(3) {
            grouped.push(',');
        }
        grouped.push(digit);
    }
    grouped
}

/// Formats a count with a singular or plural noun: `1 run`, `10,000 runs`.
pub fn many(number: u64, of: &str) -> String {
    format!("{} {of}{}", grouped(number), if number == 1 { "" } else { "s" })
}

/// Formats a probability as a percentage with up to one decimal place. Values below 0.1% keep their full precision.
pub fn share(chance: Probability) -> String {
    match chance.ppm() {
        ppm if ppm < 1_000 || ppm.is_multiple_of(10_000) => chance.to_string(),
        ppm => format!("{}.{}%", ppm / 10_000, ppm % 10_000 / 1_000),
    }
}

/// Formats a fingerprint as 16 hexadecimal digits.
pub fn hex(fingerprint: u64) -> String {
    format!("{fingerprint:016x}")
}

/// Word-wraps `text` to `width` columns. Existing line breaks are preserved, and continuation lines keep the
/// indentation of the original line.
pub fn wrapped(text: &str, width: usize) -> Vec<String> {
    let mut lines = Vec::new();
    for line in text.lines() {
        let indent: String = line.chars().take_while(|c| *c == ' ').collect();
        let mut current = indent.clone();
        let mut is_new = true;
        for word in line.split_whitespace() {
            let room = columns(&current) + usize::from(!is_new) + columns(word);
            if !is_new && room > width {
                lines.push(std::mem::replace(&mut current, indent.clone()));
                is_new = true;
            }
            if !is_new {
                current.push(' ');
            }
            current.push_str(word);
            is_new = false;
        }
        lines.push(current.trim_end().into());
    }
    lines
}

/// Lays out `names` in rows that are at most `width` columns wide, with two spaces between adjacent names.
pub fn in_rows(names: &[String], width: usize) -> Vec<String> {
    let mut rows: Vec<String> = Vec::new();
    for name in names {
        match rows.last_mut() {
            Some(row) if columns(row) + 2 + columns(name) <= width => {
                row.push_str("  ");
                row.push_str(name);
            }
            _ => rows.push(name.clone()),
        }
    }
    rows
}

/// Truncates `text` to `width` columns, ending it with an ellipsis if anything was removed.
pub fn clipped(text: &str, width: usize) -> String {
    if columns(text) <= width {
        return text.into();
    }
    let mut used = 0;
    let fits = |character: &char| {
        used += character.width().unwrap_or(1);
        used < width
    };
    let kept: String = text.chars().take_while(fits).collect();
    format!("{}…", kept.trim_end())
}

/// Shortens a message that may contain very long user-supplied values. Each overlong word is truncated first, and then
/// the message as a whole.
pub fn readable(text: &str) -> String {
    const LONGEST_WORD: usize = 60;
    const MAX_LENGTH: usize = 1_000;
    let words: Vec<String> = text.split(' ').map(|word| clipped(word, LONGEST_WORD)).collect();
    clipped(&words.join(" "), MAX_LENGTH)
}

/// Returns the first sentence of `text`, on a single line.
pub fn first_sentence(text: &str) -> String {
    let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
    let end = text
        .match_indices(['.', '!', '?'])
        .map(|(at, mark)| at + mark.len())
        .find(|&end| text[end..].is_empty() || text[end..].starts_with(' '));
    text[..end.unwrap_or(text.len())].into()
}

/// Joins words into an English list: `a, b and c`.
pub fn listed(words: &[impl AsRef<str>]) -> String {
    match words {
        [] => String::new(),
        [only] => only.as_ref().into(),
        [first @ .., last] => {
            let first: Vec<&str> = first.iter().map(AsRef::as_ref).collect();
            format!("{} and {}", first.join(", "), last.as_ref())
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_are_grouped() {
        assert_eq!([0, 999, 1_000, 1_234_567].map(grouped), ["0", "999", "1,000", "1,234,567"]);
        assert_eq!(many(1, "seed"), "1 seed");
        assert_eq!(many(2_000, "seed"), "2,000 seeds");
    }

    #[test]
    fn lines_are_broken_between_words() {
        assert_eq!(wrapped("one two three", 8), ["one two", "three"]);
        assert_eq!(wrapped("  ab cd ef\n\ng", 7), ["  ab cd", "  ef", "", "g"]);
        assert_eq!(wrapped("unbreakable", 4), ["unbreakable"]);
    }

    #[test]
    fn names_are_packed_into_rows() {
        let names = ["ab", "cd", "ef", "unbreakable"].map(String::from);
        assert_eq!(in_rows(&names, 6), ["ab  cd", "ef", "unbreakable"]);
    }

    #[test]
    fn widths_are_measured_in_columns() {
        assert_eq!(wrapped("東京 大阪 京都", 9), ["東京 大阪", "京都"]);
        assert_eq!(wrapped("e\u{301}e\u{301} ab", 5), ["e\u{301}e\u{301} ab"]);
        assert_eq!(in_rows(&["東京", "大阪"].map(String::from), 9), ["東京", "大阪"]);
        assert_eq!(
            [6, 7, 8].map(|width| clipped("東京大阪", width)),
            ["東京…", "東京大…", "東京大阪"]
        );
    }

    #[test]
    fn huge_values_are_truncated() {
        let long = "x".repeat(10_000);
        let text = readable(&format!("it read {long} and not 7"));
        assert!(text.starts_with("it read xxx") && text.ends_with("xxx… and not 7"), "{text}");
        assert!(text.chars().count() < 100);
        assert!(readable(&"ab ".repeat(10_000)).chars().count() <= 1_000);
    }

    #[test]
    fn a_sentence_ends_where_a_space_follows() {
        assert_eq!(first_sentence(" A 1.5 s\n pause. Then"), "A 1.5 s pause.");
        assert_eq!(first_sentence("no end"), "no end");
    }

    #[test]
    fn lists_end_with_and() {
        assert_eq!(listed(&["a"]), "a");
        assert_eq!(listed(&["a", "b", "c"]), "a, b and c");
    }
}
