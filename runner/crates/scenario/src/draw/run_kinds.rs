//! The kinds of runs that only some seeds of `swarm: all` have. They recur at fixed intervals, so that a short sweep cannot
//! miss one by chance.

use std::ops::Range;

/// The seeds that leave a remainder of `first` when they are divided by `period`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct SeedPattern {
    first: u64,
    period: u64,
}

impl SeedPattern {
    pub(super) const CALM: Self = Self { first: 1, period: 2 };
    /// Each of these seeds is calm too.
    pub(super) const BUSY: Self = Self { first: 3, period: 4 };
    /// These seeds would otherwise be storms.
    pub(super) const AIMED: Self = Self { first: 2, period: 4 };
    /// A quarter of the calm runs, none of which is busy.
    pub(super) const LONG_FAULT: Self = Self { first: 5, period: 8 };

    pub(super) const fn multiples_of(period: u64) -> Self {
        Self { first: 0, period }
    }

    pub(super) const fn has(self, seed: u64) -> bool {
        seed % self.period == self.first
    }

    /// Returns the first of these seeds that follows `seeds`, unless one of them is among `seeds`.
    #[must_use]
    pub fn next_if_missing(self, seeds: &Range<u64>) -> Option<u64> {
        let distance = (self.first + self.period - seeds.start % self.period) % self.period;
        seeds.start.checked_add(distance).filter(|next| *next >= seeds.end)
    }
}

/// Which seeds of a scenario have each kind of run. A field is `None` if no seed is special in that way.
#[non_exhaustive]
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct RunKinds {
    /// The runs that check liveness.
    pub liveness: Option<SeedPattern>,
    /// The runs with at most two drawn faults.
    pub calm: Option<SeedPattern>,
    /// The runs with many requests.
    pub busy: Option<SeedPattern>,
    /// The calm runs whose fault lasts over ten seconds.
    pub long_fault: Option<SeedPattern>,
    /// The runs whose crashes are aimed at rare steps.
    pub aimed: Option<SeedPattern>,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_next_seed_is_only_named_if_the_sweep_has_none() {
        for (seeds, next) in [(0..3, Some(3)), (0..4, None), (4..5, Some(7)), (7..8, None)] {
            assert_eq!(SeedPattern::BUSY.next_if_missing(&seeds), next, "{seeds:?}");
        }
        assert_eq!(SeedPattern::multiples_of(8).next_if_missing(&(u64::MAX - 1..u64::MAX)), None);
    }
}
