//! Formats estimates for display and for machine-readable output.

#![expect(clippy::float_arithmetic, reason = "these are statistics")]

use serde::Serialize;
use sim_core::Duration;
use sim_run::measures::estimate::{DisplayUnit, Estimate};
use sim_run::measures::measure::{MeasuredQuantity, QuantityKind};
use sim_text::durations::rough;
use sim_text::words::grouped;

/// An estimate in serializable form. Fractions are between 0 and 1, and durations are in seconds. Distributions are
/// always stored as durations, so a plain number is encoded as that many seconds: for example, 3 hops is stored as 3 s.
#[derive(Clone, Serialize)]
pub struct EstimateReport {
    pub(crate) name: &'static str,
    pub(crate) value: Option<f64>,
    /// The lower bound of the 95% confidence interval, if it is known. `high` is the upper bound.
    pub(crate) low: Option<f64>,
    pub(crate) high: Option<f64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    #[serde(rename = "law")]
    pub(crate) prediction: Option<Prediction>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) lengths_ns: Option<Percentiles>,
    #[serde(skip)]
    pub(crate) sort: QuantityKind,
    /// The cumulative distribution. See [`Estimate::within`].
    #[serde(skip)]
    pub(crate) within: Vec<(f64, f64)>,
}

/// The theoretical prediction for a quantity.
#[derive(Clone, Copy, Serialize)]
pub(crate) struct Prediction {
    pub(crate) value: f64,
    pub(crate) source: &'static str,
    /// How many standard deviations the measured value is above the prediction.
    pub(crate) sigmas: Option<f64>,
}

/// Percentiles of a duration, or of the time at which runs first reached a coverage point.
#[derive(Clone, Copy, Serialize)]
pub(crate) struct Percentiles {
    pub(crate) p50: u64,
    pub(crate) p90: u64,
    pub(crate) p99: u64,
    pub(crate) max: u64,
}

impl EstimateReport {
    /// Extracts the reported values from an estimate.
    pub fn of(estimate: &Estimate) -> Self {
        let (measure, lengths) = (&estimate.measure, &estimate.lengths);
        let [p50, p90, p99] = [500, 900, 990].map(|permille| lengths.permille(permille));
        let interval = estimate.interval();
        let prediction =
            |(value, source)| Prediction { value, source, sigmas: estimate.deviation() };
        Self {
            name: measure.name,
            value: estimate.value(),
            low: interval.map(|[low, _]| low),
            high: interval.map(|[_, high]| high),
            prediction: measure.prediction.map(prediction),
            lengths_ns: p50.zip(p90).zip(p99).map(|((p50, p90), p99)| Percentiles {
                p50: p50.as_nanos(),
                p90: p90.as_nanos(),
                p99: p99.as_nanos(),
                max: lengths.longest().as_nanos(),
            }),
            sort: measure.sort,
            within: estimate.within().collect(),
        }
    }

