//! Deterministic random numbers, with an independent stream for each decision.
//!
//! ChaCha8 expands the seed into one [`RngKey`] for each category of decision. Each random value is then a pure
//! function of that key and of the values that identify the decision, such as a message's link and send time. There is
//! no shared generator state, so removing a message or a fault does not affect any other random decision. This makes it
//! possible to shrink a run and to compare similar runs.

use rand_chacha::ChaCha8Rng;
use rand_core::{Rng, SeedableRng};

use crate::values::chance::Probability;
use crate::values::time::Duration;

/// A seed for one random decision, or for a family of related decisions.
///
/// ```
/// use sim_core::internal::rng::RngKey;
///
/// // Each link gets its own independent stream of random numbers.
/// let network = RngKey::new(42);
/// let delivery = |link, time| network.about(link).about(time).draw().below(100);
/// assert_eq!(delivery(3, 1_000), delivery(3, 1_000));
/// assert_ne!(network.about(3), network.about(4));
/// assert_ne!(network.about(3).about(4), network.about(4).about(3));
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RngKey(u64);

impl RngKey {
    /// Creates a key from a plain number, for tests and other code that runs without an engine.
    #[must_use]
    pub const fn new(word: u64) -> Self {
        Self(word)
    }

    /// Derives a child key for a more specific purpose, as in `network.about(link).about(time)`.
    #[must_use]
    #[inline]
    pub const fn about(self, what: u64) -> Self {
        self.about_both(0, what)
    }

    /// Derives a child key from two `u64` values at once. This takes only one multiplication.
    #[must_use]
    #[inline]
    pub const fn about_both(self, one: u64, other: u64) -> Self {
        let (key, other) = (self.0 ^ 0x9E37_79B9_7F4A_7C15, other ^ 0xD1B5_4A32_D192_ED03);
        Self(fold(key ^ one, other) ^ other)
    }

    /// Returns the key as a plain number. This is the inverse of [`new`](Self::new).
    #[must_use]
    pub const fn word(self) -> u64 {
        self.0
    }

    /// Creates a random number generator seeded with this key.
    #[must_use]
    #[inline]
    pub const fn draw(self) -> KeyedRng {
        KeyedRng { state: self.0 }
    }
}

/// A small random number generator that the engine derives from the seed, for a single purpose. The algorithm is
/// SplitMix64 (Steele, Lea & Flood 2014).
///
/// ```
/// use sim_core::chance::Probability;
/// use sim_core::Duration;
/// # use sim_core::internal::rng::RngKey;
///
/// # let mut draw = RngKey::new(1).draw();
/// assert!(draw.below(6) < 6);
/// assert!(draw.chance(Probability::ALWAYS) && !draw.chance(Probability::NEVER));
/// let (from, to) = (Duration::from_millis(1), Duration::from_millis(10));
/// assert!((from..=to).contains(&draw.between(from, to)));
/// ```
#[derive(Clone, Debug)]
pub struct KeyedRng {
    state: u64,
}

impl KeyedRng {
    /// Saves the generator's current state as a key. A generator created from that key continues the same sequence.
    pub(crate) const fn key(&self) -> RngKey {
        RngKey(self.state)
    }

    /// Returns 64 random bits.
    #[inline]
    pub const fn word(&mut self) -> u64 {
        self.state = self.state.wrapping_add(0x9E37_79B9_7F4A_7C15);
        finish(self.state)
    }

    /// Returns a uniformly random number in `0..bound`. This uses Lemire's method (2019), with rejection sampling to
    /// avoid bias.
    ///
    /// # Panics
    ///
    /// Panics if `bound` is zero.
    #[inline]
    pub fn below(&mut self, bound: u64) -> u64 {
        assert!(bound > 0, "cannot choose among zero alternatives");
        let product = u128::from(self.word()) * u128::from(bound);
        if low(product) >= bound {
            return high(product);
        }
        let (rest, number) = self.clone().without_bias(product, bound);
        *self = rest;
        number
    }

