//! Parses and prints JSON without losing the precision of integers wider than 64 bits.
//!
//! `serde_json` parses an integer that does not fit in 64 bits as a float, so distinct IDs could compare equal. Its
//! `arbitrary_precision` feature avoids this, but would affect every other crate in the build. This module instead
//! wraps each such *wide* integer in a JSON object that stores the digits as a string.

use serde_json::Value;

/// An integer that does not fit in 64 bits is represented as a JSON object with this single key. The key's value is a
/// string containing the integer's digits.
const KEY: &str = "$integer";

/// Parses JSON without rounding any integer.
pub(crate) fn parse(text: &str) -> serde_json::Result<Value> {
    let (mut wrapped, mut rest) = (String::with_capacity(text.len()), text);
    while let Some(start) = rest.find(|it: char| it == '"' || it == '-' || it.is_ascii_digit()) {
        wrapped += &rest[..start];
        let (token, after) = rest[start..].split_at(token_length(&rest.as_bytes()[start..]));
        if is_wide(token) {
            wrapped.extend(["{\"", KEY, "\":\"", token, "\"}"]);
        } else {
            wrapped += token;
        }
        rest = after;
    }
    serde_json::from_str(&(wrapped + rest))
}

/// Serialises a value returned by [`parse`]. Integers wider than 64 bits are unwrapped and written as plain numbers
/// again.
pub(crate) fn print(value: &Value) -> String {
    // Search the JSON text for the wrapper objects. This pattern cannot match inside a string, because its quotes would
    // be escaped there.
    let (start, text) = (format!("{{\"{KEY}\":\""), value.to_string());
    let mut parts = text.split(&start);
    let mut printed = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        match part.split_once("\"}").filter(|(digits, _)| is_wide(digits)) {
            Some((digits, rest)) => printed.extend([digits, rest]),
            None => printed.extend([&start, part]),
        }
    }
    printed
}

/// If `value` wraps an integer wider than 64 bits, returns that integer's digits.
pub(crate) fn digits(value: &Value) -> Option<&str> {
    let object = value.as_object().filter(|object| object.len() == 1)?;
    object.get(KEY)?.as_str().filter(|digits| is_wide(digits))
}

/// Returns the length of the JSON string or number at the start of `text`.
fn token_length(text: &[u8]) -> usize {
    if text[0] != b'"' {
        return text.iter().take_while(|it| it.is_ascii_digit() || b"+-.eE".contains(it)).count();
    }
    let mut at = 1;
    while at < text.len() && text[at] != b'"' {
        at += if text[at] == b'\\' { 2 } else { 1 };
    }
    text.len().min(at + 1)
}

fn is_wide(token: &str) -> bool {
    let digits = token.strip_prefix('-').unwrap_or(token);
    let is_integer = !digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit());
    is_integer && token.parse::<i64>().is_err() && token.parse::<u64>().is_err()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wide_integers_keep_all_their_digits() {
        let [one, next] = ["36893488147419103233", "36893488147419103234"];
        assert_ne!(parse(one).unwrap(), parse(next).unwrap());
        assert_ne!(parse(one).unwrap(), parse(&format!("\"{one}\"")).unwrap());
        let text = format!(r#"{{"a":[{one},-{next},1.5,7],"b":"é\"{one}","c":{{"{KEY}":"x"}}}}"#);
        assert_eq!(print(&parse(&text).unwrap()), text);
    }

    #[test]
    fn other_json_is_parsed_as_usual() {
        for text in ["18446744073709551615", "-9223372036854775808", "1e30", "[true,null]"] {
            assert_eq!(parse(text).unwrap(), serde_json::from_str::<Value>(text).unwrap());
        }
        for text in ["", "-", "\"open\\", "\"\\é", "[1,"] {
            assert!(parse(text).is_err(), "{text}");
        }
    }
}
