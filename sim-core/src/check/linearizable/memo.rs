//! Remembers which search states ("configurations") the linearizability checker has visited, so that it can skip
//! redundant work (Lowe 2017).
//!
//! A configuration is a state of the search. It consists of the next return event, the pending operations that have
//! already been linearized, the optional operations that have been used, and the state of the model.
//!
//! Suppose that configurations A and B are identical, except that A has used only a subset of the optional operations
//! that B has used. Then every way of continuing the search from B is also possible from A. B is said to be *dominated*
//! by A, and the search skips it.
//!
//! Hashes are only used to locate configurations in the table, so a hash collision cannot change the checker's verdict.

use std::hash::Hash;

use crate::values::hash::content;

use super::bits::subset;
use super::plan::to_u32;

/// A set of configurations, numbered in the order of insertion.
pub(super) struct VisitedConfigurations<S> {
    configurations: Vec<SearchConfiguration<S>>,
    /// The bitsets of all configurations, stored consecutively with `width` words each. In each bitset, the first
    /// `slot_words` words mark the pending operations that have been linearized. The remaining words mark the optional
    /// operations that have been used.
    bits: Vec<u64>,
    slot_words: usize,
    width: usize,
    /// An open-addressing hash table. Its size is a power of two, and it is at most half full.
    table: Vec<Bucket>,
    /// A generation counter. Buckets from an earlier epoch count as empty, so incrementing it clears the table in
    /// constant time. If clearing had to visit every bucket, a single difficult history that enlarged the table would
    /// slow down all later checks.
    epoch: u32,
}

/// A visited point of the search: a position in the history and a state of the model.
struct SearchConfiguration<S> {
    event: usize,
    state: S,
    hash: u64,
}

/// A hash table bucket, which is occupied only if its epoch is the current one.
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
        let SearchConfiguration { event, state, .. } = &self.configurations[configuration as usize];
        (*event, state)
    }

    /// Returns a configuration's bitset, which records which pending operations have been linearized and which optional
    /// operations have been used.
    pub(super) fn bits(&self, configuration: u32) -> &[u64] {
        let start = configuration as usize * self.width;
        &self.bits[start..start + self.width]
    }

    /// Inserts a configuration and returns its index. Returns `None` if it is redundant, meaning that the set has an
    /// otherwise identical configuration that used only a subset of the same optional operations.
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
        self.configurations.push(SearchConfiguration { event, state, hash });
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
