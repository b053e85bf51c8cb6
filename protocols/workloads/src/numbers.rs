//! Parses and prints lists of numbers in the syntax of scenario scripts, such as `[3 7]`.

use std::fmt;

pub(crate) fn parse<C: FromIterator<u64>>(text: &str) -> Option<C> {
    let numbers = text.trim().strip_prefix('[')?.strip_suffix(']')?;
    numbers.split_whitespace().map(|number| number.parse().ok()).collect()
}

pub(crate) fn print<'a>(
    f: &mut fmt::Formatter<'_>,
    numbers: impl IntoIterator<Item = &'a u64>,
) -> fmt::Result {
    let numbers: Vec<String> = numbers.into_iter().map(u64::to_string).collect();
    write!(f, "[{}]", numbers.join(" "))
}
