//! Wall-clock time, for reporting progress and speed. Only this file reads a real clock, and the results of a run never
//! depend on it.

use std::time::{Instant, SystemTime};

use sim_core::Duration;
use sim_text::durations::spent;
use sim_text::words::grouped;

use crate::process::std_clocks;

/// A stopwatch that measures real (not simulated) time.
#[derive(Clone, Copy)]
pub struct Stopwatch(Instant);

impl Stopwatch {
    /// Starts measuring now.
    #[expect(clippy::disallowed_methods, reason = "speed is measured in wall-clock time")]
    pub fn start() -> Self {
        Self(std_clocks::real(Instant::now))
    }

    /// Returns the real time that has elapsed since the stopwatch was started.
    pub fn elapsed(self) -> Duration {
        let elapsed = std_clocks::real(|| self.0.elapsed());
        Duration::from_nanos(u64::try_from(elapsed.as_nanos()).unwrap_or(u64::MAX))
    }

    /// The start time in UTC, formatted as `2026-01-31T23:59:59`.
    #[expect(clippy::disallowed_methods, reason = "reports include their creation time")]
    pub fn date(self) -> String {
        let began =
            SystemTime::now().checked_sub(self.0.elapsed()).unwrap_or(SystemTime::UNIX_EPOCH);
        timestamp(began)
    }
}

fn timestamp(moment: SystemTime) -> String {
    let utc = time::UtcDateTime::from(moment);
    format!("{}T{:02}:{:02}:{:02}", utc.date(), utc.hour(), utc.minute(), utc.second())
}

/// Returns how many times faster than real time the simulation ran.
pub fn speed_up(simulated_ns: u128, real: Duration) -> u64 {
    u64::try_from(simulated_ns / u128::from(real.as_nanos().max(1))).unwrap_or(u64::MAX)
}

/// Returns the number of events per second, given that `count` events occurred in the duration `in_all`.
pub fn per_second(count: u64, in_all: Duration) -> u64 {
    let nanos = u128::from(in_all.as_nanos().max(1));
    let rate = u128::from(count) * 1_000_000_000 / nanos;
    u64::try_from(rate).unwrap_or(u64::MAX)
}

/// Formats a rate as `120 seeds/s`, or as `7 seeds/min` if it is below one per second.
pub fn pace(count: u64, of: &str, in_all: Duration) -> String {
    match per_second(count, in_all) {
        0 => format!("{}{of}/min", grouped(per_second(count.saturating_mul(60), in_all))),
        rate => format!("{}{of}/s", grouped(rate)),
    }
}

/// Formats elapsed time in whole seconds, since fractions change too quickly to read in a progress display.
pub fn in_seconds(length: Duration) -> String {
    match length.as_nanos().div_ceil(1_000_000_000) {
        seconds @ 0..60 => format!("{seconds}s"),
        seconds => spent(Duration::from_nanos(seconds.saturating_mul(1_000_000_000))),
    }
}

/// Converts a duration to the standard library's type.
pub const fn real(length: Duration) -> std::time::Duration {
    std::time::Duration::from_nanos(length.as_nanos())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_timestamp_has_whole_seconds_and_leading_zeros() {
        let moment = SystemTime::UNIX_EPOCH + std::time::Duration::from_millis(1_709_168_523_900);
        assert_eq!(timestamp(moment), "2024-02-29T01:02:03");
    }
}
