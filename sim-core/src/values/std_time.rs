//! Conversions to and from `std::time`, for libraries that take the time as an argument.

use std::sync::LazyLock;
use std::time::{self, Instant, SystemTime};

use super::chance::DelayDistribution;
use super::time::{Duration, Time};

/// The date of [`Time::ZERO`]: 1 January 2026, 0:00 UTC, as for tokio services.
const START_DATE: time::Duration = time::Duration::from_secs(1_767_225_600);

/// The instant of [`Time::ZERO`]. It lies several days ahead, so that a library can subtract a timeout from it even on
/// a machine that has just booted.
#[expect(
    clippy::disallowed_methods,
    reason = "`Instant` has no other constructor, and differences do not depend on the origin"
)]
static ORIGIN: LazyLock<Instant> =
    LazyLock::new(|| Instant::now() + time::Duration::from_secs(1_000_000));

impl From<Duration> for time::Duration {
    fn from(duration: Duration) -> Self {
        Self::from_nanos(duration.as_nanos())
    }
}

/// Saturates at [`Duration::MAX`], because libraries use huge durations to mean "never".
impl From<time::Duration> for Duration {
    fn from(duration: time::Duration) -> Self {
        duration.as_nanos().try_into().map_or(Self::MAX, Self::from_nanos)
    }
}

impl From<time::Duration> for DelayDistribution {
    fn from(duration: time::Duration) -> Self {
        Self::Fixed(duration.into())
    }
}

/// Converts a reading of the monotonic clock. Only the differences between such instants are reproducible, so do not
/// put one in a message or a record.
impl From<Time> for Instant {
    fn from(time: Time) -> Self {
        *ORIGIN + time.since(Time::ZERO).into()
    }
}

/// Converts an instant that was computed from a [`Time`]. Saturates at [`Time::ZERO`] and [`Time::MAX`].
impl From<Instant> for Time {
    fn from(instant: Instant) -> Self {
        Self::ZERO + instant.saturating_duration_since(*ORIGIN).into()
    }
}

/// Converts a reading of the wall clock. Every run starts on 1 January 2026 at 0:00 UTC.
impl From<Time> for SystemTime {
    fn from(time: Time) -> Self {
        Self::UNIX_EPOCH + START_DATE + time.since(Time::ZERO).into()
    }
}

/// Converts a date to a reading of the wall clock. Saturates at [`Time::ZERO`] and [`Time::MAX`].
impl From<SystemTime> for Time {
    fn from(date: SystemTime) -> Self {
        Self::ZERO + date.duration_since(Self::ZERO.into()).unwrap_or_default().into()
    }
}
