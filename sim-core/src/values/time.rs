//! Time and durations, in whole nanoseconds (rule 8 in the crate docs).

use std::fmt;
use std::ops::{Add, AddAssign, Sub};

/// An instant, in nanoseconds since the start of the run. It represents either the true simulated time or a reading of
/// a node's clock.
///
/// The maximum time is about 584 years. Addition and subtraction panic on overflow (rule 8 in the crate docs), whereas
/// [`since`](Self::since) and [`saturating_add`](Self::saturating_add) saturate.
///
/// ```
/// use sim_core::{Duration, Time};
///
/// let at = Time::ZERO + Duration::from_micros(16_313);
/// assert_eq!(at.to_string(), "16.313ms");
/// assert_eq!(at.since(Time::ZERO), Duration::from_micros(16_313));
/// assert_eq!(Time::ZERO.since(at), Duration::ZERO, "the result saturates at zero");
/// ```
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Time(u64);

/// A duration in nanoseconds. Parsed from a number with its unit, such as `50ms` or `1.5s`.
///
/// Addition and subtraction panic on overflow (rule 8 in the crate docs); [`saturating_add`](Self::saturating_add) does
/// not.
///
/// ```
/// use sim_core::Duration;
///
/// assert_eq!("1.5s".parse(), Ok(Duration::from_millis(1_500)));
/// assert_eq!(Duration::from_millis(1_500).to_string(), "1500ms");
/// assert_eq!(Duration::MAX.saturating_add(Duration::from_secs(1)), Duration::MAX);
/// ```
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Duration(u64);

impl Time {
    /// The beginning of every run.
    pub const ZERO: Self = Self(0);
    /// The latest representable instant, which is used to mean "never".
    pub const MAX: Self = Self(u64::MAX);

    /// Creates the instant that is `nanos` nanoseconds after the start of the run.
    #[must_use]
    pub const fn from_nanos(nanos: u64) -> Self {
        Self(nanos)
    }

    /// Returns the number of nanoseconds since the start of the run.
    #[must_use]
    pub const fn as_nanos(self) -> u64 {
        self.0
    }

    /// Returns the number of whole milliseconds since the start of the run.
    #[must_use]
    pub const fn as_millis(self) -> u64 {
        self.0 / 1_000_000
    }

    /// Returns the time elapsed since `earlier`, or zero if `earlier` is later than this instant.
    #[must_use]
    pub const fn since(self, earlier: Self) -> Duration {
        Duration(self.0.saturating_sub(earlier.0))
    }

    /// Adds a duration to this instant, returning [`Time::MAX`] on overflow.
    #[must_use]
    pub const fn saturating_add(self, length: Duration) -> Self {
        Self(self.0.saturating_add(length.0))
    }
}

impl Duration {
    /// A duration of zero.
    pub const ZERO: Self = Self(0);
    /// The longest duration, about 584 years.
    pub const MAX: Self = Self(u64::MAX);

    /// Creates a duration from a number of nanoseconds.
    #[must_use]
    pub const fn from_nanos(nanos: u64) -> Self {
        Self(nanos)
    }

    /// Creates a duration from a number of microseconds.
    ///
    /// # Panics
    ///
    /// Panics if the duration exceeds [`MAX`](Self::MAX).
    #[must_use]
    pub const fn from_micros(micros: u64) -> Self {
        Self(micros * 1_000)
    }

    /// Creates a duration from a number of milliseconds.
    ///
    /// # Panics
    ///
    /// Panics if the duration exceeds [`MAX`](Self::MAX).
    #[must_use]
    pub const fn from_millis(millis: u64) -> Self {
        Self(millis * 1_000_000)
    }

    /// Creates a duration from a number of seconds.
    ///
    /// # Panics
    ///
    /// Panics if the duration exceeds [`MAX`](Self::MAX).
    #[must_use]
    pub const fn from_secs(secs: u64) -> Self {
        Self(secs * 1_000_000_000)
    }

    /// The duration in nanoseconds.
    #[must_use]
    pub const fn as_nanos(self) -> u64 {
        self.0
    }

    /// The duration in whole milliseconds.
    #[must_use]
    pub const fn as_millis(self) -> u64 {
        self.0 / 1_000_000
    }