    /// Returns a uniformly random index in `0..length`.
    pub(crate) fn index(&mut self, length: usize) -> usize {
        usize::try_from(self.below(length as u64)).expect("the result is less than a usize")
    }

    /// The slow path of `below`. Rejects and redraws any random value that would bias the result. The generator is
    /// passed by value so that the fast path can keep it in a register.
    #[cold]
    fn without_bias(mut self, mut product: u128, bound: u64) -> (Self, u64) {
        let unfair = bound.wrapping_neg() % bound;
        while low(product) < unfair {
            product = u128::from(self.word()) * u128::from(bound);
        }
        (self, high(product))
    }

    /// Returns `true` with the given probability.
    #[inline]
    pub fn chance(&mut self, chance: Probability) -> bool {
        self.below(Probability::CERTAIN_PPM) < u64::from(chance.ppm())
    }

    /// Returns a uniformly random duration in `from..=to`.
    ///
    /// # Panics
    ///
    /// Panics if `from` is greater than `to`.
    #[inline]
    pub fn between(&mut self, from: Duration, to: Duration) -> Duration {
        if from > to {
            reversed_range(from, to);
        }
        let width = to.as_nanos() - from.as_nanos();
        match width.checked_add(1) {
            // No overflow: the sum is at most `to`.
            Some(values) => Duration::from_nanos(from.as_nanos().wrapping_add(self.below(values))),
            None => Duration::from_nanos(self.word()),
        }
    }
}

/// Panics with a message about a reversed range. This is a separate function so that the caller does not have to spill
/// the bounds to memory just to format the message.
#[cold]
#[track_caller]
fn reversed_range(from: Duration, to: Duration) -> ! {
    panic!("the range {from}..{to} is reversed")
}

/// The root keys of a run, one for each category of random decisions.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RootRngKeys {
    /// The key for message loss, latency, duplication and reordering.
    pub network: RngKey,
    /// The key for the nodes' random choices and timer durations.
    pub nodes: RngKey,
    /// The key for fsync latencies, and for which writes survive a crash.
    pub disks: RngKey,
    /// The key for clock offsets and drift.
    pub clocks: RngKey,
    /// The key for the timing and contents of client tasks.
    pub clients: RngKey,
    /// The key for generating the fault schedule.
    pub nemesis: RngKey,
    /// The key for choosing which kinds of faults are enabled in this run.
    pub swarm: RngKey,
    /// The key for shuffling simultaneous events, if the scenario enables that.
    pub ties: RngKey,
    /// The key for the random choices of Byzantine adversaries.
    pub adversary: RngKey,
}

impl RootRngKeys {
    /// Derives all root keys from a run's seed. New keys must be added at the end, so that the existing keys keep their
    /// values.
    #[must_use]
    pub fn new(seed: u64) -> Self {
        let mut stream = ChaCha8Rng::seed_from_u64(seed);
        let mut next = || RngKey(stream.next_u64());
        Self {
            network: next(),
            nodes: next(),
            disks: next(),
            clocks: next(),
            clients: next(),
            nemesis: next(),
            swarm: next(),
            ties: next(),
            adversary: next(),
        }
    }
}

#[inline]
const fn fold(a: u64, b: u64) -> u64 {
    let product = a as u128 * b as u128;
    low(product) ^ high(product)
}

