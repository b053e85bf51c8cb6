//! Types for probabilities and for randomly distributed delays.
//!
//! All parameters are integers, in parts per million or nanoseconds. Only the exponential and log-normal distributions
//! need to compute a logarithm. They use `libm`, whose software implementation gives bit-identical results on every
//! platform (rule 8 in the crate docs).

use std::fmt;
use std::ops::RangeInclusive;

use crate::values::rng::{KeyedRng, RngKey};
use crate::values::time::Duration;

/// A probability, stored in parts per million. It is printed and parsed in forms such as `2%` and `20ppm`.
///
/// ```
/// use sim_core::chance::Probability;
///
/// assert_eq!("0.5%".parse(), Ok(Probability::from_ppm(5_000).expect("at most a million")));
/// assert_eq!(Probability::from_percent(2).ppm(), 20_000);
/// assert_eq!(Probability::from_ppm(1_000_001), None);
/// ```
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Probability(u32);

impl Probability {
    /// A probability of zero.
    pub const NEVER: Self = Self(0);
    /// A probability of one.
    pub const ALWAYS: Self = Self(1_000_000);
    /// A probability of one, in parts per million.
    pub const CERTAIN_PPM: u64 = 1_000_000;

    /// Creates a probability from parts per million. Returns `None` if `ppm` is greater than one million.
    #[must_use]
    pub const fn from_ppm(ppm: u32) -> Option<Self> {
        if ppm <= 1_000_000 { Some(Self(ppm)) } else { None }
    }

    /// Creates a probability from an integer percentage.
    ///
    /// # Panics
    ///
    /// Panics if `percent` is greater than 100.
    #[must_use]
    pub const fn from_percent(percent: u32) -> Self {
        assert!(percent <= 100, "a probability cannot exceed 100%");
        Self(percent * 10_000)
    }

    /// The probability in parts per million.
    #[must_use]
    pub const fn ppm(self) -> u32 {
        self.0
    }

    /// Whether the probability is zero, in which case no random number is needed (rule 6 in the crate docs).
    #[must_use]
    pub const fn is_never(self) -> bool {
        self.0 == 0
    }
}

impl fmt::Display for Probability {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.0.is_multiple_of(10_000) {
            write!(f, "{}%", self.0 / 10_000)
        } else {
            write!(f, "{}ppm", self.0)
        }
    }
}

impl fmt::Debug for Probability {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

/// A probability distribution for a duration, such as a timeout or the latency of a message or an fsync.
///
/// ```
/// use sim_core::chance::DelayDistribution;
/// use sim_core::Duration;
/// # use sim_core::internal::rng::RngKey;
///
/// let ms = Duration::from_millis;
/// let election = DelayDistribution::from(ms(150)..=ms(300));
/// assert_eq!(election.to_string(), "150ms..300ms");
/// # let mut rng = RngKey::new(1).draw();
/// let drawn = election.draw(&mut rng);
/// assert!(ms(150) <= drawn && drawn <= ms(300));
/// assert_eq!("mean 10ms max 1s".parse(), Ok(DelayDistribution::Exponential { mean: ms(10), max: ms(1_000) }));
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub enum DelayDistribution {
    /// Always the same duration.
    Fixed(Duration),
    /// Uniformly distributed over an inclusive range.
    Uniform {
        /// The minimum duration.
        from: Duration,
        /// The maximum duration.
        to: Duration,
    },
    /// Exponentially distributed. This models memoryless waits, such as the time until the next block in a
    /// proof-of-work chain.
    Exponential {
        /// The mean duration, before samples are clamped to `max`.
        mean: Duration,
        /// The upper limit, to which longer samples are clamped.
        max: Duration,
    },
    /// Log-normally distributed. As with real network latencies, most samples are near the median, but there is a long
    /// tail.
    LogNormal {
        /// The median duration.
        median: Duration,
        /// The 99th percentile, before clamping.
        p99: Duration,
        /// The upper limit, to which longer samples are clamped.
        max: Duration,
    },
}

impl DelayDistribution {
    /// No delay.
    pub const NONE: Self = Self::Fixed(Duration::ZERO);

