//! Parses the quantities used in scenarios, such as `50ms`, `2%`, `1ms..10ms`, `50/s` and `-500ms`.
//!
//! Every quantity must have a unit. Values are never rounded, so it is an error to specify more precision than one
//! nanosecond or one part per million.

mod bandwidth;
mod durations;
mod probabilities;

use std::fmt;
use std::str::FromStr;

pub use self::bandwidth::Bandwidth;
#[cfg(feature = "serde")]
pub(crate) use self::durations::DelayParameters;
use crate::values::time::Duration;

/// An error from parsing a quantity. It is displayed as the problem and a suggested fix, separated by a semicolon.
///
/// ```
/// use sim_core::Duration;
///
/// let error = "5m".parse::<Duration>().expect_err("ambiguous");
/// assert_eq!(error.wrong, "`m` could mean minutes or milliseconds");
/// assert_eq!(error.right, "write `5min` or `5ms`");
/// ```
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ParseQuantityError {
    /// A description of the problem.
    pub wrong: String,
    /// A suggested fix. Any parts in backticks are valid replacements for the input.
    pub right: String,
}

impl ParseQuantityError {
    fn new(wrong: impl Into<String>, right: impl Into<String>) -> Self {
        Self { wrong: wrong.into(), right: right.into() }
    }
}

impl fmt::Display for ParseQuantityError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}; {}", self.wrong, self.right)
    }
}

impl std::error::Error for ParseQuantityError {}

/// A number of events per period of time, written as `50/s`, `30/min` or `1/2s`.
///
/// ```
/// use sim_core::internal::units::Rate;
/// use sim_core::Duration;
///
/// let rate: Rate = "50/s".parse()?;
/// assert_eq!((rate.times, rate.per), (50, Duration::from_secs(1)));
/// // Each of three clients sends a request every 60 ms.
/// assert_eq!(rate.gap(3), Some(Duration::from_millis(60)));
/// # Ok::<(), sim_core::ParseQuantityError>(())
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Rate {
    /// The number of events per period. Must not be zero.
    pub times: u64,
    /// The length of the period.
    pub per: Duration,
}

impl Rate {
    /// Returns the mean interval between events at each source, if the rate is split evenly among `sources` sources.
    /// Returns `None` if the interval is shorter than a nanosecond or longer than [`Duration::MAX`].
    ///
    /// # Panics
    ///
    /// Panics if `times` is zero. A parsed rate always has a nonzero `times`.
    #[must_use]
    pub fn gap(self, sources: u32) -> Option<Duration> {
        let nanos = u128::from(self.per.as_nanos()) * u128::from(sources) / u128::from(self.times);
        let nanos = u64::try_from(nanos).ok().filter(|&nanos| nanos > 0)?;
        Some(Duration::from_nanos(nanos))
    }
}

/// An inclusive range, such as `1ms..10ms`. A single value is parsed as a range with equal bounds.
///
/// ```
/// use sim_core::chance::Probability;
/// use sim_core::internal::units::InclusiveRange;
/// use sim_core::Duration;
///
/// let (from, to) = (Duration::from_millis(1), Duration::from_millis(10));
/// assert_eq!("1ms..10ms".parse(), Ok(InclusiveRange { from, to }));
/// assert_eq!("10ms".parse(), Ok(InclusiveRange { from: to, to }));
/// assert!("20%..5%".parse::<InclusiveRange<Probability>>().is_err(), "it is reversed");
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct InclusiveRange<T> {
    /// The lower end.
    pub from: T,
    /// The upper end.
    pub to: T,
}

/// The magnitude of a clock drift, in parts per million. It can also be written as a time per `s`, `min`, `h` or `day`,
/// if that is a whole number of parts per million.
///
/// ```
/// use sim_core::internal::units::PartsPerMillion;
///
/// assert_eq!("200ppm".parse(), Ok(PartsPerMillion(200)));
/// assert_eq!("1ms/s".parse(), Ok(PartsPerMillion(1_000)));
/// assert_eq!("864ms/day".parse(), Ok(PartsPerMillion(10)));
/// assert!("200".parse::<PartsPerMillion>().is_err(), "a drift needs a unit");
/// ```
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Hash)]
pub struct PartsPerMillion(pub u32);

impl fmt::Display for PartsPerMillion {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}ppm", self.0)
    }
}

/// A signed clock jump in nanoseconds, written as `+2s` or `-500ms`.
///
/// ```
/// use sim_core::internal::units::ClockJump;
///
/// assert_eq!("-500ms".parse(), Ok(ClockJump(-500_000_000)));
/// assert!("500ms".parse::<ClockJump>().is_err(), "it has no sign");
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ClockJump(pub i64);

/// The rate at which a clock drifts, in parts per million. It is written as `+50ppm` for a fast clock or `-50ppm` for a
/// slow clock.
///
/// ```
/// use sim_core::internal::units::ClockDrift;
///
/// assert_eq!("-50ppm".parse(), Ok(ClockDrift(-50)));
/// assert!("50ppm".parse::<ClockDrift>().is_err(), "it has no sign");
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ClockDrift(pub i32);

