//! Bitset operations on slices of words.

/// Whether a bit is set.
#[inline]
pub(super) fn contains_bit(bits: &[u64], bit: usize) -> bool {
    bits[bit / 64] & 1 << (bit % 64) != 0
}

/// Sets a bit.
#[inline]
pub(super) fn set(bits: &mut [u64], bit: usize) {
    bits[bit / 64] |= 1 << (bit % 64);
}

/// Clears a bit.
#[inline]
pub(super) fn unset(bits: &mut [u64], bit: usize) {
    bits[bit / 64] &= !(1 << (bit % 64));
}

/// Returns whether every bit that is set in `bits` is also set in `other`.
pub(super) fn subset(bits: &[u64], other: &[u64]) -> bool {
    bits.iter().zip(other).all(|(bits, other)| bits & !other == 0)
}
