//! Parses durations, delays and clock jumps.

use std::str::FromStr;

use super::{ClockJump, InclusiveRange, ParseNumberError, ParseQuantityError, scaled, split};
use crate::values::chance::DelayDistribution;
use crate::values::time::Duration;

impl FromStr for Duration {
    type Err = ParseQuantityError;

    fn from_str(text: &str) -> Result<Self, ParseQuantityError> {
        let (number, unit) = split(text);
        if let Some(positive) = text.strip_prefix('-') {
            return Err(ParseQuantityError::new(
                "a duration cannot be negative",
                format!(
                    "write a number followed by a unit, such as `{}`",
                    or_example(positive, "50ms")
                ),
            ));
        }
        if number.is_empty() {
            return Err(ParseQuantityError::new(
                format!("`{text}` is not a duration"),
                format!("write a number followed by a unit ({UNIT_NAMES}), such as `50ms`"),
            ));
        }
        let Some((_, nanos)) = UNITS.into_iter().find(|(name, _)| *name == unit) else {
            return Err(unknown_unit(text, number, unit));
        };
        match scaled(number, nanos) {
            Ok(nanos) => Ok(Self::from_nanos(nanos)),
            Err(ParseNumberError::NotANumber) => Err(ParseQuantityError::new(
                format!("`{number}` is not a number"),
                "write a number followed by a unit, such as `50ms` or `1.5s`",
            )),
            Err(ParseNumberError::TooFine) => Err(ParseQuantityError::new(
                format!("`{text}` is not a whole number of nanoseconds"),
                "the resolution of simulated time is `1ns`",
            )),
            Err(ParseNumberError::TooLarge) => Err(ParseQuantityError::new(
                format!("`{text}` is too long"),
                "durations are limited to 584 years, and runs to 100 years (`876_000h`)",
            )),
        }
    }
}

fn unknown_unit(text: &str, number: &str, unit: &str) -> ParseQuantityError {
    let meant = match unit.trim().to_lowercase().as_str() {
        "" if unit.is_empty() => {
            return ParseQuantityError::new(
                format!("`{text}` has no unit"),
                format!("add a unit, as in `{number}ms` or `{number}s`"),
            );
        }
        "m" => {
            return ParseQuantityError::new(
                "`m` could mean minutes or milliseconds",
                format!("write `{number}min` or `{number}ms`"),
            );
        }
        "ns" | "nanos" | "nsec" => "ns",
        "us" | "µs" | "μs" | "usec" | "micros" => "us",
        "ms" | "msec" | "millis" => "ms",
        "s" | "sec" | "secs" | "second" | "seconds" => "s",
        "min" | "mins" | "minute" | "minutes" => "min",
        "h" | "hr" | "hour" | "hours" => "h",
        "%" | "ppm" => {
            return ParseQuantityError::new(
                format!("`{text}` is a proportion, but a duration is expected here"),
                format!("write a number followed by a unit ({UNIT_NAMES}), such as `50ms`"),
            );
        }
        _ => {
            return ParseQuantityError::new(
                format!("`{unit}` is not a unit of time"),
                format!("write a single number followed by a unit ({UNIT_NAMES}), such as `50ms`"),
            );
        }
    };
    ParseQuantityError::new(
        format!("`{}` is not a unit of time", unit.trim()),
        format!("did you mean `{number}{meant}`? The units are {UNIT_NAMES}"),
    )
}

impl FromStr for ClockJump {
    type Err = ParseQuantityError;

    fn from_str(text: &str) -> Result<Self, ParseQuantityError> {
        let (sign, length) = match text.as_bytes().first() {
            Some(b'+') => (1, &text[1..]),
            Some(b'-') => (-1, &text[1..]),
            _ => {
                let length = or_example(text, "2s");
                return Err(ParseQuantityError::new(
                    format!("`{text}` has no sign"),
                    format!("write `+{length}` to jump forwards or `-{length}` to jump backwards"),
                ));
            }
        };
        let nanos = length.parse::<Duration>()?.as_nanos();
        match i64::try_from(nanos) {
            Ok(nanos) => Ok(Self(sign * nanos)),
            Err(_) => Err(ParseQuantityError::new(
                format!("`{text}` is too large for a clock jump"),
                "a clock can jump by at most 292 years",
            )),
        }
    }
}

