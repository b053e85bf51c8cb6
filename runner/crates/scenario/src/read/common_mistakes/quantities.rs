//! Recognises numbers and ranges that are written in the syntax of another tool or locale, in order to suggest the
//! correct syntax.

use sim_yaml::Node;

use crate::error::suggestion::{SuggestedFix, write};

fn begins_with_digit(text: &str) -> bool {
    text.starts_with(|c: char| c.is_ascii_digit())
}

/// Converts a range written with any kind of dash, such as `1ms-10ms`, to `..` syntax.
pub(super) fn dashed(text: &str) -> Option<String> {
    let (from, to) = text.split_once(['-', '–', '—']).or_else(|| text.split_once(" to "))?;
    let (from, to) = (from.trim(), to.trim());
    let is_number = |c: char| c.is_ascii_digit() || "._".contains(c);
    // Both bounds need a unit, so `1-10ms` becomes `1ms..10ms`.
    let unit = if from.chars().all(is_number) { to.trim_start_matches(is_number) } else { "" };
    (begins_with_digit(from) && begins_with_digit(to)).then(|| format!("{from}{unit}..{to}"))
}

/// Converts `{ min: 1ms, max: 10ms }` to `..` syntax.
pub(super) fn ends(map: &Node) -> Option<String> {
    let [(first, from), (second, to)] = map.entries() else { return None };
    let are_ends = matches!((first.text()?, second.text()?), ("min", "max") | ("from", "to"));
    let (from, to) = (from.text()?, to.text()?);
    let are_quantities = begins_with_digit(from) && begins_with_digit(to);
    (are_ends && are_quantities).then(|| format!("{from}..{to}"))
}

/// Suggests a range or `--seed` in place of a list of individual seeds.
pub(super) fn seeds(items: &[Node]) -> Option<SuggestedFix> {
    let seeds = items.iter().map(|item| item.text()?.replace('_', "").parse::<u64>().ok());
    let seeds = seeds.collect::<Option<Vec<u64>>>()?;
    let (first, last) = (seeds.iter().min()?, seeds.iter().max()?.checked_add(1)?);
    let one = format!("to run a single seed, use `--seed {first}`");
    Some(write(format!("{first}..{last}")).or(one))
}

/// Suggests a fix for a number that contains commas, such as `1,000/s` or `2,5s`. Returns `None` for anything else.
pub(crate) fn of_commas(text: &str) -> Option<SuggestedFix> {
    let text = text.replace(", ", ",");
    let is_number = |c: char| c.is_ascii_digit() || ",._".contains(c);
    let (number, unit) = text.split_at(text.find(|c| !is_number(c)).unwrap_or(text.len()));
    let parts: Vec<&str> = number.split(',').collect();
    let [first, groups @ ..] = &parts[..] else { return None };
    let is_whole = |part: &&str| !part.is_empty() && part.bytes().all(|byte| byte.is_ascii_digit());
    if groups.is_empty() || !parts.iter().all(is_whole) || unit.contains([',', ' ']) {
        return None;
    }
    let fraction = format!("{first}.{}", groups.concat());
    let fraction = format!("{}{unit}", fraction.trim_end_matches('0').trim_end_matches('.'));
    let are_thousands =
        first.len() <= 3 && !first.starts_with('0') && groups.iter().all(|group| group.len() == 3);
    // Rates and counts are normally integers, so a comma in them is unlikely to be a decimal point.
    let has_no_fraction = unit.is_empty() || unit.starts_with('/');
    let grouped = || write(format!("{}{unit}", parts.join("_")));
    match groups {
        [_] if are_thousands && !has_no_fraction => {
            let words = format!("{}, or `{fraction}` if the comma is a decimal point", grouped());
            Some(grouped().or(write(fraction)).in_words(words))
        }
        _ if are_thousands => Some(grouped()),
        [_] if !has_no_fraction || first.starts_with('0') => Some(write(fraction)),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_comma_is_read_as_its_author_means_it() {
        let said = |text| of_commas(text).map(|remedy| remedy.to_string());
        let one = |text: &str| Some(format!("write `{text}`"));
        assert_eq!(said("1,000/s"), one("1_000/s"));
        assert_eq!(said("1,000"), one("1_000"));
        assert_eq!(said("1,000,000us"), one("1_000_000us"));
        assert_eq!(said("2,5s"), one("2.5s"));
        assert_eq!(said("0,5"), one("0.5"));
        assert_eq!(
            said("1,500ms").as_deref(),
            Some("write `1_500ms`, or `1.5ms` if the comma is a decimal point")
        );
        for other in ["A,B", "1", "3,7", "1,", ",5s", "1,000 x,y"] {
            assert_eq!(said(other), None, "{other}");
        }
    }
}
