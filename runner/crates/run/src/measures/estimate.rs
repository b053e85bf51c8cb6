//! Estimates a quantity's value, error and distribution over a sweep.
//!
//! Runs are statistically independent, but the events within a run are not. A fraction or mean is therefore treated as
//! the ratio of two sums over all runs, and its standard error is computed with the formula for a ratio estimator
//! (Cochran 1977, §2.11 and §6.4). Runs are added in seed order, so that floating-point rounding does not depend on the
//! number of threads.

#![expect(clippy::float_arithmetic, reason = "these are statistics")]

use std::fmt;

use sim_core::{Duration, Time};

use crate::measures::histogram::Histogram;
use crate::measures::measure::{MeasuredQuantity, MeasuredValue, QuantityKind};

/// The estimate of a quantity from the runs of a sweep.
#[derive(Clone, Debug)]
pub struct Estimate {
    /// The quantity being estimated.
    pub measure: MeasuredQuantity,
    /// The distribution of the measured durations or, for a coverage point, of the times at which it was first reached.
    pub lengths: Histogram,
    /// Whether the value is the greatest of the `lengths` instead of their mean. A maximum has no confidence interval.
    pub is_maximum: bool,
    runs: f64,
    /// Each run contributes a numerator and a denominator to the estimate. `part` is the sum of the numerators, and
    /// `whole` is the sum of the denominators. The next three fields are the sums of their squares and of their
    /// products.
    part: f64,
    whole: f64,
    part_squared: f64,
    whole_squared: f64,
    product: f64,
}

/// A normally distributed value lies within this many standard deviations of its mean with a probability of 95 %.
const Z_95: f64 = 1.959_964;

impl Estimate {
    /// Creates an estimate to which no run has been added yet.
    #[must_use]
    pub fn new(measure: MeasuredQuantity) -> Self {
        Self {
            measure,
            lengths: Histogram::default(),
            is_maximum: false,
            runs: 0.0,
            part: 0.0,
            whole: 0.0,
            part_squared: 0.0,
            whole_squared: 0.0,
            product: 0.0,
        }
    }

    /// Adds the value that was measured in one run.
    pub fn add(&mut self, reading: &MeasuredValue) {
        match reading {
            MeasuredValue::Reached(when) => {
                when.iter().for_each(|when| self.lengths.add(when.since(Time::ZERO)));
            }
            MeasuredValue::Ratio(..) => {}
            MeasuredValue::Lengths(lengths) => {
                lengths.iter().for_each(|&length| self.lengths.add(length));
            }
        }
        self.add_terms(reading.terms());
    }

    /// Adds one run's numerator and denominator, without updating the histogram.
    pub fn add_terms(&mut self, [part, whole]: [f64; 2]) {
        self.runs += 1.0;
        self.part += part;
        self.whole += whole;
        self.part_squared += part * part;
        self.whole_squared += whole * whole;
        self.product += part * whole;
    }

    /// Returns the estimated value, or `None` if there is no data. Depending on the quantity, the value is a fraction,
    /// a plain number, or a duration in seconds.
    #[must_use]
    pub fn value(&self) -> Option<f64> {
        let longest = self.is_maximum.then(|| seconds(self.lengths.longest()));
        (self.whole > 0.0).then(|| longest.unwrap_or(self.part / self.whole))
    }

    /// The 95% confidence interval. Coverage points use the Wilson score interval (Wilson 1927), which is valid even if
    /// no run or every run reached the point.
    #[must_use]
    pub fn interval(&self) -> Option<[f64; 2]> {
        let value = self.value()?;
        if self.measure.sort != QuantityKind::Point {
            let reach = Z_95 * self.error()?;
            return Some([value - reach, value + reach]);
        }
        let square = Z_95 * Z_95 / self.runs;
        let middle = (value + square / 2.0) / (1.0 + square);
        let spread = (value * (1.0 - value) * square + square * square / 4.0).sqrt();
        let reach = spread / (1.0 + square);
        Some([(middle - reach).max(0.0), (middle + reach).min(1.0)])
    }

