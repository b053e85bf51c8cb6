//! Parses seeds, given either as a half-open range (`0..1_000`) or as a count (`1_000`).

use std::ops::Range;
use std::str::FromStr;

use serde::de::{Deserialize, Deserializer, Error};

/// A non-empty range of seeds.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct SeedRange(pub Range<u64>);

/// A selection of seeds, as written in a scenario or on the command line.
pub enum SeedSpec {
    /// A number of seeds.
    Count(u64),
    /// A range, which may be empty.
    Range(Range<u64>),
}

/// An error from parsing an unsigned integer.
pub enum ParseNumberError {
    /// The number does not fit in 64 bits.
    TooLarge,
    /// The text is not a non-negative whole number.
    Other,
}

/// Parses an unsigned integer, allowing `_` as a digit separator.
pub fn number(text: &str) -> Result<u64, ParseNumberError> {
    let looks_right = text.starts_with(|c: char| c.is_ascii_digit())
        && text.bytes().all(|byte| byte.is_ascii_digit() || byte == b'_');
    match text.replace('_', "").parse() {
        Ok(number) if looks_right => Ok(number),
        Err(_) if looks_right => Err(ParseNumberError::TooLarge),
        _ => Err(ParseNumberError::Other),
    }
}

/// Parses either a number of seeds or a range of seeds. An error message consists of a description of the problem and a
/// suggested fix, separated by a semicolon.
pub fn parse(text: &str) -> Result<SeedSpec, String> {
    let number = |text: &str| {
        number(text).map_err(|wrong| match wrong {
            ParseNumberError::TooLarge => {
                format!("`{text}` is too large for a seed; the limit is 2^64 - 1: `18446744073709551615`")
            }
            ParseNumberError::Other => format!("`{text}` is not a valid number of seeds; {FORMS}"),
        })
    };
    let Some((from, to)) = text.split_once("..") else {
        return number(text.trim()).map(SeedSpec::Count);
    };
    let (from, to) = (from.trim(), to.trim());
    if let Some(to) = to.strip_prefix('=') {
        let (from, end) = (number(from)?, number(to)?.saturating_add(1));
        return Err(format!("`{text}` is not a valid range of seeds; write `{from}..{end}`"));
    }
    let (from, to) = (number(from)?, number(to)?);
    if from > to {
        return Err(format!("the range {from}..{to} is reversed; write `{to}..{from}`"));
    }
    Ok(SeedSpec::Range(from..to))
}

impl FromStr for SeedRange {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        match parse(text)? {
            SeedSpec::Count(0) => Err(format!("at least one seed is required; {FORMS}")),
            SeedSpec::Count(count) => Ok(Self(0..count)),
            SeedSpec::Range(range) if range.is_empty() => Err(format!(
                "the range {0}..{0} is empty; a range excludes its end, so write `{0}..{1}`",
                range.start,
                range.end.saturating_add(1)
            )),
            SeedSpec::Range(range) => Ok(Self(range)),
        }
    }
}

impl<'de> Deserialize<'de> for SeedRange {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        String::deserialize(deserializer)?.parse().map_err(D::Error::custom)
    }
}

const FORMS: &str = "write a number of seeds, such as `1_000`, or a range, such as `0..1_000`";

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn seeds_are_half_open_and_never_empty() {
        assert_eq!("0..1_000".parse(), Ok(SeedRange(0..1_000)));
        assert_eq!("7".parse(), Ok(SeedRange(0..7)));
        assert_eq!(" 0 .. 9 ".parse(), Ok(SeedRange(0..9)));
        assert_eq!("0..18446744073709551615".parse(), Ok(SeedRange(0..u64::MAX)));
        for text in [
            "0",
            "3..3",
            "4..3",
            "",
            "..",
            "1..",
            "-1",
            "1..=2",
            "a..b",
            "2e3",
            "_5",
            "1 000",
            "99999999999999999999",
        ] {
            assert!(text.parse::<SeedRange>().is_err(), "{text}");
        }
    }
}