#[inline]
const fn finish(mut word: u64) -> u64 {
    word = (word ^ (word >> 30)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
    word = (word ^ (word >> 27)).wrapping_mul(0x94D0_49BB_1331_11EB);
    word ^ (word >> 31)
}

const fn low(product: u128) -> u64 {
    product as u64
}

const fn high(product: u128) -> u64 {
    (product >> 64) as u64
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Checks the output of `rand_chacha` against known values. The crate implements a published cipher, so upgrading
    /// it must not change them.
    #[test]
    fn the_keys_of_a_seed_never_change() {
        let mut stream = ChaCha8Rng::seed_from_u64(42);
        let words = [stream.next_u64(), stream.next_u64(), stream.next_u64()];
        let golden =
            [12_578_764_544_318_200_737, 17_529_487_244_874_322_312, 7_886_285_670_807_131_020];
        assert_eq!(words, golden);
        let keys = RootRngKeys::new(42);
        assert_eq!([keys.network.0, keys.nodes.0, keys.disks.0], golden);
    }

    #[test]
    fn the_draws_of_a_key_never_change() {
        let mut draw = RngKey::new(0).draw();
        // These are the published reference outputs of SplitMix64 for an initial state of 0.
        assert_eq!(draw.word(), 0xE220_A839_7B1D_CDAF);
        assert_eq!(draw.word(), 0x6E78_9E6A_A1B9_65F4);
        assert_eq!(RngKey::new(1).about(2).about(3), RngKey(4_496_730_813_268_787_559));
    }

    /// Compares the first 64 random bits of 1,000 pairs of consecutive keys, and returns the total number of bits that
    /// differ.
    fn differing(keys: impl Fn(u64) -> RngKey) -> u32 {
        let word = |what| keys(what).draw().word();
        (0..1_000).map(|what| (word(what) ^ word(what + 1)).count_ones()).sum()
    }

    #[test]
    fn draws_about_neighbouring_things_share_nothing() {
        let key = RngKey::new(7);
        let neighbours = [
            differing(|what| key.about(what)),
            differing(|what| key.about(what << 24)),
            differing(|what| key.about_both(what, 5)),
            differing(|what| key.about_both(what << 44, 5)),
            differing(|what| key.about_both(5, what)),
            differing(|what| key.about(what).about(3)),
            differing(|what| key.about(3).about(what)),
            differing(RngKey::new),
        ];
        // Half of the 64,000 bits should differ, with a standard deviation of 126. Allow six standard deviations.
        assert!(neighbours.iter().all(|bits| (31_240..32_760).contains(bits)), "{neighbours:?}");
    }

    #[test]
    fn draws_about_neighbouring_things_are_spread_evenly() {
        // Sample the first random number from each of 60,000 keys. The keys represent consecutive messages on one link
        // in the first pass, and different links in the second.
        let key = RngKey::new(11);
        for about in [
            |key: RngKey, n| key.about_both(5 << 44, n),
            |key: RngKey, n| key.about_both(n << 24, 5),
        ] {
            let mut seen = [0u32; 6];
            for n in 0..60_000 {
                seen[usize::try_from(about(key, n).draw().below(6)).unwrap()] += 1;
            }
            // Each count should be 10,000, with a standard deviation of 91. Allow five standard deviations.
            assert!(seen.iter().all(|count| (9_544..10_456).contains(count)), "{seen:?}");
        }
    }

    #[test]
    fn every_number_below_a_bound_is_equally_likely() {
        let mut draw = RngKey::new(3).draw();
        let mut seen = [0u32; 6];
        for _ in 0..60_000 {
            seen[usize::try_from(draw.below(6)).unwrap()] += 1;
        }
        // Each count should be 10,000, with a standard deviation of 91. Allow five standard deviations.
        assert!(seen.iter().all(|count| (9_544..10_456).contains(count)), "{seen:?}");
    }

    #[test]
    fn a_large_bound_is_drawn_without_bias() {
        // The bound is three quarters of the `u64` range, so a plain modulo would make each value in the lowest third
        // twice as likely as the others.
        let bound = 3 << 62;
        let mut draw = RngKey::new(5).draw();
        let low_third = (0..30_000).filter(|_| draw.below(bound) < 1 << 62).count();
        // The expected count is 10,000, with a standard deviation of 82.
        assert!((9_590..10_410).contains(&low_third), "{low_third} of 30,000");
    }
}
