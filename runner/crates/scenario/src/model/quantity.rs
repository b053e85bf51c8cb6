//! The kinds of measured quantities, and their expected ranges.

#![expect(clippy::float_arithmetic, reason = "these are statistics")]

use sim_core::Duration;
use sim_core::chance::Probability;
use sim_core::internal::engine::{MetricMetadata, MetricUnit, ProtocolMetadata};
use sim_core::internal::units::InclusiveRange;

use crate::model::vocabulary::{
    ANSWERED, LATENCY, LONGEST_OUTAGE, MESSAGES, RECOVERY, ROUND_TRIPS, STALENESS, SUCCEEDED,
    is_fact,
};

/// The kind of a measured quantity, which determines its unit.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum QuantityKind {
    /// A coverage point. It is measured by the fraction of runs that reach it and the time at which they reach it.
    Point,
    /// A ratio between two counts.
    Share,
    /// A number, reported as a mean.
    Number,
    /// A distribution of durations.
    Lengths,
}

impl QuantityKind {
    /// Looks up the kind of a coverage point or quantity by name.
    pub fn of(name: &str, metadata: &ProtocolMetadata) -> Self {
        match (metadata.quantities.iter().find(|quantity| quantity.name == name), name) {
            (Some(MetricMetadata { unit: MetricUnit::Number, .. }), _) => Self::Number,
            (Some(MetricMetadata { unit: MetricUnit::Share, .. }), _) => Self::Share,
            (Some(MetricMetadata { unit: MetricUnit::Lengths, .. }), _) => Self::Lengths,
            (None, MESSAGES | ROUND_TRIPS) => Self::Number,
            (None, ANSWERED) => Self::Share,
            (None, LATENCY | STALENESS) => Self::Lengths,
            (None, SUCCEEDED) if is_fact(name, metadata) => Self::Share,
            (None, LONGEST_OUTAGE | RECOVERY) if is_fact(name, metadata) => Self::Lengths,
            (None, _) => Self::Point,
        }
    }
}

/// The range in which a measured quantity is expected to lie. Depending on the kind of quantity, the bounds are
/// fractions, plain numbers or mean durations in seconds.
#[derive(Clone, PartialEq, Debug)]
pub struct ExpectedRange {
    /// The name of the quantity.
    pub name: &'static str,
    /// The inclusive lower and upper bounds.
    ends: [f64; 2],
    /// The range as written, such as `30%..45%`.
    pub text: String,
}

impl ExpectedRange {
    /// Parses the expected range for a quantity of this kind.
    ///
    /// # Errors
    /// Returns a description of the error and a suggested fix, separated by a semicolon.
    pub fn read(name: &'static str, sort: QuantityKind, text: &str) -> Result<Self, String> {
        let ends = match sort {
            QuantityKind::Point => chances(text),
            // Also accept percentages above 100%, because a ratio of two counts can be greater than 1.
            QuantityKind::Share => chances(text).or_else(|why| percentages(text).ok_or(why)),
            QuantityKind::Lengths => ends(text, |length: Duration| length.as_nanos() as f64 / 1e9),
            QuantityKind::Number => numbers(text, ""),
        };
        Ok(Self { name, ends: ends?, text: text.into() })
    }

    /// Whether a measured value is within the range.
    pub fn includes(&self, value: f64) -> bool {
        let [least, greatest] = self.ends;
        // Allow for rounding errors when the mean is exactly on a bound.
        let rounding = value.abs() * 1e-12;
        (least - rounding..=greatest + rounding).contains(&value)
    }

    /// Returns the values that are in both ranges, if there are any.
    pub(crate) fn intersection(&self, other: &Self) -> Option<Self> {
        let lower = if other.ends[0] > self.ends[0] { other } else { self };
        let upper = if other.ends[1] < self.ends[1] { other } else { self };
        let (from, to) = (lower.text.split("..").next()?, upper.text.rsplit("..").next()?);
        let ends = [lower.ends[0], upper.ends[1]];
        (ends[0] <= ends[1]).then(|| Self { name: self.name, ends, text: format!("{from}..{to}") })
    }

    /// Whether a measured value is above the range.
    pub fn is_exceeded_by(&self, value: f64) -> bool {
        value > self.ends[1] && !self.includes(value)
    }
}

fn ends<T>(text: &str, in_units: impl Fn(T) -> f64) -> Result<[f64; 2], String>
where
    InclusiveRange<T>: std::str::FromStr<Err: ToString>,
{
    let InclusiveRange { from, to } =
        text.parse::<InclusiveRange<T>>().map_err(|error| error.to_string())?;
    Ok([from, to].map(in_units))
}

fn chances(text: &str) -> Result<[f64; 2], String> {
    ends(text, |chance: Probability| f64::from(chance.ppm()) / 1e6)
}

fn percentages(text: &str) -> Option<[f64; 2]> {
    Some(numbers(text, "%").ok().filter(|[least, _]| *least >= 0.0)?.map(|end| end / 100.0))
}

fn numbers(text: &str, unit: &str) -> Result<[f64; 2], String> {
    let (from, to) = text.split_once("..").unwrap_or((text, text));
    let number =
        |text: &str| text.trim().strip_suffix(unit)?.trim().replace('_', "").parse::<f64>().ok();
    match number(from).zip(number(to)) {
        Some((from, to)) if from <= to => Ok([from, to]),
        Some((from, to)) => Err(format!("the range is reversed; write `{to}..{from}`")),
        None => Err(format!(
            "`{text}` is not a range of numbers; write two numbers separated by two dots, such \
             as `4..8`"
        )),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn expected_values_have_the_unit_of_their_quantity() {
        let read = |sort, text| ExpectedRange::read("x", sort, text);
        let includes = |sort, text, value| read(sort, text).map(|range| range.includes(value));
        assert_eq!(includes(QuantityKind::Share, "30%..45%", 0.3), Ok(true));
        assert_eq!(includes(QuantityKind::Share, "90%..400%", 4.0), Ok(true));
        assert_eq!(includes(QuantityKind::Point, "30%..45%", 0.451), Ok(false));
        assert_eq!(includes(QuantityKind::Number, "4..8.5", 8.5), Ok(true));
        assert_eq!(includes(QuantityKind::Number, "1_000", 1_000.0), Ok(true));
        assert_eq!(includes(QuantityKind::Lengths, "10ms..20ms", 0.021), Ok(false));
        assert_eq!(includes(QuantityKind::Lengths, "300ms", 0.1 + 0.2), Ok(true));
        assert_eq!(includes(QuantityKind::Lengths, "300ms", 0.300_000_001), Ok(false));
        for (sort, text) in [
            (QuantityKind::Share, "0.3..0.45"),
            (QuantityKind::Point, "400%"),
            (QuantityKind::Number, "30%"),
            (QuantityKind::Number, "8..4"),
            (QuantityKind::Number, "NaN"),
            (QuantityKind::Lengths, "10..20"),
        ] {
            assert!(read(sort, text).is_err_and(|why| why.contains("; ")), "{text}");
        }
    }
}