impl FromStr for Rate {
    type Err = ParseQuantityError;

    fn from_str(text: &str) -> Result<Self, ParseQuantityError> {
        let right = "a rate is a count per unit of time, such as `50/s`, `30/min` or `1/2s`";
        let Some((times, per)) = text.split_once('/') else {
            return Err(match split(text) {
                (number, "") if !number.is_empty() => ParseQuantityError::new(
                    format!("`{text}` has no unit"),
                    format!("add a unit of time, as in `{number}/s`"),
                ),
                _ => ParseQuantityError::new(format!("`{text}` is not a rate"), right),
            });
        };
        let (times, per) = (times.trim(), per.trim());
        let Ok(times) = scaled(times, 1) else {
            return Err(ParseQuantityError::new(format!("`{times}` is not a whole number"), right));
        };
        if times == 0 {
            return Err(ParseQuantityError::new("a rate cannot be zero", right));
        }
        let with_number = if per.starts_with(|c: char| c.is_ascii_digit()) { "" } else { "1" };
        let per: Duration = format!("{with_number}{per}").parse().map_err(|_| {
            ParseQuantityError::new(format!("`{per}` is not a unit of time"), right)
        })?;
        if per.is_zero() {
            return Err(ParseQuantityError::new(format!("`{text}` is an infinite rate"), right));
        }
        Ok(Self { times, per })
    }
}

impl<T> FromStr for InclusiveRange<T>
where
    T: FromStr<Err = ParseQuantityError> + PartialOrd + Copy + fmt::Display,
{
    type Err = ParseQuantityError;

    fn from_str(text: &str) -> Result<Self, ParseQuantityError> {
        let Some((from, to)) = text.split_once("..") else {
            let both = text.parse::<T>()?;
            return Ok(Self { from: both, to: both });
        };
        let (from, to) = (from.trim(), to.trim());
        let plain = to.trim_start_matches(['.', '=', ' ']);
        if from.is_empty() || to.is_empty() {
            return Err(ParseQuantityError::new(
                format!("the range `{text}` is missing a bound"),
                "a range needs two inclusive bounds, as in `1ms..10ms` or `0%..20%`",
            ));
        }
        if plain != to {
            return Err(ParseQuantityError::new(
                format!("`{text}` is not a range"),
                format!("separate the two inclusive bounds with two dots: `{from}..{plain}`"),
            ));
        }
        let upper = to.parse::<T>()?;
        let lower = from.parse::<T>().map_err(|error| {
            let with_unit = format!("{from}{}", split(to).1);
            match with_unit.parse::<T>() {
                Ok(_) if split(from).1.is_empty() => ParseQuantityError::new(
                    format!("`{from}` has no unit"),
                    format!("both bounds need a unit: `{with_unit}..{to}`"),
                ),
                _ => error,
            }
        })?;
        if lower > upper {
            return Err(ParseQuantityError::new(
                format!("the range `{text}` is reversed"),
                format!("put the lower bound first: `{upper}..{lower}`"),
            ));
        }
        Ok(Self { from: lower, to: upper })
    }
}

enum ParseNumberError {
    NotANumber,
    TooFine,
    TooLarge,
}

/// Parses a decimal number and multiplies it by `scale`, without rounding.
fn scaled(number: &str, scale: u64) -> Result<u64, ParseNumberError> {
    let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
    let well_formed = |digits: &str| {
        digits.bytes().all(|byte| byte.is_ascii_digit() || byte == b'_')
            && !digits.starts_with('_')
            && !digits.ends_with('_')
    };
    if whole.is_empty() || number.ends_with('.') || !well_formed(whole) || !well_formed(fraction) {
        return Err(ParseNumberError::NotANumber);
    }
    let mut value: u128 = 0;
    for digit in whole.bytes().filter(u8::is_ascii_digit) {
        value = value * 10 + u128::from(digit - b'0');
        if value > u128::from(u64::MAX) {
            return Err(ParseNumberError::TooLarge);
        }
    }
    value *= u128::from(scale);
    let mut place = u128::from(scale);
    for digit in fraction.bytes().filter(u8::is_ascii_digit).map(|byte| u128::from(byte - b'0')) {
        if place % 10 != 0 && digit != 0 {
            return Err(ParseNumberError::TooFine);
        }
        place /= 10;
        value += digit * place;
    }
    u64::try_from(value).map_err(|_| ParseNumberError::TooLarge)
}