    /// Creates an exponentially distributed delay with no upper limit.
    #[must_use]
    pub const fn exponential(mean: Duration) -> Self {
        Self::Exponential { mean, max: Duration::MAX }
    }

    /// The shortest possible duration.
    ///
    /// ```
    /// # use sim_core::{Duration, chance::DelayDistribution};
    /// let ms = Duration::from_millis;
    /// let bounds = |delay: DelayDistribution| (delay.shortest(), delay.longest());
    /// assert_eq!(bounds(DelayDistribution::from(ms(1)..=ms(10))), (ms(1), ms(10)));
    /// assert_eq!(bounds(DelayDistribution::exponential(ms(10))), (Duration::ZERO, Duration::MAX));
    /// ```
    #[must_use]
    pub const fn shortest(self) -> Duration {
        match self {
            Self::Fixed(length) => length,
            Self::Uniform { from, .. } => from,
            Self::Exponential { .. } | Self::LogNormal { .. } => Duration::ZERO,
        }
    }

    /// The longest possible duration.
    #[must_use]
    pub const fn longest(self) -> Duration {
        match self {
            Self::Fixed(length) => length,
            Self::Uniform { to, .. } => to,
            Self::Exponential { max, .. } | Self::LogNormal { max, .. } => max,
        }
    }

    /// Samples a duration. A fixed delay consumes no random number.
    ///
    /// # Panics
    ///
    /// Panics if the delay is uniform and `from` is greater than `to`.
    #[inline(always)]
    pub fn draw(self, draw: &mut KeyedRng) -> Duration {
        match self {
            Self::Uniform { from, to } => draw.between(from, to),
            _ => self.draw_other(draw),
        }
    }

    /// Like [`draw`](Self::draw), but creates the random number generator from `key`. This is faster because the
    /// generator's state can stay in a CPU register.
    #[inline(always)]
    pub(crate) fn sample(&self, key: RngKey) -> Duration {
        match *self {
            Self::Uniform { from, to } => key.draw().between(from, to),
            Self::Fixed(length) => length,
            _ => self.draw_other(&mut key.draw()),
        }
    }

    /// The general sampling path, which handles every distribution. It is not inlined, because the call overhead is
    /// small compared with computing a logarithm.
    #[inline(never)]
    fn draw_other(&self, draw: &mut KeyedRng) -> Duration {
        match *self {
            Self::Fixed(length) => length,
            Self::Uniform { from, to } => draw.between(from, to),
            Self::Exponential { mean, max } => exponential(draw, mean).min(max),
            Self::LogNormal { median, p99, max } => log_normal(draw, median, p99).min(max),
        }
    }
}

impl From<Duration> for DelayDistribution {
    fn from(length: Duration) -> Self {
        Self::Fixed(length)
    }
}

impl From<RangeInclusive<Duration>> for DelayDistribution {
    fn from(range: RangeInclusive<Duration>) -> Self {
        Self::Uniform { from: *range.start(), to: *range.end() }
    }
}

/// Formats the delay in scenario syntax, such as `50ms`, `150ms..300ms`, `mean 10ms` or `median 5ms p99 40ms`.
impl fmt::Display for DelayDistribution {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let max = match self {
            Self::Fixed(length) => return fmt::Display::fmt(length, f),
            Self::Uniform { from, to } => return write!(f, "{from}..{to}"),
            Self::Exponential { mean, max } => {
                write!(f, "mean {mean}")?;
                max
            }
            Self::LogNormal { median, p99, max } => {
                write!(f, "median {median} p99 {p99}")?;
                max
            }
        };
        if *max == Duration::MAX { Ok(()) } else { write!(f, " max {max}") }
    }
}

