//! An open-addressing hash map for integer keys. It cannot be iterated over, so the order of its entries cannot affect
//! a run.

/// Marks an empty slot.
const EMPTY: u64 = 0;

/// A hash map from `u64` to `u32`. It cannot store the key `u64::MAX`.
pub(crate) struct IntegerMap {
    /// The entries, stored as `(key + 1, value)` so that a stored key of zero can mark an empty slot.
    slots: Vec<(u64, u32)>,
    len: usize,
}

impl Default for IntegerMap {
    fn default() -> Self {
        Self { slots: vec![(EMPTY, 0); 64], len: 0 }
    }
}

impl IntegerMap {
    #[inline]
    pub(crate) fn get(&self, key: u64) -> Option<u32> {
        let key = key.wrapping_add(1);
        let mask = self.slots.len() - 1;
        let mut index = mix(key) as usize & mask;
        loop {
            match self.slots[index] {
                (EMPTY, _) => return None,
                (known, value) if known == key => return Some(value),
                _ => index = (index + 1) & mask,
            }
        }
    }

    /// Inserts a key-value pair. The key must not already be in the map.
    pub(crate) fn insert(&mut self, key: u64, value: u32) {
        if self.len * 2 >= self.slots.len() {
            let larger = vec![(EMPTY, 0); self.slots.len() * 2];
            let smaller = std::mem::replace(&mut self.slots, larger);
            let full = smaller.into_iter().filter(|(key, _)| *key != EMPTY);
            full.for_each(|(key, value)| self.put(key, value));
        }
        self.len += 1;
        self.put(key.wrapping_add(1), value);
    }

    /// Returns the memory used, in bytes.
    pub(crate) const fn size(&self) -> usize {
        self.slots.len() * size_of::<(u64, u32)>()
    }

    fn put(&mut self, key: u64, value: u32) {
        let mask = self.slots.len() - 1;
        let mut index = mix(key) as usize & mask;
        while self.slots[index].0 != EMPTY {
            index = (index + 1) & mask;
        }
        self.slots[index] = (key, value);
    }
}

/// A bijective bit mixer: the `SplitMix64` finaliser (Steele, Lea & Flood 2014).
#[inline]
pub(crate) const fn mix(number: u64) -> u64 {
    let number = (number ^ (number >> 30)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
    let number = (number ^ (number >> 27)).wrapping_mul(0x94D0_49BB_1331_11EB);
    number ^ (number >> 31)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_table_grows_and_forgets_nothing() {
        let mut table = IntegerMap::default();
        (0..1_000).for_each(|key| table.insert(u64::from(key) << 32, key));
        assert!((0..1_000).all(|key| table.get(u64::from(key) << 32) == Some(key)));
        assert_eq!(table.get(7), None);
    }
}
