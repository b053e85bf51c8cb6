//! A mergeable histogram of durations, for computing percentiles.

use serde::{Deserialize, Serialize};
use sim_core::Duration;

/// A histogram of durations in which each bucket's width is less than 1/32 of the values that it holds, as in
/// HdrHistogram. Merging histograms gives the same percentiles regardless of the order in which they are merged.
#[derive(Clone, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Histogram {
    buckets: Vec<u64>,
    count: u64,
    #[serde(with = "nanos")]
    longest: Duration,
}

const SUB_BITS: u32 = 5;

impl Histogram {
    /// Adds a duration.
    pub fn add(&mut self, duration: Duration) {
        let bucket = bucket(duration.as_nanos());
        if self.buckets.len() <= bucket {
            self.buckets.resize(bucket + 1, 0);
        }
        self.buckets[bucket] += 1;
        self.count += 1;
        self.longest = self.longest.max(duration);
    }

    /// Adds the durations of another histogram.
    pub fn merge(&mut self, other: &Self) {
        if self.buckets.len() < other.buckets.len() {
            self.buckets.resize(other.buckets.len(), 0);
        }
        self.buckets.iter_mut().zip(&other.buckets).for_each(|(sum, count)| *sum += count);
        self.count += other.count;
        self.longest = self.longest.max(other.longest);
    }

    /// Returns the number of durations that have been added to the histogram.
    #[must_use]
    pub const fn count(&self) -> u64 {
        self.count
    }

    /// Returns the longest duration that has been added, or zero if the histogram is empty.
    #[must_use]
    pub const fn longest(&self) -> Duration {
        self.longest
    }

    /// Iterates over the non-empty buckets in ascending order. Yields each bucket's upper bound, and the number of
    /// recorded durations up to that bound.
    pub fn steps(&self) -> impl Iterator<Item = (Duration, u64)> + '_ {
        let mut upto = 0;
        let filled = self.buckets.iter().enumerate().filter(|(_, count)| **count > 0);
        filled.map(move |(bucket, count)| {
            upto += count;
            (Duration::from_nanos(upper_end(bucket)).min(self.longest), upto)
        })
    }

    /// Returns the duration at the given quantile, or `None` if the histogram is empty. `permille` is in thousandths,
    /// so 990 means the 99th percentile. The result is only accurate to within one bucket.
    #[must_use]
    pub fn permille(&self, permille: u64) -> Option<Duration> {
        let rank = (self.count * permille).div_ceil(1_000).max(1);
        let mut below = 0;
        let bucket = self.buckets.iter().position(|count| {
            below += count;
            below >= rank
        })?;
        Some(Duration::from_nanos(upper_end(bucket)).min(self.longest))
    }
}

/// Serializes a duration as a number of nanoseconds.
mod nanos {
    use serde::{Deserialize as _, Deserializer, Serializer};
    use sim_core::Duration;

    pub(super) fn serialize<S: Serializer>(length: &Duration, to: S) -> Result<S::Ok, S::Error> {
        to.serialize_u64(length.as_nanos())
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<Duration, D::Error> {
        u64::deserialize(from).map(Duration::from_nanos)
    }
}

/// Returns the index of the bucket that holds `value`. The index is computed from the position of the value's highest
/// set bit, and the five bits below it.
pub(crate) const fn bucket(value: u64) -> usize {
    let exponent = u64::BITS - 1 - SUB_BITS - (value | 1 << SUB_BITS).leading_zeros();
    (exponent << SUB_BITS) as usize + (value >> exponent) as usize
}

/// Returns the largest value that falls into the given bucket.
pub(crate) fn upper_end(bucket: usize) -> u64 {
    let bucket = bucket as u64;
    let exponent = (bucket >> SUB_BITS).saturating_sub(1);
    let sub = bucket - (exponent << SUB_BITS);
    ((sub + 1) << exponent) - 1
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_value_lies_in_its_bucket_and_buckets_are_narrow() {
        let mut last = 0;
        for value in (0..4_000).chain((0..50).map(|power| 12_345u64 << (power % 45))) {
            let end = upper_end(bucket(value));
            assert!(end >= value, "{value} is above the end {end} of its bucket");
            assert!(end - value <= value / 32, "{value} lies in a bucket that ends at {end}");
            if value < 4_000 && value > 0 {
                assert!(bucket(value) >= last);
                last = bucket(value);
            }
        }
    }

    #[test]
    fn percentiles_are_those_of_the_values() {
        let mut histogram = Histogram::default();
        assert_eq!(histogram.permille(500), None);
        (1..=1_000).for_each(|ms| histogram.add(Duration::from_millis(ms)));
        let median = histogram.permille(500).unwrap().as_nanos() / 1_000_000;
        let p99 = histogram.permille(990).unwrap().as_nanos() / 1_000_000;
        assert!((500..=516).contains(&median), "{median}");
        assert!((990..=1_000).contains(&p99), "{p99}");
        assert_eq!(histogram.permille(1_000), Some(Duration::from_secs(1)));
        let steps: Vec<_> = histogram.steps().collect();
        assert_eq!((steps[0].1, steps[steps.len() - 1]), (1, (Duration::from_secs(1), 1_000)));
        assert!(steps.is_sorted());
    }
}
