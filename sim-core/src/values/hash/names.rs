//! Hashes a value as if its node IDs had been permuted. This is used for symmetry reduction.
//!
//! A `Hasher` only sees numbers and bytes, so it cannot tell which of them are node IDs. To make them recognisable,
//! node IDs, node sets and the boundaries of unordered collections are written as 128-bit numbers with a tag in the
//! upper 64 bits. The ordinary [content hash](super::content) ignores these tags.

use std::hash::{Hash, Hasher};
use std::ops::{Deref, DerefMut};

use super::{ContentHasher, START, content};
use crate::values::id::{NodeId, NodeSet};

/// Tags that are stored in the upper 64 bits of a hashed `u128` to mark what it represents. The values were chosen at
/// random, so that real data is very unlikely to contain them.
pub(super) const NODE: u64 = 0xD1B5_4A32_D192_ED03;
pub(super) const NODES: u64 = 0xAEF1_7502_108E_F2D9;
pub(super) const BOUNDARY: u64 = 0x94D0_49BB_1331_11EB;

/// Markers for the start of an unordered collection, the end of an element, and the end of the collection. They are
/// stored in the lower 64 bits of a value tagged `BOUNDARY`.
const OPENS: u64 = 0;
const ENDS_ONE: u64 = 1;
const CLOSES: u64 = 2;

const fn word(what: u64, value: u64) -> u128 {
    (what as u128) << 64 | value as u128
}

/// Writes a tagged node ID to a hasher.
#[inline]
pub(crate) fn write_node<H: Hasher>(name: u32, state: &mut H) {
    state.write_u128(word(NODE, name as u64));
}

/// Writes a tagged bitset of up to 64 nodes to a hasher.
#[inline]
pub(crate) fn write_nodes<H: Hasher>(names: u64, state: &mut H) {
    state.write_u128(word(NODES, names));
}

/// A permutation of the node IDs of a cluster.
///
/// ```
/// use sim_core::explore::NodePermutation;
/// use sim_core::NodeId;
/// # use sim_core::internal::hash::content;
///
/// let (swapped, same) = (NodePermutation::new(vec![NodeId(1), NodeId(0)]), NodePermutation::same(2));
/// assert_eq!(swapped.of(NodeId(0)), NodeId(1));
/// let vote = |by: u32, number: u32| (NodeId(by), number);
/// assert_eq!(swapped.hash(&vote(0, 7)), same.hash(&vote(1, 7)));
/// assert_ne!(swapped.hash(&vote(0, 7)), same.hash(&vote(0, 7)));
/// ```
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct NodePermutation(Vec<NodeId>);

impl NodePermutation {
    /// Creates the permutation that maps node `i` to `names[i]`.
    ///
    /// # Panics
    ///
    /// Panics unless `names` contains each node ID in `0..names.len()` exactly once.
    #[must_use]
    pub fn new(names: Vec<NodeId>) -> Self {
        let given: NodeSet = names.iter().copied().collect();
        let is_each = given.len() == names.len() && names.iter().all(|it| it.index() < names.len());
        assert!(is_each, "each node must appear exactly once: {names:?}");
        Self(names)
    }

    /// Creates the identity permutation.
    #[must_use]
    pub fn same(nodes: u32) -> Self {
        Self((0..nodes).map(NodeId).collect())
    }

    /// Returns the ID that a node is mapped to.
    #[must_use]
    pub fn of(&self, node: NodeId) -> NodeId {
        self.0.get(node.index()).copied().unwrap_or(node)
    }

    /// Hashes a value as if every node ID in it had been permuted.
    #[must_use]
    pub fn hash<T: Hash + ?Sized>(&self, value: &T) -> u64 {
        let mut hasher =
            PermutingHasher { names: self, hash: ContentHasher(START), around: Vec::new() };
        value.hash(&mut hasher);
        hasher.finish()
    }
}

/// A hasher that applies a permutation to the node IDs that it sees.
struct PermutingHasher<'a> {
    names: &'a NodePermutation,
    hash: ContentHasher,
    /// A stack with one entry for each unordered collection that is currently being hashed. An entry holds the hasher
    /// state from before the collection, and the sum of the element hashes so far.
    around: Vec<(ContentHasher, u64)>,
}

impl PermutingHasher<'_> {
    fn boundary(&mut self, which: u64) {
        if which == OPENS {
            let before = std::mem::replace(&mut self.hash, ContentHasher(START));
            return self.around.push((before, 0));
        }
        let (before, sum) = self.around.last_mut().expect("every collection has an opening marker");
        if which == ENDS_ONE {
            *sum = sum.wrapping_add(content(&self.hash.0));
            self.hash = ContentHasher(START);
        } else {
            before.write_u64(*sum);
            self.hash = before.clone();
            self.around.pop();
        }
    }
}

