//! Normalises informal spellings of quantities, such as `2 s`, `10 %`, `5µs`, `1m30s` and `0 .. 3`. Some of these also
//! appear in our own output.
//!
//! The value parsers only accept the canonical form, such as `2s`.

use sim_core::Duration;
use sim_yaml::{Node, Value};

/// Normalises every quantity among the values of a YAML tree. Map keys are left unchanged.
pub(crate) fn normalise(tree: &mut Node) {
    match &mut tree.value {
        Value::Scalar { text, .. } => {
            if let Some(plain) = plain(text) {
                *text = plain;
            }
        }
        Value::List(items) => items.iter_mut().for_each(normalise),
        Value::Map(entries) => entries.iter_mut().for_each(|(_, value)| normalise(value)),
        Value::Null => {}
    }
}

/// Normalises a quantity or range to have no spaces and an ASCII unit. Returns `None` if `text` is already canonical or
/// is not a quantity.
pub fn plain(text: &str) -> Option<String> {
    // As a fast path, check the first character. Almost all strings can be rejected because they do not start with a
    // digit or sign.
    let begins = text.starts_with(|c: char| c.is_ascii_digit() || c == '+' || c == '-');
    let has_parts = || {
        text.as_bytes()
            .windows(2)
            .any(|two| two[0].is_ascii_alphabetic() && two[1].is_ascii_digit())
    };
    let is_odd = |c: char| c.is_whitespace() || MICRO.contains(&c);
    if !begins || !(text.contains(is_odd) || has_parts()) {
        return None;
    }
    let Some((from, to)) = text.split_once("..") else { return quantity(text) };
    let end = |text: &str| quantity(text).or_else(|| number(text.trim()));
    Some(format!("{}..{}", end(from)?, end(to)?))
}

/// Returns `text` if it starts with a digit or sign and contains no whitespace, as in `1_000` or `50/s`. Otherwise,
/// returns `None`.
fn number(text: &str) -> Option<String> {
    let begins = text.starts_with(|c: char| c.is_ascii_digit() || c == '+' || c == '-');
    (begins && !text.contains(char::is_whitespace)).then(|| text.to_owned())
}

fn quantity(text: &str) -> Option<String> {
    let text = text.trim();
    if let Some(whole) = in_parts(text) {
        return Some(whole);
    }
    let is_number = |c: char| c.is_ascii_digit() || "+-._".contains(c);
    let (number, unit) = text.split_at(text.find(|c| !is_number(c))?);
    let unit = unit.trim_start().replace(MICRO, "u");
    let has_digits = number.contains(|c: char| c.is_ascii_digit());
    (has_digits && UNITS.contains(&unit.as_str())).then(|| format!("{number}{unit}"))
}

/// Converts a compound duration such as `1h30m` or `1m30s`, as used by Go, Kubernetes and Prometheus. Here `m` means
/// minutes.
fn in_parts(text: &str) -> Option<String> {
    const PARTS: [(&str, &str); 6] =
        [("h", "h"), ("m", "min"), ("s", "s"), ("ms", "ms"), ("us", "us"), ("ns", "ns")];
    let (mut rest, mut units, mut parts, mut sum) = (text, PARTS.iter(), 0, Duration::ZERO);
    while !rest.is_empty() {
        let (number, tail) = rest.split_at(rest.find(|c: char| c.is_ascii_alphabetic())?);
        let end = tail.find(|c: char| !c.is_ascii_alphabetic()).unwrap_or(tail.len());
        let (unit, tail) = tail.split_at(end);
        let (_, unit) = units.find(|(known, name)| [known, name].contains(&&unit))?;
        let part: Duration = format!("{number}{unit}").parse().ok()?;
        sum = Duration::from_nanos(sum.as_nanos().checked_add(part.as_nanos())?);
        (rest, parts) = (tail, parts + 1);
    }
    (parts > 1).then(|| sum.to_string())
}

/// The micro sign, and the Greek letter that looks like it.
const MICRO: [char; 2] = ['\u{b5}', '\u{3bc}'];
const UNITS: [&str; 15] = [
    "ns", "us", "ms", "s", "min", "h", "%", "ppm", "B/s", "kB/s", "MB/s", "GB/s", "kbit/s",
    "Mbit/s", "Gbit/s",
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_quantities_are_normalised() {
        for (typed, read) in [
            ("2 s", "2s"),
            ("10\u{a0}%", "10%"),
            ("5µs", "5us"),
            ("10 Mbit/s", "10Mbit/s"),
            ("5 μs", "5us"),
            ("-500 ms", "-500ms"),
            ("1 ms .. 10 ms", "1ms..10ms"),
            ("0 .. 1_000", "0..1_000"),
            ("5/s .. 20/s", "5/s..20/s"),
            ("1 .. 10 ms", "1..10ms"),
            ("1m30s", "90s"),
            ("1h30m", "90min"),
            ("1m1.5s", "61500ms"),
            ("1s500ms..2s", "1500ms..2s"),
        ] {
            assert_eq!(plain(typed).as_deref(), Some(read), "{typed}");
        }
        for text in
            ["2s", "2 seeds", "2 s later", "A,B | C", "1 2 s", "- s", "1 ms..", "µs", "1 .. x"]
                .into_iter()
                .chain(["2m", "1s1m", "0x14s", "1a2b", "1m1m"])
        {
            assert_eq!(plain(text), None, "{text}");
        }
    }
}
