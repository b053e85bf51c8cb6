//! The axes of a chart: their scales, ticks and titles.

use std::ops::Range;

use plotters::coord::ranged1d::{DefaultFormatting, KeyPointHint, Ranged};

/// The share of an axis that one character of a horizontal label takes up.
const CHARACTER: f64 = 0.016;

/// An axis with a linear or logarithmic scale.
#[derive(Clone)]
pub(super) struct Axis {
    range: Range<f64>,
    pub(super) is_logarithmic: bool,
    /// The value and the label of each tick.
    pub(super) ticks: Vec<(f64, String)>,
    pub(super) title: String,
}

impl Axis {
    fn new(range: Range<f64>, is_logarithmic: bool, ticks: impl IntoIterator<Item = f64>) -> Self {
        let ticks = ticks.into_iter().map(|value| (value, decimal(value))).collect();
        Self { range, is_logarithmic, ticks, title: String::new() }
    }

    /// A linear axis that includes `low` and `high`, with ticks at round numbers.
    pub(super) fn linear(low: f64, high: f64) -> Self {
        let high = if high > low { high } else { low + 1.0 };
        let step = round_numbers().find(|step| step * 8.0 >= high - low).unwrap_or(high - low);
        let (first, last) = ((low / step).floor(), (high / step).ceil());
        let ticks = (first as i64..=last as i64).map(|index| index as f64 * step);
        Self::new(first * step..last * step, false, ticks)
    }

    /// A logarithmic axis that includes the positive numbers `low` and `high`, with ticks at round numbers.
    pub(super) fn logarithmic(low: f64, high: f64) -> Self {
        // A wide range only has room for the powers of ten.
        let ticks = || round_numbers().step_by(if high > 1_000.0 * low { 3 } else { 1 });
        let first = ticks().take_while(|tick| *tick <= low).last().unwrap_or(low);
        let last = ticks().find(|tick| *tick >= high).unwrap_or(high);
        Self::new(first..last, true, ticks().filter(|tick| (first..=last).contains(tick)))
    }

    /// An axis with ticks at the values of a setting, of which at least two must differ. It is logarithmic if they span
    /// two orders of magnitude, and most of them would be crowded into the first tenth of a linear axis.
    pub(super) fn of_setting(values: &[f64]) -> Self {
        let mut values = values.to_vec();
        values.sort_by(f64::total_cmp);
        values.dedup();
        let [low, median, high] =
            [0, values.len() / 2, values.len() - 1].map(|index| values[index]);
        if low > 0.0 && high >= 100.0 * low && median - low < (high - low) / 10.0 {
            return Self::new(low / 1.3..high * 1.3, true, values);
        }
        let margin = (high - low) / 20.0;
        Self::new(low - margin..high + margin, false, values)
    }

    /// An axis on which each name is at its index.
    pub(super) fn of_names(names: &[&str]) -> Self {
        let ticks = names.iter().enumerate().map(|(index, &name)| (index as f64, name.into()));
        Self { ticks: ticks.collect(), ..Self::new(-0.5..names.len() as f64 - 0.5, false, []) }
    }

    /// Sets the title, as in `latency (ms, log scale)`. The unit may be empty.
    pub(super) fn titled(self, name: &str, unit: &str) -> Self {
        let title = match (unit, self.is_logarithmic) {
            ("", false) => name.into(),
            ("", true) => format!("{name} (log scale)"),
            (_, false) => format!("{name} ({unit})"),
            (_, true) => format!("{name} ({unit}, log scale)"),
        };
        Self { title, ..self }
    }

    /// Returns this axis without the ticks whose labels would overlap if it were horizontal.
    pub(super) fn without_overlaps(&self) -> Self {
        let (mut axis, mut free_from) = (self.clone(), f64::MIN);
        axis.ticks.retain(|(value, label)| {
            let (middle, half) = (self.share(*value), (label.len() + 1) as f64 * CHARACTER / 2.0);
            let fits = middle - half >= free_from;
            if fits {
                free_from = middle + half;
            }
            fits
        });
        axis
    }

    /// The label of the tick at `value`.
    pub(super) fn label(&self, value: f64) -> String {
        let tick = self.ticks.binary_search_by(|(tick, _)| tick.total_cmp(&value));
        tick.map_or_else(|_| String::new(), |index| self.ticks[index].1.clone())
    }

    /// The position of `value`, from 0 to 1. A confidence interval that reaches beyond the axis is cut off.
    fn share(&self, value: f64) -> f64 {
        let Range { start, end } = self.range;
        let [start, value, end] = [start, value.max(start).min(end), end]
            .map(|value| if self.is_logarithmic { value.ln() } else { value });
        (value - start) / (end - start)
    }
}

impl Ranged for Axis {
    type FormatOption = DefaultFormatting;
    type ValueType = f64;

    fn map(&self, value: &f64, (from, to): (i32, i32)) -> i32 {
        from + (self.share(*value) * f64::from(to - from)).round() as i32
    }

    fn key_points<Hint: KeyPointHint>(&self, hint: Hint) -> Vec<f64> {
        let ticks = self.ticks.iter().map(|(value, _)| *value);
        if hint.weight().allow_light_points() { Vec::new() } else { ticks.collect() }
    }

    fn range(&self) -> Range<f64> {
        self.range.clone()
    }
}

/// The numbers …, 0.5, 1, 2, 5, 10, 20, …, starting at a power of ten.
fn round_numbers() -> impl Iterator<Item = f64> {
    (0..30).flat_map(|power| [1u128, 2, 5].map(|digit| (digit * 10u128.pow(power)) as f64 / 1e9))
}

/// Formats a number without trailing zeros.
fn decimal(value: f64) -> String {
    format!("{value:.9}").trim_end_matches('0').trim_end_matches('.').into()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn labels(axis: &Axis) -> String {
        axis.ticks.iter().map(|(value, _)| axis.label(*value)).collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn a_setting_is_drawn_to_scale() {
        let nodes = [17.0, 3.0, 5.0, 9.0];
        let axis = Axis::of_setting(&nodes);
        assert_eq!(nodes.map(|value| axis.map(&value, (0, 154))), [147, 7, 27, 67]);
    }

    #[test]
    fn only_crowded_positive_values_get_a_logarithmic_scale() {
        let title = |values: &[f64]| Axis::of_setting(values).titled("x", "s").title;
        assert_eq!(title(&[10.0, 100.0, 1_000.0]), "x (s, log scale)");
        assert_eq!(title(&[1.0, 500.0, 1_000.0]), "x (s)");
        assert_eq!(title(&[0.0, 10.0, 1_000.0]), "x (s)");
    }

    #[test]
    fn ticks_are_round_and_do_not_overlap() {
        assert_eq!(labels(&Axis::linear(20.4, 29.3)), "20 22 24 26 28 30");
        assert_eq!(labels(&Axis::linear(0.0, 0.0)), "0 0.2 0.4 0.6 0.8 1");
        assert_eq!(labels(&Axis::logarithmic(0.6, 24.3)), "0.5 1 2 5 10 20 50");
        assert_eq!(labels(&Axis::of_setting(&[0.0, 1.0, 500.0]).without_overlaps()), "0 500");
    }
}
