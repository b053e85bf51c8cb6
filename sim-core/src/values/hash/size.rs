//! Estimates the size of a message by counting the bytes that its [`Hash`] implementation writes.

use std::hash::{Hash, Hasher};

use super::names;

/// Estimates the size of a value in bytes: the size of its fields, plus one byte for each enum discriminant and eight
/// for the length of each list. For a custom [`Hash`] implementation, this is the number of bytes that it writes.
///
/// ```
/// use sim_core::internal::hash::size;
///
/// assert_eq!(size(&(7_u32, Some(1_u64))), 4 + 1 + 8);
/// assert_eq!(size(&vec![0_u8; 1_000]), 8 + 1_000);
/// ```
#[must_use]
pub fn size<T: Hash + ?Sized>(value: &T) -> u64 {
    let mut bytes = ByteCounter(0);
    value.hash(&mut bytes);
    bytes.0
}

/// A hasher that counts the bytes written to it.
struct ByteCounter(u64);

impl Hasher for ByteCounter {
    fn finish(&self) -> u64 {
        self.0
    }

    fn write(&mut self, bytes: &[u8]) {
        self.0 += bytes.len() as u64;
    }

    fn write_u128(&mut self, value: u128) {
        self.0 += match (value >> 64) as u64 {
            names::NODE => 4,
            names::NODES => 8,
            names::BOUNDARY => 0,
            _ => 16,
        };
    }

    /// Counts every `usize` as eight bytes, so that message sizes do not change on 32-bit targets such as WebAssembly.
    fn write_usize(&mut self, _: usize) {
        self.0 += 8;
    }

    /// Counts an `isize` as one byte, because derived `Hash` implementations use this method to write enum
    /// discriminants.
    fn write_isize(&mut self, _: isize) {
        self.0 += 1;
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::values::hash::OrderInsensitive;
    use crate::values::id::NodeId;

    #[test]
    fn names_of_nodes_count_as_numbers() {
        assert_eq!(size(&NodeId(3)), 4);
        assert_eq!(size(&OrderInsensitive(BTreeSet::from([1_u16, 2]))), 8 + 2 * 2);
        assert_eq!(size(&1_u128), 16);
        assert_eq!(size("vote"), 4 + 1, "a string has a one-byte terminator");
    }
}
