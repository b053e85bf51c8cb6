//! Human-readable formatting of durations and delays.

use sim_core::chance::DelayDistribution;
use sim_core::{Duration, Time};

use super::words::grouped;

/// Formats a duration with three significant digits: `12.3ms`.
pub fn rough(length: Duration) -> String {
    const UNITS: [(u64, &str); 4] =
        [(1_000_000_000, "s"), (1_000_000, "ms"), (1_000, "us"), (1, "ns")];
    let nanos = length.as_nanos();
    let (size, unit) = UNITS.into_iter().find(|(size, _)| nanos >= *size).unwrap_or((1, "ns"));
    let whole = nanos / size;
    let decimals = match whole {
        _ if size == 1 => 0,
        0..10 => 2,
        10..100 => 1,
        _ => 0,
    };
    let fraction = (nanos % size) * 10u64.pow(decimals) / size;
    match decimals {
        0 => format!("{}{unit}", grouped(whole)),
        _ => format!("{whole}.{fraction:0width$}{unit}", width = decimals as usize),
    }
}

/// Formats a duration that may be long, such as elapsed wall-clock time: `850ms`, `12.3s`, `2min 05s`, `3h 12min`.
pub fn spent(length: Duration) -> String {
    let seconds = length.as_nanos() / 1_000_000_000;
    match seconds {
        0..60 => rough(length),
        60..3_600 => format!("{}min {:02}s", seconds / 60, seconds % 60),
        _ => format!("{}h {:02}min", grouped(seconds / 3_600), seconds / 60 % 60),
    }
}

/// Formats a delay distribution, using [`length`] for each duration.
pub fn delay(delay: DelayDistribution) -> String {
    let capped = |text: String, max: Duration| {
        if max == Duration::MAX { text } else { format!("{text} max {}", length(max)) }
    };
    match delay {
        DelayDistribution::Fixed(fixed) => length(fixed),
        DelayDistribution::Uniform { from, to } => format!("{}..{}", length(from), length(to)),
        DelayDistribution::Exponential { mean, max } => {
            capped(format!("mean {}", length(mean)), max)
        }
        DelayDistribution::LogNormal { median, p99, max } => {
            capped(format!("median {} p99 {}", length(median), length(p99)), max)
        }
    }
}

/// Formats a duration in scenario syntax: `50ms`, `97.123ms`. Durations above a millisecond have microsecond precision.
pub fn length(length: Duration) -> String {
    const MILLISECOND: u64 = 1_000_000;
    let nanos = length.as_nanos();
    if nanos.is_multiple_of(MILLISECOND) || nanos < MILLISECOND {
        length.to_string()
    } else {
        Time::from_nanos(nanos).to_string()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_have_three_digits() {
        let nanos = [0, 7, 1_500, 12_345_678, 812_999_999, 1_000_000_000, 75_250_000_000];
        let shown = nanos.map(|nanos| rough(Duration::from_nanos(nanos)));
        assert_eq!(shown, ["0ns", "7ns", "1.50us", "12.3ms", "812ms", "1.00s", "75.2s"]);
        let spent = [850, 125_000, 11_520_000].map(|millis| spent(Duration::from_millis(millis)));
        assert_eq!(spent, ["850ms", "2min 05s", "3h 12min"]);
    }
}
