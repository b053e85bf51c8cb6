//! Maps and sets stored as sorted vectors, for small collections.
//!
//! They iterate, compare, hash and print exactly like `BTreeMap` and `BTreeSet`, so switching between the two changes
//! neither fingerprints nor traces. Iterating and cloning are cheaper than in a B-tree, but inserting or removing an
//! element shifts all later ones.

mod map;
mod set;
#[cfg(test)]
mod tests;

pub use map::{Entry, Iter, IterMut, OccupiedEntry, SortedMap, VacantEntry};
pub use set::{SetIter, SortedSet};