/// Splits a string into its leading number and the rest.
fn split(text: &str) -> (&str, &str) {
    let number = |c: char| c.is_ascii_digit() || c == '_' || c == '.';
    text.split_at(text.find(|c| !number(c)).unwrap_or(text.len()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::values::chance::{DelayDistribution, Probability};

    fn wrong<T: FromStr<Err = ParseQuantityError>>(text: &str) -> String {
        text.parse::<T>().err().map_or_else(|| "accepted".into(), |error| error.to_string())
    }

    #[test]
    fn durations_are_exact_and_carry_their_unit() {
        let nanos = |text: &str| text.parse::<Duration>().map(Duration::as_nanos);
        assert_eq!(nanos("50ms"), Ok(50_000_000));
        assert_eq!(nanos("1.5s"), Ok(1_500_000_000));
        assert_eq!(nanos("1_000us"), Ok(1_000_000));
        assert_eq!(nanos("2min"), Ok(120_000_000_000));
        assert_eq!(nanos("0.000000001s"), Ok(1));
        assert_eq!(nanos("18446744073709551615ns"), Ok(u64::MAX));
        assert_eq!(wrong::<Duration>("50"), "`50` has no unit; add a unit, as in `50ms` or `50s`");
        assert_eq!(
            wrong::<Duration>("5m"),
            "`m` could mean minutes or milliseconds; write `5min` or `5ms`"
        );
        let mistaken = ["", "ms", "-5ms", "5 ms", "1.2.3s", "_5s", "5_s", ".5s", "5.s", "1s500ms"];
        for text in mistaken.into_iter().chain(["0.5ns", "18446744073709551616ns", "9999999999h"]) {
            assert_ne!(wrong::<Duration>(text), "accepted", "{text}");
        }
    }

    #[test]
    fn chances_parse_from_percent_and_ppm() {
        let ppm = |text: &str| text.parse::<Probability>().map(Probability::ppm);
        assert_eq!(ppm("2%"), Ok(20_000));
        assert_eq!(ppm("0.0001%"), Ok(1));
        assert_eq!(ppm("20ppm"), Ok(20));
        assert_eq!(ppm("100%"), Ok(1_000_000));
        assert_eq!(wrong::<Probability>("0.02"), "`0.02` has no unit; add a unit, as in `2%`");
        assert_eq!(wrong::<Probability>("3"), "`3` has no unit; add a unit, as in `3%`");
        assert_eq!(
            wrong::<Probability>("101%"),
            "`101%` is not a probability; the maximum is `100%`"
        );
        for text in ["", "%", "-1%", "2 %", "0.5ppm", "99999999999999999999%", "2ms"] {
            assert_ne!(wrong::<Probability>(text), "accepted", "{text}");
        }
    }

    #[test]
    fn ranges_have_two_ends_in_order() {
        let range = |text: &str| text.parse::<InclusiveRange<Duration>>();
        let ms = Duration::from_millis;
        assert_eq!(range("1ms..10ms"), Ok(InclusiveRange { from: ms(1), to: ms(10) }));
        assert_eq!(range("5ms"), Ok(InclusiveRange { from: ms(5), to: ms(5) }));
        assert_eq!(
            wrong::<InclusiveRange<Duration>>("1..10ms"),
            "`1` has no unit; both bounds need a unit: `1ms..10ms`"
        );
        assert_eq!(
            wrong::<InclusiveRange<Probability>>("20%..5%"),
            "the range `20%..5%` is reversed; put the lower bound first: `5%..20%`"
        );
        for text in ["..", "1ms..", "..1ms", "1ms...2ms", "1ms..=2ms", "1ms-2ms", "1ms..2"] {
            assert_ne!(wrong::<InclusiveRange<Duration>>(text), "accepted", "{text}");
        }
    }

    #[test]
    fn delays_round_trip() {
        let ms = Duration::from_millis;
        let delays = [
            DelayDistribution::Fixed(ms(5)),
            DelayDistribution::Uniform { from: ms(1), to: ms(10) },
            DelayDistribution::exponential(ms(5)),
            DelayDistribution::Exponential { mean: ms(5), max: ms(100) },
            DelayDistribution::LogNormal { median: ms(5), p99: ms(40), max: ms(1_000) },
        ];
        for delay in delays {
            assert_eq!(delay.to_string().parse(), Ok(delay));
        }
        for text in ["mean", "mean 5ms max", "median 5ms", "median 5ms p99 1ms", "mean 5ms max 1ms"]
        {
            assert_ne!(wrong::<DelayDistribution>(text), "accepted", "{text}");
        }
    }

    #[test]
    fn rates_jumps_and_drifts() {
        let rate: Rate = "50/s".parse().expect("a rate");
        assert_eq!(rate.gap(3), Some(Duration::from_millis(60)));
        assert_eq!("1/2s".parse(), Ok(Rate { times: 1, per: Duration::from_secs(2) }));
        assert_eq!(wrong::<Rate>("50"), "`50` has no unit; add a unit of time, as in `50/s`");
        assert_eq!("-500ms".parse(), Ok(ClockJump(-500_000_000)));
        assert_eq!("+2s".parse(), Ok(ClockJump(2_000_000_000)));
        assert_eq!(
            wrong::<ClockJump>("2s"),
            "`2s` has no sign; write `+2s` to jump forwards or `-2s` to jump backwards"
        );
        assert_eq!("200ppm".parse(), Ok(PartsPerMillion(200)));
        for text in ["0/s", "50/m", "/s", "50/", "1.5/s", "50/0s", "50Hz"] {
            assert_ne!(wrong::<Rate>(text), "accepted", "{text}");
        }
        for text in ["200", "1000000ppm", "2%", "ppm", "5ms/day"] {
            assert_ne!(wrong::<PartsPerMillion>(text), "accepted", "{text}");
        }
    }
}