    /// Returns the number of standard errors by which the estimate exceeds its theoretical prediction. Returns `None`
    /// if there is no prediction, or if the standard error is zero or unknown.
    #[must_use]
    pub fn deviation(&self) -> Option<f64> {
        let (prediction, _) = self.measure.prediction?;
        let error = match self.measure.sort {
            QuantityKind::Point => (prediction * (1.0 - prediction) / self.runs).sqrt(),
            QuantityKind::Share | QuantityKind::Number | QuantityKind::Lengths => self.error()?,
        };
        (error > 0.0).then_some((self.value()? - prediction) / error)
    }

    /// Returns the deviation from the theoretical prediction, but only if it is so large that it would occur by chance
    /// in fewer than 1 in 100,000 sweeps. Always returns `None` if there are too few runs to estimate the standard
    /// deviation reliably.
    pub fn contradiction(&self) -> Option<f64> {
        const FAR: f64 = 5.0;
        const ENOUGH: f64 = 50.0;
        self.deviation().filter(|deviation| deviation.abs() > FAR && self.runs >= ENOUGH)
    }

    /// Returns the cumulative distribution as (duration in seconds, fraction) pairs. For a coverage point, each pair
    /// gives the fraction of runs that reached the point within that duration.
    pub fn within(&self) -> impl Iterator<Item = (f64, f64)> + '_ {
        let steps = self.lengths.steps();
        steps.map(|(length, upto)| (seconds(length), upto as f64 / self.whole))
    }

    /// Returns the standard error of the estimate, or `None` if there is no data or only one run.
    fn error(&self) -> Option<f64> {
        let value = self.value().filter(|_| !self.is_maximum)?;
        let squares =
            self.part_squared - 2.0 * value * self.product + value * value * self.whole_squared;
        let variance = squares.max(0.0) * self.runs / (self.runs - 1.0);
        (self.runs > 1.0).then(|| variance.sqrt() / self.whole)
    }
}

/// Formats the estimate with as many digits as its margin of error justifies. Prints nothing if there is no data.
impl fmt::Display for Estimate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Some(value) = self.value() else { return Ok(()) };
        let scale = DisplayUnit::of(self.measure.sort, value);
        let spread = self.interval().map_or(0.0, |[low, high]| (high - low) / 2.0);
        f.write_str(&scale.show_with_error(value, spread))
    }
}

/// The unit in which numbers are shown.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct DisplayUnit {
    /// The factor that converts a fraction, or a duration in seconds, to this unit.
    pub factor: f64,
    /// The suffix of a displayed value.
    pub unit: &'static str,
}

impl DisplayUnit {
    /// Chooses a unit in which `value` is easy to read.
    pub fn of(sort: QuantityKind, value: f64) -> Self {
        let (factor, unit) = match sort {
            QuantityKind::Point | QuantityKind::Share => (100.0, "%"),
            QuantityKind::Number => (1.0, ""),
            QuantityKind::Lengths if value >= 1.0 => (1.0, "s"),
            QuantityKind::Lengths if value >= 1e-3 => (1e3, "ms"),
            QuantityKind::Lengths => (1e6, "us"),
        };
        Self { factor, unit }
    }

    /// The number of decimal places needed to show two significant digits of `error`.
    pub fn decimals(self, error: f64) -> usize {
        let shown = |least: &f64| error * self.factor >= *least;
        [10.0, 1.0, 0.1, 0.01].iter().position(shown).unwrap_or(4)
    }

    /// Formats a value with as many decimal places as its margin of error justifies. If the error is negligible,
    /// trailing zeros are dropped.
    pub fn show_with_error(self, value: f64, error: f64) -> String {
        let shown = self.show(value, self.decimals(error));
        if error * self.factor >= 0.000_05 {
            return shown;
        }
        let number = shown.trim_end_matches(self.unit).trim_end_matches('0').trim_end_matches('.');
        format!("{number}{}", self.unit)
    }