    /// The suffixes of the CSV column names, one for each field that [`record`](Self::record) returns.
    pub(crate) const RECORD: [&'static str; 7] =
        ["", " low", " high", " law", " sigmas", " p50", " p99"];

    /// Formats the estimate as CSV fields. Unknown values are left empty.
    pub(crate) fn record(&self) -> [String; 7] {
        let number =
            |number: Option<f64>| number.map_or_else(String::new, |number| format!("{number:.6}"));
        let seconds = |nanos: u64| nanos as f64 / 1e9;
        let sigmas = self.prediction.and_then(|prediction| prediction.sigmas);
        [
            number(self.value),
            number(self.low),
            number(self.high),
            number(self.prediction.map(|prediction| prediction.value)),
            sigmas.map_or_else(String::new, |sigmas| format!("{sigmas:.2}")),
            number(self.lengths_ns.map(|lengths| seconds(lengths.p50))),
            number(self.lengths_ns.map(|lengths| seconds(lengths.p99))),
        ]
    }

    /// Reads the value, confidence interval and prediction of a quantity from a row of a grid's CSV table, which is all
    /// that a plot of its values needs. `field` returns the number in the column with the given name.
    pub fn from_table(quantity: &MeasuredQuantity, field: impl Fn(&str) -> Option<f64>) -> Self {
        let [value, low, high, predicted, sigmas, ..] =
            Self::RECORD.map(|suffix| field(&format!("{}{suffix}", quantity.name)));
        let prediction = |(value, (_, source))| Prediction { value, source, sigmas };
        Self {
            name: quantity.name,
            value,
            low,
            high,
            prediction: predicted.zip(quantity.prediction).map(prediction),
            lengths_ns: None,
            sort: quantity.sort,
            within: Vec::new(),
        }
    }

    /// The upper bound of the confidence interval, limited to 100% for a share.
    pub(crate) fn plausible_high(&self) -> Option<f64> {
        let is_share =
            self.sort == QuantityKind::Share && self.value.is_some_and(|value| value <= 1.0);
        self.high.map(|high| if is_share { high.min(1.0) } else { high })
    }

    /// Formats the value, confidence interval and prediction. The number of digits shown depends on the margin of
    /// error.
    pub(crate) fn shown(&self) -> FormattedEstimate {
        let none = || String::from("–");
        let scale = DisplayUnit::of(self.sort, self.value.unwrap_or(0.0));
        let spread = self.high.zip(self.low).map(|(high, low)| (high - low) / 2.0);
        let show = |value| scale.show_with_error(value, spread.unwrap_or(0.0));
        // Clamp the confidence interval to the range of possible values. It is based on a normal approximation, which
        // can fall outside that range when there are few runs.
        let ends = self.low.zip(self.plausible_high());
        let ends = ends.map(|(low, high)| (show(low.max(0.0)), show(high)));
        FormattedEstimate {
            value: self.value.map_or_else(none, show),
            interval: ends
                .filter(|(low, high)| low != high)
                .map(|(low, high)| format!("{low}..{high}")),
            prediction: self.prediction.map(|prediction| show(prediction.value)),
            sigmas: self
                .prediction
                .and_then(|prediction| prediction.sigmas)
                .map(|sigmas| format!("{sigmas:+.1}σ")),
            lengths: self.lengths_ns.map(|lengths| {
                let known = [lengths.p50, lengths.p99, lengths.max].map(Duration::from_nanos);
                known.map(|length| match self.sort {
                    // A plain number is stored as that many seconds, so convert it back.
                    QuantityKind::Number => grouped(length.as_nanos() / 1_000_000_000),
                    QuantityKind::Point | QuantityKind::Share | QuantityKind::Lengths => {
                        rough(length)
                    }
                })
            }),
        }
    }
}

/// An estimate formatted for display.
pub(crate) struct FormattedEstimate {
    pub(crate) value: String,
    /// The 95% confidence interval, or `None` if it is unknown or every run produced the same value.
    pub(crate) interval: Option<String>,
    pub(crate) prediction: Option<String>,
    pub(crate) sigmas: Option<String>,
    /// The median, 99th percentile and maximum of the measured samples. For a coverage point, the samples are the times
    /// at which runs first reached it. `None` if there are no samples.
    pub(crate) lengths: Option<[String; 3]>,
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim_run::measures::measure::MeasuredValue;

    #[test]
    fn precision_matches_the_error() {
        let prediction = Some((0.2735, "Rosenfeld 2012"));
        let shown = |sort, readings: &mut dyn Iterator<Item = MeasuredValue>| {
            let mut estimate = Estimate::new(MeasuredQuantity { name: "x", sort, prediction });
            readings.for_each(|reading| estimate.add(&reading));
            let FormattedEstimate { value, interval, prediction, sigmas, lengths } =
                EstimateReport::of(&estimate).shown();
            let lengths = lengths.map(|lengths| lengths.join(" "));
            [Some(value), interval, prediction, sigmas, lengths].map(Option::unwrap_or_default)
        };
        let point =
            |run| MeasuredValue::Reached((run < 274).then_some(sim_core::Time::from_nanos(run)));
        assert_eq!(
            shown(QuantityKind::Point, &mut (0..1_000).map(point)),
            ["27.4%", "24.7%..30.2%", "27.4%", "+0.0σ", "139ns 271ns 273ns"]
        );
        let length = |ms| MeasuredValue::Lengths(vec![Duration::from_millis(ms)]);
        assert_eq!(
            shown(QuantityKind::Lengths, &mut (200..300).map(length))[..2],
            ["249.5ms", "243.8ms..255.2ms"]
        );
        let hops = |hops| MeasuredValue::Lengths(vec![Duration::from_secs(hops)]);
        let shown_hops = shown(QuantityKind::Number, &mut (1..=9).map(hops));
        assert_eq!([&shown_hops[0], &shown_hops[4]], ["5.0", "5 9 9"]);
        assert_eq!(shown(QuantityKind::Share, &mut std::iter::empty())[..2], ["–", ""]);

        let shares = |parts: [u64; 3]| {
            shown(
                QuantityKind::Share,
                &mut parts.into_iter().map(|part| MeasuredValue::Ratio(part, 10)),
            )
        };
        assert_eq!(shares([0, 0, 9])[..2], ["30%", "0%..89%"], "no share is below 0 %");
        assert_eq!(shares([10, 10, 1])[..2], ["70%", "11%..100%"], "nor above 100 %");
        assert_eq!(shares([10, 10, 10])[..2], ["100%", ""]);
        assert_eq!(
            shown(QuantityKind::Lengths, &mut [0, 0].into_iter().map(length))[..2],
            ["0us", ""]
        );
    }
}
