//! Reads the labels on an axis of a grid as numbers.

/// The units that a label may have, with their relative sizes. Only units in the same group can share an axis.
const UNITS: [&[(&str, f64)]; 6] = [
    &[("", 1.0)],
    &[("ppm", 1.0), ("%", 1e4)],
    &[("ns", 1.0), ("us", 1e3), ("ms", 1e6), ("s", 1e9), ("min", 60e9), ("h", 3_600e9)],
    &[("/h", 1.0), ("/min", 60.0), ("/s", 3_600.0), ("/ms", 3_600e3)],
    &[("B", 1.0), ("kB", 1e3), ("MB", 1e6), ("GB", 1e9), ("KiB", 1_024.0), ("MiB", 1_048_576.0)],
    &[
        ("bit/s", 1.0),
        ("kbit/s", 1e3),
        ("Mbit/s", 1e6),
        ("Gbit/s", 1e9),
        ("B/s", 8.0),
        ("kB/s", 8e3),
        ("MB/s", 8e6),
        ("GB/s", 8e9),
    ],
];

/// Converts the labels to the smallest unit that any of them uses. Returns `None` unless they are all numbers of one
/// kind, and some of them differ.
pub(super) fn in_one_unit(labels: &[&str]) -> Option<(Vec<f64>, &'static str)> {
    let parsed: Vec<_> =
        UNITS.iter().find_map(|units| labels.iter().map(|label| parse(label, units)).collect())?;
    let (name, smallest) =
        parsed.iter().map(|(_, unit)| *unit).min_by(|a, b| a.1.total_cmp(&b.1))?;
    let values: Vec<f64> =
        parsed.iter().map(|(number, (_, size))| number * (size / smallest)).collect();
    values.iter().any(|value| value.total_cmp(&values[0]).is_ne()).then_some((values, name))
}

fn parse(label: &str, units: &[(&'static str, f64)]) -> Option<(f64, (&'static str, f64))> {
    let suffix = label.trim_start_matches(|c: char| c.is_ascii_digit() || "._+-".contains(c));
    let number: f64 = label.strip_suffix(suffix)?.replace('_', "").parse().ok()?;
    let unit = units.iter().find(|(name, _)| *name == suffix.trim())?;
    (number * unit.1).is_finite().then_some((number, *unit))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_are_converted_to_one_unit() {
        assert_eq!(in_one_unit(&["3", "1_000"]), Some((vec![3.0, 1_000.0], "")));
        assert_eq!(in_one_unit(&["2min", "1.5s"]), Some((vec![120.0, 1.5], "s")));
        assert_eq!(in_one_unit(&["30/min", "1/s"]), Some((vec![30.0, 60.0], "/min")));
    }

    #[test]
    fn names_ranges_and_mixed_kinds_are_not_numbers() {
        for labels in [["2pc", "3pc"], ["1ms..2ms", "3ms"], ["1s", "5%"], ["1", "inf"], ["3", "3"]]
        {
            assert_eq!(in_one_unit(&labels), None, "{labels:?}");
        }
    }
}