impl Hasher for PermutingHasher<'_> {
    fn finish(&self) -> u64 {
        self.hash.finish()
    }

    fn write(&mut self, bytes: &[u8]) {
        self.hash.write(bytes);
    }

    fn write_u128(&mut self, value: u128) {
        let low = value as u64;
        match (value >> 64) as u64 {
            NODE => self.hash.write_u32(self.names.of(NodeId(low as u32)).0),
            NODES => {
                let names = (0..64).filter(|bit| low >> bit & 1 == 1);
                let named = names.map(|name| 1 << self.names.of(NodeId(name)).0);
                self.hash.write_u64(named.fold(0, |all: u64, one: u64| all | one));
            }
            BOUNDARY => self.boundary(low),
            _ => self.hash.write_u128(value),
        }
    }
}

/// Wraps a collection so that [`NodePermutation`] ignores the order of its elements when hashing it. Use this for
/// collections that are sorted by node ID, or by values that contain node IDs, because permuting the IDs would change
/// their order.
///
/// ```
/// use std::collections::BTreeMap;
///
/// use sim_core::explore::{NodePermutation, OrderInsensitive};
/// use sim_core::NodeId;
/// # use sim_core::internal::hash::content;
///
/// let votes = |a: &str, b: &str| {
///     OrderInsensitive(BTreeMap::from([(NodeId(0), a.to_owned()), (NodeId(1), b.to_owned())]))
/// };
/// let (swapped, same) = (NodePermutation::new(vec![NodeId(1), NodeId(0)]), NodePermutation::same(2));
/// assert_eq!(swapped.hash(&votes("yes", "no")), same.hash(&votes("no", "yes")));
/// assert_ne!(same.hash(&votes("yes", "no")), same.hash(&votes("no", "yes")));
/// # assert_eq!(content(&votes("yes", "no")), content(&votes("yes", "no").0));
/// ```
#[derive(Clone, Default, PartialEq, Eq, Debug)]
pub struct OrderInsensitive<C>(pub C);

impl<C> Hash for OrderInsensitive<C>
where
    for<'a> &'a C: IntoIterator<Item: Hash, IntoIter: ExactSizeIterator>,
{
    fn hash<H: Hasher>(&self, state: &mut H) {
        let all = self.0.into_iter();
        state.write_usize(all.len());
        state.write_u128(word(BOUNDARY, OPENS));
        for one in all {
            one.hash(state);
            state.write_u128(word(BOUNDARY, ENDS_ONE));
        }
        state.write_u128(word(BOUNDARY, CLOSES));
    }
}

impl<C> Deref for OrderInsensitive<C> {
    type Target = C;

    fn deref(&self) -> &C {
        &self.0
    }
}

impl<C> DerefMut for OrderInsensitive<C> {
    fn deref_mut(&mut self) -> &mut C {
        &mut self.0
    }
}

#[cfg(test)]
mod tests {
    use std::collections::{BTreeMap, BTreeSet};

    use super::*;

    #[test]
    fn a_set_is_hashed_with_the_names_of_its_nodes() {
        let names = NodePermutation::new([2, 0, 1].map(NodeId).to_vec());
        let set = |nodes: &[u32]| nodes.iter().copied().map(NodeId).collect::<NodeSet>();
        assert_eq!(names.hash(&set(&[0, 1])), NodePermutation::same(3).hash(&set(&[2, 0])));
        assert_ne!(names.hash(&set(&[0, 1])), NodePermutation::same(3).hash(&set(&[0, 1])));
        assert_eq!(
            names.hash(&set(&[70])),
            NodePermutation::same(3).hash(&set(&[70])),
            "not of this cluster"
        );
    }

    #[test]
    fn unordered_collections_have_boundaries() {
        let same = NodePermutation::same(4);
        let nested = |sets: &[&[u32]]| {
            let sets = sets.iter().map(|set| OrderInsensitive(set.to_vec()));
            same.hash(&OrderInsensitive(sets.collect::<Vec<_>>()))
        };
        assert_eq!(nested(&[&[1, 2], &[3]]), nested(&[&[3], &[2, 1]]));
        assert_ne!(nested(&[&[1, 2], &[3]]), nested(&[&[1], &[2, 3]]));
        assert_ne!(nested(&[&[1, 1]]), nested(&[&[2, 2]]));
        assert_ne!(nested(&[&[], &[1]]), nested(&[&[1]]));
    }

    #[test]
    fn a_name_counts_as_its_number_where_none_is_changed() {
        assert_eq!(content(&NodeId(7)), content(&7_u32));
        let nodes: NodeSet = [NodeId(1), NodeId(66)].into_iter().collect();
        assert_eq!(content(&nodes), content(&(2_u64, vec![4_u64])));
    }

    #[test]
    fn a_number_of_128_bits_is_itself() {
        let names = NodePermutation::new(vec![NodeId(1), NodeId(0)]);
        assert_eq!(names.hash(&1_u128), NodePermutation::same(2).hash(&1_u128));
        assert_ne!(names.hash(&1_u128), names.hash(&(1_u128 << 64 | 1)));
        let set: BTreeSet<u128> = BTreeSet::from([1, 2]);
        assert_eq!(content(&OrderInsensitive(set.clone())), content(&set));
        let map = BTreeMap::from([(NodeId(0), NodeSet::new())]);
        assert_eq!(content(&OrderInsensitive(map.clone())), content(&map));
    }
}
