//! The precondition of checkers that identify a write by its value.
//!
//! If two writes have the same value, such a checker could blame a correct system, or miss the loss of one of them.

use std::collections::BTreeMap;

/// Detects a value that is written twice. `V` is a value together with its key, and `W` identifies a write.
#[derive(Debug)]
pub struct UniqueValues<V, W> {
    writers: BTreeMap<V, W>,
    repetition: Option<[W; 2]>,
}

impl<V, W> Default for UniqueValues<V, W> {
    fn default() -> Self {
        Self { writers: BTreeMap::new(), repetition: None }
    }
}

impl<V: Ord, W: Copy> UniqueValues<V, W> {
    /// Adds the next write. A write that has definitely failed leaves its value free for a retry.
    pub fn add(&mut self, value: V, write: W, has_failed: bool) {
        if let Some(first) = self.writers.get(&value) {
            self.repetition.get_or_insert([*first, write]);
        } else if !has_failed {
            self.writers.insert(value, write);
        }
    }

    /// If a value was repeated, explains why the history cannot be checked.
    pub fn objection(&self, name: impl Fn(W) -> String) -> Option<String> {
        let [first, second] = self.repetition?.map(name);
        Some(format!("{second} repeats a value of {first}, but this check needs unique values"))
    }
}
