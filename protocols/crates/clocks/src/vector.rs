//! Vector clocks (Fidge 1988; Mattern 1989).

use std::cmp::Ordering;
use std::hash::{Hash, Hasher};

use sim_protocol_parts::prelude::*;

/// The vector timestamp of an event. It has one entry per node, which counts how many of that node's events are in this
/// event's causal history. The count includes the event itself.
///
/// Timestamps are compared element by element. Two timestamps are unordered if and only if their events are concurrent.
/// A missing entry is treated as zero, so vectors of different lengths can be compared. This allows nodes to join the
/// cluster later.
///
/// ```
/// use sim_clocks::VectorTimestamp;
/// use sim_core::NodeId;
///
/// let one = VectorTimestamp::default().next(NodeId(0));
/// let other = VectorTimestamp::default().next(NodeId(2));
/// assert_eq!(one.partial_cmp(&other), None, "they are concurrent");
/// let both = one.clone().merge(&other).next(NodeId(0));
/// assert_eq!(format!("{both:?}"), "[2, 0, 1]");
/// assert!(one < both && other < both);
/// ```
#[derive(Clone, Default, Eq)]
pub struct VectorTimestamp {
    /// The entries up to the last node that this event has heard of.
    pub(super) entries: Vec<u64>,
    /// The size of the cluster. It only serves to print all vectors with the same length.
    pub(super) nodes: usize,
}

impl VectorTimestamp {
    /// Returns the timestamp before any event in a cluster of this many nodes.
    pub(super) const fn zero(nodes: usize) -> Self {
        Self { entries: Vec::new(), nodes }
    }

    /// Creates a timestamp with these entries.
    pub(super) const fn with_entries(entries: Vec<u64>) -> Self {
        Self { entries, nodes: 0 }
    }

    /// Returns the entry for `node`.
    #[must_use]
    pub fn of(&self, node: NodeId) -> u64 {
        self.entries.get(node.index()).copied().unwrap_or(0)
    }

    /// Returns the timestamp of the next event on `node`.
    #[must_use]
    pub fn next(mut self, node: NodeId) -> Self {
        self.entries.resize(self.entries.len().max(node.index() + 1), 0);
        self.entries[node.index()] += 1;
        self
    }

    /// Returns the element-wise maximum of two timestamps.
    #[must_use]
    pub fn merge(mut self, other: &Self) -> Self {
        self.entries.resize(self.entries.len().max(other.entries.len()), 0);
        for (entry, &received) in self.entries.iter_mut().zip(&other.entries) {
            *entry = received.max(*entry);
        }
        self
    }
}

impl fmt::Debug for VectorTimestamp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let missing = self.nodes.saturating_sub(self.entries.len());
        f.debug_list().entries(&self.entries).entries(std::iter::repeat_n(0, missing)).finish()
    }
}

impl PartialEq for VectorTimestamp {
    fn eq(&self, other: &Self) -> bool {
        self.entries == other.entries
    }
}

impl Hash for VectorTimestamp {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.entries.hash(state);
    }
}

impl PartialOrd for VectorTimestamp {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        let longer = u32::try_from(self.entries.len().max(other.entries.len()))
            .expect("node IDs fit in a u32");
        let mut entries =
            (0..longer).map(|node| self.of(NodeId(node)).cmp(&other.of(NodeId(node))));
        entries.try_fold(Ordering::Equal, |so_far, entry| match (so_far, entry) {
            (Ordering::Equal, order) | (order, Ordering::Equal) => Some(order),
            (so_far, entry) => (so_far == entry).then_some(entry),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_node_has_an_entry_when_printed() {
        let first = VectorTimestamp::zero(3).next(NodeId(0));
        assert_eq!(format!("{first:?}"), "[1, 0, 0]");
        assert_eq!(first, VectorTimestamp::with_entries(vec![1]));
    }

    #[test]
    fn vectors_of_different_lengths_are_compared_by_all_entries() {
        let order = |one: &[u64], other: &[u64]| {
            VectorTimestamp::with_entries(one.to_vec())
                .partial_cmp(&VectorTimestamp::with_entries(other.to_vec()))
        };
        // A comparison that stopped at the end of the shorter vector would wrongly return `Less`.
        assert_eq!(order(&[1, 1, 9], &[2, 2]), None);
        assert_eq!(order(&[1, 1], &[1, 1, 1]), Some(Ordering::Less));
        assert_eq!(order(&[2, 1], &[1, 1]), Some(Ordering::Greater));
        assert_eq!(order(&[2, 0], &[2]), Some(Ordering::Equal));
    }
}