impl fmt::Debug for DelayDistribution {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

#[expect(clippy::float_arithmetic, reason = "a logarithm; libm's is the same everywhere")]
fn exponential(draw: &mut KeyedRng, mean: Duration) -> Duration {
    scale(mean, -libm::log(unit(draw)))
}

/// Samples a log-normal duration, by exponentiating a normal sample from the Box–Muller transform (1958).
#[expect(clippy::float_arithmetic, reason = "logarithms; libm's are the same everywhere")]
fn log_normal(draw: &mut KeyedRng, median: Duration, p99: Duration) -> Duration {
    /// The 99th percentile of the standard normal distribution.
    const Z99: f64 = 2.326_347_874_040_841;
    let ratio = as_f64(p99) / as_f64(median);
    let sigma = libm::log(ratio) / Z99;
    let radius = libm::sqrt(-2.0 * libm::log(unit(draw)));
    let normal = radius * libm::cos(std::f64::consts::TAU * unit(draw));
    scale(median, libm::exp(sigma * normal))
}

/// Returns a uniformly random number in (0, 1], in steps of 2⁻⁵³. Zero is excluded so that the logarithm is finite.
#[expect(clippy::float_arithmetic, reason = "53 bits fit exactly")]
fn unit(draw: &mut KeyedRng) -> f64 {
    const STEP: f64 = 1.0 / (1u64 << 53) as f64;
    ((draw.word() >> 11) + 1) as f64 * STEP
}

const fn as_f64(length: Duration) -> f64 {
    length.as_nanos() as f64
}

#[expect(clippy::float_arithmetic, reason = "the factor is not negative, and `as` saturates")]
fn scale(length: Duration, factor: f64) -> Duration {
    Duration::from_nanos((as_f64(length) * factor) as u64)
}

#[cfg(test)]
mod tests {
    use super::*;

    const MS: Duration = Duration::from_millis(1);
    const TEN_MS: Duration = Duration::from_millis(10);

    fn drawn(delay: DelayDistribution, seed: u64, count: usize) -> Vec<u64> {
        let mut draw = RngKey::new(seed).draw();
        (0..count).map(|_| delay.draw(&mut draw).as_nanos()).collect()
    }

    #[test]
    fn draws_are_the_same_on_every_platform() {
        let uniform = DelayDistribution::Uniform { from: MS, to: TEN_MS };
        let log_normal =
            DelayDistribution::LogNormal { median: MS, p99: TEN_MS, max: Duration::MAX };
        assert_eq!(drawn(uniform, 1, 3), GOLDEN_UNIFORM);
        assert_eq!(drawn(DelayDistribution::exponential(TEN_MS), 1, 3), GOLDEN_EXPONENTIAL);
        assert_eq!(drawn(log_normal, 1, 3), GOLDEN_LOG_NORMAL);
    }

    #[test]
    fn an_exponential_delay_has_its_mean_and_no_memory() {
        const N: usize = 40_000;
        let draws = drawn(DelayDistribution::exponential(TEN_MS), 2, N);
        let mean = draws.iter().sum::<u64>() / N as u64;
        // The mean of 40,000 samples should be 10 ms, with a standard deviation of 0.05 ms.
        assert!((9_800_000..10_200_000).contains(&mean), "mean {mean} ns");
        let long = draws.iter().filter(|&&nanos| nanos > 10_000_000).count();
        // A fraction 1/e of the samples should exceed the mean. That is 14,715, with a standard deviation of 96.
        assert!((14_300..15_130).contains(&long), "{long} draws beyond the mean");
    }

    #[test]
    fn a_log_normal_delay_has_its_median_its_tail_and_its_cap() {
        const N: usize = 40_000;
        let max = Duration::from_millis(20);
        let draws = drawn(DelayDistribution::LogNormal { median: MS, p99: TEN_MS, max }, 3, N);
        let above_median = draws.iter().filter(|&&nanos| nanos > MS.as_nanos()).count();
        let above_p99 = draws.iter().filter(|&&nanos| nanos > TEN_MS.as_nanos()).count();
        // The expected counts are 20,000 and 400, with standard deviations of 100 and 20.
        assert!((19_600..20_400).contains(&above_median), "{above_median} above the median");
        assert!((320..480).contains(&above_p99), "{above_p99} above the 99th percentile");
        assert_eq!(draws.iter().max(), Some(&max.as_nanos()), "the tail is cut at the cap");
    }

    const GOLDEN_UNIFORM: [u64; 3] = [6_099_054, 7_712_036, 9_739_025];
    const GOLDEN_EXPONENTIAL: [u64; 3] = [5_681_695, 2_933_222, 294_259];
    const GOLDEN_LOG_NORMAL: [u64; 3] = [972_426, 798_044, 1_107_425];
}
