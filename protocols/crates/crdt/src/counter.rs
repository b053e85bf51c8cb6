//! Counters: a grow-only counter (G-counter), and two of them as one that can fall too (PN-counter).

use sim_protocol_parts::prelude::*;

use super::{Flaw, rules};

/// The totals of one node. Both numbers only grow, so the higher one is the later one.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash)]
pub struct Tally {
    /// The sum of its increments.
    pub up: i64,
    /// The sum of its decrements.
    pub down: i64,
}

/// A tally for each node. Its value is the sum of all.
#[derive(Clone, Default, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{}", tallies.iter().map(|(node, tally)| format!("{node}{tally:?}")).join(" "))]
pub struct Counter {
    tallies: BTreeMap<NodeId, Tally>,
    value: i64,
}

impl Tally {
    pub(super) const fn value(self) -> i64 {
        self.up - self.down
    }

    /// The least tally that is at least as high as both in each number.
    pub(super) fn join(self, other: Self) -> Self {
        Self { up: self.up.max(other.up), down: self.down.max(other.down) }
    }
}

impl Counter {
    /// Increments less decrements, of all nodes.
    #[must_use]
    pub const fn value(&self) -> i64 {
        self.value
    }

    /// How many tallies there are.
    #[must_use]
    pub fn len(&self) -> usize {
        self.tallies.len()
    }

    /// Whether no node has counted anything.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.tallies.is_empty()
    }

    /// The totals of a node: zero if it has counted nothing.
    #[must_use]
    pub fn tally(&self, node: NodeId) -> Tally {
        self.tallies.get(&node).copied().unwrap_or_default()
    }

    /// A counter with one tally: a delta.
    pub(super) fn of(node: NodeId, tally: Tally) -> Self {
        Self { tallies: BTreeMap::from([(node, tally)]), value: tally.value() }
    }

    /// A node has counted this.
    pub(super) fn set(&mut self, node: NodeId, tally: Tally) {
        let before = self.tallies.insert(node, tally).unwrap_or_default();
        self.value = self.value.saturating_add(tally.value() - before.value());
    }

    /// Takes the higher number of each pair, and returns the tallies that are new.
    pub(super) fn join(&mut self, other: &Self, flaw: Option<Flaw>) -> Self {
        let mut news = Self::default();
        for (&node, &theirs) in &other.tallies {
            let ours = self.tally(node);
            let joined = rules::joined(ours, theirs, flaw);
            if joined != ours {
                self.set(node, joined);
                news.set(node, joined);
            }
        }
        news
    }
}

/// `+5`, `+5-2`.
impl fmt::Debug for Tally {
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
        one.set(NodeId(0), Tally { up: 5, down: 0 });
        other.set(NodeId(0), Tally { up: 4, down: 2 });
        other.set(NodeId(1), Tally { up: 3, down: 0 });
        assert_eq!(format!("{:?}", one.join(&other, None)), "n0+5-2 n1+3");
        assert_eq!((one.value(), other.value()), (6, 5));
        assert!(one.join(&other, None).is_empty(), "it knows all that already");
    }
}
