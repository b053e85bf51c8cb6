//! A Merkle tree over a node's entries (Merkle 1987), which lets two nodes compare only the branches that differ.

use std::ops::RangeInclusive;

use sim_protocol_parts::prelude::*;

use super::{CausalStore, Siblings};

/// A subtree of the Merkle tree, containing the keys whose hashes start with a given prefix.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct MerkleBranch {
    /// The number of digits in the prefix. Each digit is two bits.
    digits: u32,
    prefix: u64,
}

/// The depth of the tree, which equals the number of two-bit digits in a hash. Nodes that compare their trees rarely go
/// this deep, because they stop at any branch that contains a single key.
const LEVELS: u32 = u64::BITS / 2;

impl MerkleBranch {
    /// The root, which contains every key.
    pub const ROOT: Self = Self { digits: 0, prefix: 0 };

    /// Returns the four children of this branch, or `None` for a leaf.
    #[must_use]
    pub fn parts(self) -> Option<[Self; 4]> {
        let part = |digit| Self { digits: self.digits + 1, prefix: self.prefix << 2 | digit };
        (self.digits < LEVELS).then(|| [0, 1, 2, 3].map(part))
    }

    /// Returns whether a key belongs to this branch.
    #[must_use]
    pub fn has(self, key: Key) -> bool {
        self.positions().contains(&position(key))
    }

    /// Returns the range of leaf positions in this branch. A position is a `(hash, key)` pair.
    fn positions(self) -> RangeInclusive<(u64, Key)> {
        let first = self.prefix.checked_shl(u64::BITS - 2 * self.digits).unwrap_or(0);
        let last = first | u64::MAX.checked_shr(2 * self.digits).unwrap_or(0);
        (first, Key(0))..=(last, Key(u32::MAX))
    }
}

/// Returns the position of `key` in the tree.
fn position(key: Key) -> (u64, Key) {
    (content(&key), key)
}

/// A Merkle tree that stores only its leaves. Each leaf is the hash of an entry, and the leaves are sorted by the hash
/// of the entry's key.
///
/// A branch's hash is computed as the XOR of its leaves, so there are no inner nodes to update. The lowest two bits of
/// that hash are then overwritten to show how many keys the branch has: 0, 1, or 2 for two or more.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct MerkleTree {
    leaves: BTreeMap<(u64, Key), u64>,
    sum: u64,
}

impl MerkleTree {
    /// Sets the hash for `key`, or removes the key if `hash` is `None`.
    fn set(&mut self, key: Key, hash: Option<u64>) {
        let before = match hash {
            Some(hash) => self.leaves.insert(position(key), hash),
            None => self.leaves.remove(&position(key)),
        };
        self.sum ^= before.unwrap_or(0) ^ hash.unwrap_or(0);
    }

    /// Returns the hash of a branch. Barring collisions, two branches have the same hash exactly when they contain the
    /// same entries.
    pub(super) fn hash_of(&self, branch: MerkleBranch) -> u64 {
        let (keys, sum) = if branch == MerkleBranch::ROOT {
            (self.leaves.len(), self.sum)
        } else {
            let leaves = self.leaves.range(branch.positions());
            leaves.fold((0, 0), |(keys, sum), (_, hash)| (keys + 1, sum ^ hash))
        };
        sum & !3 | keys.min(2) as u64
    }
}

/// Returns whether the branch with this hash contains at most one key.
pub(super) const fn has_one_key(hash: u64) -> bool {
    hash & 3 < 2
}

impl CausalStore {
    /// Returns this node's entries for the keys in `branch`.
    pub(super) fn copies_of(&self, branch: MerkleBranch) -> BTreeMap<Key, Siblings> {
        let keys = self.tree.leaves.range(branch.positions()).map(|((_, key), _)| *key);
        keys.map(|key| (key, self.copy_of(key))).collect()
    }

    /// Updates the Merkle tree with the current copy of `key`.
    pub(super) fn update_tree(&mut self, key: Key) {
        let hash = self.copies.get(&key).map(|siblings| self.hash_of_copy(key, siblings));
        self.tree.set(key, hash);
    }
}

/// Formats the branch as `root`, or as its prefix digits, such as `03`.
impl fmt::Debug for MerkleBranch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if *self == Self::ROOT {
            return f.write_str("root");
        }
        (0..self.digits).rev().try_for_each(|digit| write!(f, "{}", self.prefix >> (2 * digit) & 3))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_key_is_in_one_part_of_each_level() {
        assert!((0..100).map(Key).all(|key| MerkleBranch::ROOT.has(key)));
        for key in (0..100).map(Key) {
            let (mut branch, mut levels) = (MerkleBranch::ROOT, 0);
            while let Some(parts) = branch.parts() {
                let mut has = parts.into_iter().filter(|part| part.has(key));
                branch = has.next().expect("one child contains the key");
                assert_eq!(has.next(), None, "{key:?} in {branch:?}");
                levels += 1;
            }
            assert_eq!((levels, branch.prefix), (32, content(&key)));
        }
        let second =
            MerkleBranch::ROOT.parts().and_then(|parts| parts[1].parts()).expect("two levels");
        assert_eq!(format!("{:?} {:?}", MerkleBranch::ROOT, second[3]), "root 13");
    }

    #[test]
    fn a_branch_hash_does_not_depend_on_insertion_order() {
        let (mut one, mut other) = (MerkleTree::default(), MerkleTree::default());
        (0..50).for_each(|key| one.set(Key(key), Some(content(&key))));
        (0..50).rev().for_each(|key| other.set(Key(key), Some(1)));
        (0..50).for_each(|key| other.set(Key(key), Some(content(&key))));
        assert_eq!(one, other);
        other.set(Key(7), None);
        let parts = MerkleBranch::ROOT.parts().expect("the root has children");
        for part in parts {
            assert_eq!(one.hash_of(part) == other.hash_of(part), !part.has(Key(7)), "{part:?}");
        }
        assert_ne!(one.hash_of(MerkleBranch::ROOT), other.hash_of(MerkleBranch::ROOT));
        (0..50).for_each(|key| other.set(Key(key), None));
        assert_eq!(other, MerkleTree::default());
        assert_eq!(other.hash_of(MerkleBranch::ROOT), 0);
    }
}
