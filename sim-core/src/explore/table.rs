//! The set of visited states, as open-addressing hash tables. The search never iterates over them, so the order of
//! their entries cannot affect its result.

/// Marks an empty slot. No stored hash has this value.
const EMPTY: u64 = 0;

/// The number of shards in the set of visited states. Up to this many threads can insert into the set concurrently.
pub(super) const SHARDS: usize = 16;

/// One shard of a set of hashes.
pub(super) struct HashSetShard {
    slots: Vec<u64>,
    len: usize,
}

impl HashSetShard {
    pub(super) fn new() -> Self {
        Self { slots: vec![EMPTY; 1 << 10], len: 0 }
    }

    /// Returns the index of the shard that a hash belongs to.
    #[inline]
    pub(super) const fn of(hash: u64) -> usize {
        (hash >> 60) as usize
    }

    #[inline]
    pub(super) fn contains(&self, hash: u64) -> bool {
        let hash = hash.max(1);
        let mask = self.slots.len() - 1;
        let mut index = hash as usize & mask;
        loop {
            match self.slots[index] {
                EMPTY => return false,
                known if known == hash => return true,
                _ => index = (index + 1) & mask,
            }
        }
    }

    /// Inserts a hash, and returns `true` if it was new.
    pub(super) fn insert(&mut self, hash: u64) -> bool {
        if self.contains(hash) {
            return false;
        }
        if self.is_full_with(1) {
            let larger = vec![EMPTY; self.slots.len() * 2];
            let smaller = std::mem::replace(&mut self.slots, larger);
            smaller.into_iter().filter(|hash| *hash != EMPTY).for_each(|hash| self.put(hash));
        }
        self.len += 1;
        self.put(hash.max(1));
        true
    }

    fn put(&mut self, hash: u64) {
        let mask = self.slots.len() - 1;
        let mut index = hash as usize & mask;
        while self.slots[index] != EMPTY {
            index = (index + 1) & mask;
        }
        self.slots[index] = hash;
    }

    /// Whether adding `more` hashes would exceed the maximum load factor of 3/4.
    const fn is_full_with(&self, more: usize) -> bool {
        (self.len + more) * 4 > self.slots.len() * 3
    }

    /// Estimates this shard's peak memory use in the near future, in bytes. If the shard is about to grow, the estimate
    /// is three times its current size, because resizing briefly needs both the old table and a new table twice as
    /// large.
    pub(super) const fn size_soon(&self) -> usize {
        let grows_soon = self.is_full_with(self.slots.len() / 16);
        self.slots.len() * size_of::<u64>() * if grows_soon { 3 } else { 1 }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::values::integer_map::mix;

    #[test]
    fn insert_reports_whether_a_hash_is_new() {
        let mut shard = HashSetShard::new();
        assert!((0..5_000).all(|hash| shard.insert(mix(hash))));
        assert!(!(0..5_000).any(|hash| shard.insert(mix(hash))));
        assert!(!shard.contains(mix(5_000)));
        assert_eq!(HashSetShard::of(u64::MAX), SHARDS - 1);
    }
}