    /// Formats a value with its unit.
    pub fn show(self, value: f64, decimals: usize) -> String {
        // Adding zero turns -0.0 into 0.0.
        format!("{:.decimals$}{}", value * self.factor + 0.0, self.unit)
    }
}

impl MeasuredValue {
    /// Returns the numerator and denominator that this run contributes to the overall ratio.
    pub fn terms(&self) -> [f64; 2] {
        match self {
            Self::Reached(when) => [f64::from(u8::from(when.is_some())), 1.0],
            Self::Ratio(part, whole) => [*part as f64, *whole as f64],
            Self::Lengths(lengths) => {
                [lengths.iter().map(|length| seconds(*length)).sum(), lengths.len() as f64]
            }
        }
    }
}

/// Converts a duration to seconds.
fn seconds(length: Duration) -> f64 {
    length.as_nanos() as f64 / 1e9
}

#[cfg(test)]
mod tests {
    use super::*;

    fn estimate(
        sort: QuantityKind,
        prediction: f64,
        readings: impl IntoIterator<Item = MeasuredValue>,
    ) -> Estimate {
        let mut estimate = Estimate::new(MeasuredQuantity {
            name: "x",
            sort,
            prediction: Some((prediction, "me")),
        });
        readings.into_iter().for_each(|reading| estimate.add(&reading));
        estimate
    }

    fn assert_close(value: Option<f64>, expected: f64) {
        assert!(
            value.is_some_and(|value| (value - expected).abs() < 1e-4),
            "{value:?}, not {expected}"
        );
    }

    #[test]
    fn how_many_runs_reach_a_point_lies_within_wilsons_interval() {
        let reached = |run| MeasuredValue::Reached((run < 10).then_some(Time::from_nanos(run)));
        let found = estimate(QuantityKind::Point, 0.2, (0..100).map(reached));
        assert_close(found.value(), 0.1);
        // For 10 successes in 100 trials, the Wilson interval is known to range from 0.0552 to 0.1744.
        assert_close(found.interval().map(|bounds| bounds[0]), 0.05523);
        assert_close(found.interval().map(|bounds| bounds[1]), 0.17437);
        assert_close(found.deviation(), -2.5);
        assert_eq!(found.lengths.count(), 10);
        let never =
            estimate(QuantityKind::Point, 0.0, (0..100).map(|_| MeasuredValue::Reached(None)));
        assert_eq!((never.value(), never.deviation()), (Some(0.0), None));
        assert_close(never.interval().map(|bounds| bounds[1]), 0.03699);
    }

    #[test]
    fn the_error_of_a_mean_depends_on_the_variance_between_runs() {
        let lengths = |secs: &[u64]| {
            MeasuredValue::Lengths(secs.iter().map(|&secs| Duration::from_secs(secs)).collect())
        };
        // Each of the two runs measures the same duration twice, so there are four measurements but only two
        // independent samples.
        let found = estimate(QuantityKind::Lengths, 1.0, [lengths(&[1, 1]), lengths(&[3, 3])]);
        assert_close(found.value(), 2.0);
        assert_close(found.deviation(), 1.0);
        let agreed = estimate(
            QuantityKind::Number,
            1.0,
            [MeasuredValue::Ratio(4, 2), MeasuredValue::Ratio(6, 3)],
        );
        assert_eq!((agreed.interval(), agreed.deviation()), (Some([2.0, 2.0]), None));
        let alone = estimate(QuantityKind::Share, 1.0, [MeasuredValue::Ratio(1, 2)]);
        assert_eq!((alone.value(), alone.interval()), (Some(0.5), None));
        assert_eq!(estimate(QuantityKind::Share, 1.0, []).value(), None);
    }
}
