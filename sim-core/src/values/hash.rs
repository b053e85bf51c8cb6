//! Deterministic hashing, for message contents and for the fingerprint that identifies a run.
//!
//! Unlike the standard library's hashers, this module uses fixed integer widths and a fixed byte order, so it produces
//! the same hashes on every platform. It is not suitable for hash tables with untrusted keys.

mod names;
mod size;

use std::hash::{Hash, Hasher};

pub use self::names::{NodePermutation, OrderInsensitive};
pub(crate) use self::names::{write_node, write_nodes};
pub use self::size::size;

const MULTIPLIER: u64 = 0x9FB2_1C65_1E98_DF25;
const START: u64 = 0x243F_6A88_85A3_08D3;

/// A rolling hash over all events of a run.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Fingerprint(u64);

impl Default for Fingerprint {
    fn default() -> Self {
        Self(START)
    }
}

impl Fingerprint {
    /// Mixes a 64-bit word into the hash.
    #[inline]
    pub const fn absorb(&mut self, word: u64) {
        self.0 = step(self.0, word);
    }

    /// Mixes two words into the hash with a single multiplication.
    #[inline]
    pub const fn absorb_both(&mut self, one: u64, other: u64) {
        self.0 = fold(self.0 ^ one, other ^ MULTIPLIER);
    }

    /// Creates a fingerprint that resumes from a previously saved [`value`](Self::value).
    #[must_use]
    pub const fn from_value(value: u64) -> Self {
        Self(value)
    }

    /// Returns the hash of all the words that have been mixed in so far.
    #[must_use]
    pub const fn value(self) -> u64 {
        self.0
    }
}

/// Hashes the content of a message, record or request, through its derived [`Hash`].
///
/// Integers hash identically on every platform, and lengths are hashed as 64-bit values. A slice of integers is hashed
/// as raw bytes, so its hash is only the same across little-endian platforms. The hash of a slice of `usize` also
/// depends on the pointer width.
#[derive(Clone, Debug)]
pub(crate) struct ContentHasher(u64);

/// Hashes `value` deterministically, using a `ContentHasher`.
///
/// ```
/// use sim_core::internal::hash::content;
///
/// assert_eq!(content(&(7_u8, "vote")), content(&(7_u8, "vote")));
/// assert_ne!(content(&("ab", "c")), content(&("a", "bc")));
/// ```
#[inline]
pub fn content<T: Hash + ?Sized>(value: &T) -> u64 {
    let mut hasher = ContentHasher(START);
    value.hash(&mut hasher);
    hasher.finish()
}

impl Hasher for ContentHasher {
    #[inline]
    fn finish(&self) -> u64 {
        self.0
    }

    #[inline]
    fn write(&mut self, bytes: &[u8]) {
        let (words, remainder) = bytes.as_chunks();
        for word in words {
            self.write_u64(u64::from_le_bytes(*word));
        }
        let last = remainder.iter().rfold(0, |word, byte| word << 8 | u64::from(*byte));
        self.write_u64(last ^ ((bytes.len() as u64) << 56));
    }

    #[inline]
    fn write_u8(&mut self, value: u8) {
        self.write_u64(u64::from(value));
    }
    #[inline]
    fn write_u16(&mut self, value: u16) {
        self.write_u64(u64::from(value));
    }
    #[inline]
    fn write_u32(&mut self, value: u32) {
        self.write_u64(u64::from(value));
    }
    #[inline]
    fn write_u64(&mut self, value: u64) {
        self.0 = step(self.0, value);
    }
    /// Hashes a `u128`, which may be a special value with a tag in its upper half. A value tagged as a node ID is
    /// hashed without its tag. A value that marks the boundary of an unordered collection is ignored.
    #[inline]
    fn write_u128(&mut self, value: u128) {
        match (value >> 64) as u64 {
            names::NODE | names::NODES => self.write_u64(value as u64),
            names::BOUNDARY => {}
            _ => self.write(&value.to_le_bytes()),
        }
    }
    #[inline]
    fn write_usize(&mut self, value: usize) {
        self.write_u64(value as u64);
    }
    #[inline]
    fn write_i8(&mut self, value: i8) {
        self.write_i64(i64::from(value));
    }
    #[inline]
    fn write_i16(&mut self, value: i16) {
        self.write_i64(i64::from(value));
    }
    #[inline]
    fn write_i32(&mut self, value: i32) {
        self.write_i64(i64::from(value));
    }
    #[inline]
    fn write_i64(&mut self, value: i64) {
        self.write_u64(value.cast_unsigned());
    }
    /// Hashes an `isize` as an `i64`, so that the result does not depend on the pointer width. This matters because
    /// derived `Hash` implementations write enum discriminants as `isize`.
    #[inline]
    fn write_isize(&mut self, value: isize) {
        self.write_i64(value as i64);
    }
}

#[inline]
const fn step(state: u64, word: u64) -> u64 {
    fold(state ^ word, MULTIPLIER)
}

/// Multiplies two words, and XORs the upper and lower halves of the 128-bit product.
#[inline]
const fn fold(one: u64, other: u64) -> u64 {
    let product = one as u128 * other as u128;
    (product as u64) ^ ((product >> 64) as u64)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn content_is_hashed_the_same_everywhere() {
        let message = (7u8, "vote", Some(3u32), vec![1u64, 2]);
        assert_eq!(content(&message), 13_129_835_886_115_316_864);
    }

    #[test]
    fn order_and_boundaries_count() {
        assert_ne!(content(&(1u64, 2u64)), content(&(2u64, 1u64)));
        assert_ne!(content(&("ab", "c")), content(&("a", "bc")));
        assert_ne!(content(&[0u8; 3]), content(&[0u8; 4]));
        assert_ne!(content(&0u64), content(&(0u64, 0u64)));
    }

    #[test]
    fn a_fingerprint_tells_one_differing_word() {
        let (mut a, mut b) = (Fingerprint::default(), Fingerprint::default());
        for word in 0..1_000 {
            a.absorb(word);
            b.absorb(if word == 500 { 501 } else { word });
        }
        assert_ne!(a, b);
        let both = |one, other| {
            let mut fingerprint = Fingerprint::default();
            fingerprint.absorb_both(one, other);
            fingerprint
        };
        assert_ne!(both(1, 2), both(2, 1));
        assert_ne!(both(0, 2), both(0, 3));
        assert_ne!(both(1, 0), both(0, 0));
    }
}
