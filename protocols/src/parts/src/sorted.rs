//! Maps and sets stored as sorted vectors, for small collections.
//!
//! These types iterate, compare, hash and print exactly like `BTreeMap` and `BTreeSet`, so using them as replacements
//! does not change a run's fingerprint or trace. They are faster to iterate over and clone than a B-tree, but inserting
//! or removing an element has to shift all the elements after it.

mod map;
mod set;
#[cfg(test)]
mod tests;

pub use map::{Entry, Iter, IterMut, OccupiedEntry, SortedMap, VacantEntry};
pub use set::{SetIter, SortedSet};