    /// Whether the duration is zero.
    #[must_use]
    pub const fn is_zero(self) -> bool {
        self.0 == 0
    }

    /// Adds two durations, returning [`Duration::MAX`] on overflow.
    #[must_use]
    pub const fn saturating_add(self, other: Self) -> Self {
        Self(self.0.saturating_add(other.0))
    }
}

impl Add<Duration> for Time {
    type Output = Self;
    fn add(self, length: Duration) -> Self {
        Self(self.0 + length.0)
    }
}

impl AddAssign<Duration> for Time {
    fn add_assign(&mut self, length: Duration) {
        *self = *self + length;
    }
}

impl Sub<Duration> for Time {
    type Output = Self;
    fn sub(self, length: Duration) -> Self {
        Self(self.0 - length.0)
    }
}

impl Add for Duration {
    type Output = Self;
    fn add(self, other: Self) -> Self {
        Self(self.0 + other.0)
    }
}

impl Sub for Duration {
    type Output = Self;
    fn sub(self, other: Self) -> Self {
        Self(self.0 - other.0)
    }
}

/// Times of at least this many milliseconds are printed as hours, minutes and seconds.
const MINUTES_COUNT: u64 = 100_000;

/// Formats the time in milliseconds (`16.313ms`) or, from 100 seconds onwards, as hours, minutes and seconds
/// (`1:20:37.402`). There are always three decimals, so that the times in a trace line up.
impl fmt::Display for Time {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(&self.in_format_of(*self))
    }
}

impl Time {
    /// Formats this time in the way that `latest` is displayed, so that a column of times has a single format.
    #[doc(hidden)]
    #[must_use]
    pub fn in_format_of(self, latest: Self) -> String {
        let millis = self.0 / 1_000_000;
        if self.0.max(latest.0) / 1_000_000 < MINUTES_COUNT {
            return format!("{millis}.{:03}ms", self.0 / 1_000 % 1_000);
        }
        let seconds = millis / 1_000;
        let (hours, minutes) = (seconds / 3_600, seconds / 60 % 60);
        format!("{hours}:{minutes:02}:{:02}.{:03}", seconds % 60, millis % 1_000)
    }
}

impl fmt::Debug for Time {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", Duration(self.0))
    }
}

/// Formats the duration in the largest unit that gives a whole number, such as `50ms` or `1500us`. Scenario files use
/// the same syntax.
impl fmt::Display for Duration {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        const SECOND: u64 = 1_000_000_000;
        const UNITS: [(u64, &str); 6] = [
            (3_600 * SECOND, "h"),
            (60 * SECOND, "min"),
            (SECOND, "s"),
            (1_000_000, "ms"),
            (1_000, "us"),
            (1, "ns"),
        ];
        let (size, unit) = UNITS
            .into_iter()
            .find(|(size, _)| self.0 > 0 && self.0.is_multiple_of(*size))
            .unwrap_or((SECOND, "s"));
        f.pad(&format!("{}{unit}", self.0 / size))
    }
}

impl fmt::Debug for Duration {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lengths_print_as_a_scenario_writes_them() {
        let printed = |nanos| Duration::from_nanos(nanos).to_string();
        assert_eq!(printed(50_000_000), "50ms");
        assert_eq!(printed(1_500_000), "1500us");
        assert_eq!(printed(2_000_000_000), "2s");
        assert_eq!(printed(0), "0s");
        assert_eq!(printed(7), "7ns");
        assert_eq!(printed(90_000_000_000), "90s");
        assert_eq!(printed(600_000_000_000), "10min");
        assert_eq!(printed(864_000_000_000_000), "240h");
    }

    #[test]
    fn instants_print_in_milliseconds_and_late_ones_as_a_clock_shows_them() {
        assert_eq!(Time::from_nanos(16_313_999).to_string(), "16.313ms");
        assert_eq!(Time::ZERO.to_string(), "0.000ms");
        assert_eq!(Time::from_nanos(99_999_999_999_999).to_string(), "27:46:39.999");
        assert_eq!(Time::from_nanos(100_000_000_000).to_string(), "0:01:40.000");
        assert_eq!(Time::from_nanos(99_999_999_999).to_string(), "99999.999ms");
    }
}
