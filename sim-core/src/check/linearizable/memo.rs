//! Memoises the configurations that a search has visited (Lowe 2017), to prune redundant ones.
//!
//! A configuration is a state of the search. It consists of the next return event, the pending operations that have
//! already been linearized, the optional operations that have been used, and the state of the model. If two
//! configurations differ only in that one has used a subset of the other's optional operations, it can do everything
//! that the other can. The other is then *dominated*, and is not visited.
//!
//! Hashes only decide where a configuration is stored. No verdict depends on them.

use std::hash::Hash;

use crate::values::hash::content;

use super::bits::subset;
use super::plan::to_u32;

/// A set of configurations, numbered in the order of insertion.
pub(super) struct VisitedConfigurations<S> {
    configurations: Vec<Configuration<S>>,
    /// The bitsets of all configurations, `width` words each. The first `slot_words` mark the pending operations that
    /// have been linearized, and the rest mark the optional operations that have been used.
    bits: Vec<u64>,
    slot_words: usize,
    width: usize,
    /// An open-addressing hash table. Its size is a power of two, and it is at most half full.
    table: Vec<Bucket>,
    /// Incremented to clear the table in constant time: a bucket from an earlier epoch counts as empty. Otherwise, one
    /// hard history that enlarged the table would slow down all later checks.
    epoch: u32,
}

struct Configuration<S> {
    event: usize,
    state: S,
    hash: u64,
}

#[derive(Clone, Copy, Default)]
struct Bucket {
    epoch: u32,
    configuration: u32,
}

impl<S> Default for VisitedConfigurations<S> {
    fn default() -> Self {
        Self {
            configurations: Vec::new(),
            bits: Vec::new(),
            slot_words: 0,
            width: 0,
            table: vec![Bucket::default(); 256],
            epoch: 0,
        }
    }
}

impl<S: Eq + Hash> VisitedConfigurations<S> {
    /// Removes all configurations, keeping the allocations.
    pub(super) fn clear(&mut self, slot_words: usize, optional_words: usize) {
        self.configurations.clear();
        self.bits.clear();
        self.slot_words = slot_words;
        self.width = slot_words + optional_words;
        self.epoch = self.epoch.checked_add(1).unwrap_or_else(|| {
            self.table.fill(Bucket::default());
            1
        });
    }

    /// The number of configurations.
    pub(super) fn len(&self) -> usize {
        self.configurations.len()
    }

    /// Returns a configuration's next return event and its state.
    pub(super) fn get(&self, configuration: u32) -> (usize, &S) {
        let Configuration { event, state, .. } = &self.configurations[configuration as usize];
        (*event, state)
    }

    /// Returns a configuration's bitset of linearized pending operations and used optional ones.
    pub(super) fn bits(&self, configuration: u32) -> &[u64] {
        let start = configuration as usize * self.width;
        &self.bits[start..start + self.width]
    }

    /// Inserts a configuration and returns its index. Returns `None` if the same configuration was already reached
    /// using a subset of its optional operations.
    pub(super) fn insert(&mut self, event: usize, bits: &[u64], state: S) -> Option<u32> {
        let hash = hash(event, &bits[..self.slot_words], &state);
        let mut bucket = self.first(hash);
        while self.table[bucket].epoch == self.epoch {
            let other = self.table[bucket].configuration;
            if self.dominates(other, hash, event, bits, &state) {
                return None;
            }
            bucket = (bucket + 1) & (self.table.len() - 1);
        }
        let configuration = to_u32(self.configurations.len());
        self.table[bucket] = Bucket { epoch: self.epoch, configuration };
        self.configurations.push(Configuration { event, state, hash });
        self.bits.extend_from_slice(bits);
        if self.configurations.len() * 2 > self.table.len() {
            self.grow();
        }
        Some(configuration)
    }

    fn dominates(&self, other: u32, hash: u64, event: usize, bits: &[u64], state: &S) -> bool {
        let there = &self.configurations[other as usize];
        if there.hash != hash || there.event != event || there.state != *state {
            return false;
        }
        let (placed, used) = self.bits(other).split_at(self.slot_words);
        let (new_placed, new_spent) = bits.split_at(self.slot_words);
        placed == new_placed && subset(used, new_spent)
    }

    fn grow(&mut self) {
        let size = self.table.len() * 2;
        self.table.clear();
        self.table.resize(size, Bucket::default());
        for position in 0..self.configurations.len() {
            let mut bucket = self.first(self.configurations[position].hash);
            while self.table[bucket].epoch == self.epoch {
                bucket = (bucket + 1) & (size - 1);
            }
            self.table[bucket] = Bucket { epoch: self.epoch, configuration: to_u32(position) };
        }
    }

    #[expect(clippy::cast_possible_truncation, reason = "a table has fewer than 2^32 buckets")]
    fn first(&self, hash: u64) -> usize {
        hash as usize & (self.table.len() - 1)
    }
}

fn hash<S: Hash>(event: usize, placed: &[u64], state: &S) -> u64 {
    content(&(event, placed, state))
}