/// Parses the format that [`DelayDistribution`] prints: `5ms`, `1ms..10ms`, `mean 5ms max 100ms`,
/// `median 5ms p99 40ms max 1s`.
impl FromStr for DelayDistribution {
    type Err = ParseQuantityError;

    fn from_str(text: &str) -> Result<Self, ParseQuantityError> {
        if !text.starts_with("me") {
            let InclusiveRange { from, to } = text.parse()?;
            return Ok(if from == to { Self::Fixed(from) } else { Self::Uniform { from, to } });
        }
        let mut shape = DelayParameters::default();
        let mut words = text.split_whitespace();
        while let Some(word) = words.next() {
            let slot = shape.slot(word).ok_or_else(|| not_a_delay(text))?;
            *slot = Some(words.next().ok_or_else(|| not_a_delay(text))?.parse()?);
        }
        shape.delay()
    }
}

fn not_a_delay(text: &str) -> ParseQuantityError {
    ParseQuantityError::new(format!("`{text}` is not a delay"), DELAY_FORMS)
}

/// The parameters that were given for an exponential or log-normal delay, as in `mean 5ms max 100ms`.
#[derive(Clone, Copy, Default, Debug)]
pub(crate) struct DelayParameters {
    mean: Option<Duration>,
    median: Option<Duration>,
    p99: Option<Duration>,
    max: Option<Duration>,
}

impl DelayParameters {
    #[cfg(feature = "serde")]
    pub(crate) const PARTS: &'static [&'static str] = &["mean", "median", "p99", "max"];

    pub(crate) fn slot(&mut self, part: &str) -> Option<&mut Option<Duration>> {
        Some(match part {
            "mean" => &mut self.mean,
            "median" => &mut self.median,
            "p99" => &mut self.p99,
            "max" => &mut self.max,
            _ => return None,
        })
    }

    pub(crate) fn delay(self) -> Result<DelayDistribution, ParseQuantityError> {
        let max = self.max.unwrap_or(Duration::MAX);
        let delay = match (self.mean, self.median, self.p99) {
            (Some(mean), None, None) => DelayDistribution::Exponential { mean, max },
            (None, Some(median), Some(p99)) => {
                if median.is_zero() || p99 < median {
                    return Err(ParseQuantityError::new(
                        format!("no distribution has a median of {median} and a p99 of {p99}"),
                        "the median must be above zero and no greater than the p99, as in \
                         `{ median: 5ms, p99: 40ms }`",
                    ));
                }
                DelayDistribution::LogNormal { median, p99, max }
            }
            (None, Some(_), None) => {
                return Err(ParseQuantityError::new(
                    "a delay with a median also needs a p99",
                    DELAY_FORMS,
                ));
            }
            _ => return Err(ParseQuantityError::new("this is not a valid delay", DELAY_FORMS)),
        };
        let (name, middle, right) = match (self.mean, self.median, self.p99) {
            (None, Some(median), Some(p99)) => {
                ("median", median, format!("{{ median: {median}, p99: {p99}, max: {p99} }}"))
            }
            (mean, ..) => {
                let mean = mean.unwrap_or_default();
                ("mean", mean, format!("{{ mean: {mean}, max: {mean} }}"))
            }
        };
        if max < middle {
            return Err(ParseQuantityError::new(
                format!("the maximum ({max}) is less than the {name} ({middle})"),
                format!("the maximum caps the delay, so raise it, as in `{right}`"),
            ));
        }
        Ok(delay)
    }
}

/// Returns `text` if it is a valid duration, and `example` otherwise.
fn or_example<'a>(text: &'a str, example: &'a str) -> &'a str {
    if text.parse::<Duration>().is_ok() { text } else { example }
}

const UNITS: [(&str, u64); 6] = [
    ("ns", 1),
    ("us", 1_000),
    ("ms", 1_000_000),
    ("s", 1_000_000_000),
    ("min", 60_000_000_000),
    ("h", 3_600_000_000_000),
];
const UNIT_NAMES: &str = "ns, us, ms, s, min, h";
const DELAY_FORMS: &str = "write a delay as `5ms`, `1ms..10ms`, `{ mean: 5ms, max: 100ms }` \
                           or `{ median: 5ms, p99: 40ms, max: 1s }`";
