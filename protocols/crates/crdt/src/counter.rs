//! The grow-only counter (G-counter), and the PN-counter, which combines two G-counters to support decrements.

use sim_protocol_parts::prelude::*;

use super::{Flaw, rules};

/// The totals of one node's increments and decrements. Both totals only grow, so the higher of two values is always the
/// more recent.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash)]
pub struct CounterEntry {
    /// The sum of the node's increments.
    pub up: i64,
    /// The sum of the node's decrements.
    pub down: i64,
}

/// A PN-counter, which tracks each node's increments and decrements separately. Its value is the net sum over all
/// nodes.
#[derive(Clone, Default, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{}", tallies.iter().map(|(node, tally)| format!("{node}{tally:?}")).join(" "))]
pub struct Counter {
    tallies: SortedMap<NodeId, CounterEntry>,
    value: i64,
}

impl CounterEntry {
    pub(super) const fn value(self) -> i64 {
        self.up - self.down
    }

    /// Merges two entries by taking the larger increment total and the larger decrement total.
    pub(super) fn join(self, other: Self) -> Self {
        Self { up: self.up.max(other.up), down: self.down.max(other.down) }
    }
}

impl Counter {
    /// Returns the sum of all increments minus the sum of all decrements.
    #[must_use]
    pub const fn value(&self) -> i64 {
        self.value
    }

    /// Returns the number of nodes that have updated the counter.
    #[must_use]
    pub fn len(&self) -> usize {
        self.tallies.len()
    }

    /// Returns whether no node has updated the counter.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.tallies.is_empty()
    }

    /// Returns the totals of `node`, which are zero if it has never updated the counter.
    #[must_use]
    pub fn tally(&self, node: NodeId) -> CounterEntry {
        self.tallies.get(&node).copied().unwrap_or_default()
    }

    /// Creates a counter that contains only the totals of `node`, for use as a delta.
    pub(super) fn of(node: NodeId, tally: CounterEntry) -> Self {
        Self { tallies: SortedMap::from([(node, tally)]), value: tally.value() }
    }

    /// Replaces the increment and decrement totals of `node`.
    pub(super) fn set(&mut self, node: NodeId, tally: CounterEntry) {
        let before = self.tallies.insert(node, tally).unwrap_or_default();
        self.value = self.value.saturating_add(tally.value() - before.value());
    }

    /// Merges `other` into this counter like [`Self::join`], but without collecting the entries that changed.
    pub(super) fn absorb(&mut self, other: &Self) {
        for (&node, &theirs) in &other.tallies {
            let ours = self.tally(node);
            let joined = ours.join(theirs);
            if joined != ours {
                self.set(node, joined);
            }
        }
    }

    /// Merges `other` into this counter by keeping the larger value of each total. Returns a counter that contains only
    /// the entries that changed.
    pub(super) fn join(&mut self, other: &Self, flaw: Option<Flaw>) -> Self {
        let mut unseen = Self::default();
        for (&node, &theirs) in &other.tallies {
            let ours = self.tally(node);
            let joined = rules::joined(ours, theirs, flaw);
            if joined != ours {
                self.set(node, joined);
                unseen.set(node, joined);
            }
        }
        unseen
    }
}

/// Formats the tally as `+5` or `+5-2`.
impl fmt::Debug for CounterEntry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self { up, down: 0 } => write!(f, "+{up}"),
            Self { up: 0, down } => write!(f, "-{down}"),
            Self { up, down } => write!(f, "+{up}-{down}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tallies_are_joined_by_the_higher_number_and_the_value_is_their_sum() {
        let (mut one, mut other) = (Counter::default(), Counter::default());
        one.set(NodeId(0), CounterEntry { up: 5, down: 0 });
        other.set(NodeId(0), CounterEntry { up: 4, down: 2 });
        other.set(NodeId(1), CounterEntry { up: 3, down: 0 });
        assert_eq!(format!("{:?}", one.join(&other, None)), "n0+5-2 n1+3");
        assert_eq!((one.value(), other.value()), (6, 5));
        assert!(one.join(&other, None).is_empty(), "joining again changes nothing");
    }
}
