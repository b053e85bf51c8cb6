//! Stores a key's values and their causal context using *dotted version vectors* (Preguiça et al. 2012).
//!
//! Clones share their maps until one changes, because every record, message and reply holds a clone, and a restart
//! clones the whole log.

use std::sync::Arc;

use sim_protocol_parts::prelude::*;

/// The unique ID of a write to a key.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{number}/{by}")]
pub struct Dot {
    /// The write's sequence number at its node, starting at 1.
    pub number: u64,
    /// The node that executed the write.
    pub by: NodeId,
}

/// A set of writes, represented by the highest sequence number seen from each node.
#[derive(Clone, Default, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{:?}", self.iter().format(" "))]
pub struct VersionVector(Arc<SortedMap<NodeId, u64>>);

impl VersionVector {
    /// Returns whether the set contains the write `dot`.
    #[must_use]
    pub fn contains(&self, dot: Dot) -> bool {
        self.latest(dot.by) >= dot.number
    }

    /// Returns whether this set contains every write in `other`.
    #[must_use]
    pub fn covers(&self, other: &Self) -> bool {
        other.iter().all(|dot| self.contains(dot))
    }

    /// Adds every write in `other` to this set.
    pub fn merge(&mut self, other: &Self) {
        other.iter().for_each(|dot| self.insert(dot));
    }

    /// Adds a write and, implicitly, all earlier writes from the same node.
    pub fn insert(&mut self, dot: Dot) {
        if !self.contains(dot) {
            Arc::make_mut(&mut self.0).insert(dot.by, dot.number);
        }
    }

    /// Returns the number of writes in the set.
    #[must_use]
    pub fn len(&self) -> u64 {
        self.0.values().sum()
    }

    /// Returns whether the set contains no writes.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the highest sequence number from node `by`, or zero if there is none.
    #[must_use]
    pub fn latest(&self, by: NodeId) -> u64 {
        self.0.get(&by).copied().unwrap_or(0)
    }

    /// Iterates over the latest write from each node.
    pub fn iter(&self) -> impl Iterator<Item = Dot> + '_ {
        self.0.iter().map(|(&by, &number)| Dot { number, by })
    }
}

/// The current values of a key. A key has several values if it was written concurrently.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Siblings {
    pub(super) seen: VersionVector,
    pub(super) values: Rc<BTreeMap<Dot, u64>>,
}

impl Siblings {
    /// Returns the causal context, which is the set of writes seen for this key. If a write is in this set but its
    /// value is no longer stored, it has been overwritten.
    #[must_use]
    pub const fn seen(&self) -> &VersionVector {
        &self.seen
    }

    /// Returns the values, keyed by the ID of the write that produced each one.
    #[must_use]
    pub fn values(&self) -> &BTreeMap<Dot, u64> {
        &self.values
    }

    /// Removes the values produced by the writes in `over`, then adds `value` unless it is `None`. Returns the ID of
    /// the new write.
    pub(super) fn write(&mut self, by: NodeId, over: &VersionVector, value: Option<u64>) -> Dot {
        let values = Rc::make_mut(&mut self.values);
        values.retain(|dot, _| !over.contains(*dot));
        self.seen.merge(over);
        let dot = Dot { number: self.seen.latest(by) + 1, by };
        self.seen.insert(dot);
        values.extend(value.map(|value| (dot, value)));
        dot
    }

    /// Merges `other` into this copy, dropping every value that either side knows to be overwritten.
    pub(super) fn merge(&mut self, other: &Self) {
        let survives = |dot: &Dot| other.values.contains_key(dot) || !other.seen.contains(*dot);
        let values = Rc::make_mut(&mut self.values);
        values.retain(|dot, _| survives(dot));
        let unseen = other.values.iter().filter(|(dot, _)| !self.seen.contains(**dot));
        values.extend(unseen);
        self.seen.merge(&other.seen);
    }
}

/// Formats each value with the ID of its write, as in `5 (2/n0), 7 (1/n2)`.
impl fmt::Debug for Siblings {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.values.is_empty() {
            // Include the version vector, because all tombstones would otherwise look the same.
            return match self.seen.is_empty() {
                true => f.write_str("nothing"),
                false => write!(f, "nothing after {:?}", self.seen),
            };
        }
        let mut values =
            self.values.iter().map(|(dot, value)| format!("{} ({dot:?})", StoredValue::of(*value)));
        f.write_str(&values.join(", "))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn written(siblings: &mut Siblings, by: u32, over: &VersionVector, value: u64) {
        siblings.write(NodeId(by), over, Some(value));
    }

    #[test]
    fn a_write_replaces_only_the_values_that_were_seen() {
        let [mut one, mut other] = [Siblings::default(), Siblings::default()];
        written(&mut one, 0, &VersionVector::default(), 1);
        let seen_one = one.seen.clone();
        written(&mut other, 1, &VersionVector::default(), 2);
        one.merge(&other);
        assert_eq!(format!("{one:?}"), "1 (1/n0), 2 (1/n1)");
        written(&mut one, 0, &seen_one, 3);
        assert_eq!(format!("{one:?}"), "2 (1/n1), 3 (2/n0)");
        let seen_both = one.seen.clone();
        written(&mut other, 1, &seen_both, 4);
        assert_eq!(format!("{other:?}"), "4 (2/n1)");
        one.merge(&other);
        assert_eq!(one, other);
        one.write(NodeId(0), &one.seen.clone(), None);
        other.merge(&one);
        assert_eq!(format!("{other:?}"), "nothing after 3/n0 2/n1");
    }

    /// Checks that merging is commutative, associative and idempotent (Shapiro et al. 2011), using many states that
    /// three nodes can reach with a few writes.
    #[test]
    fn the_order_of_merges_does_not_matter() {
        let mut reachable = vec![Siblings::default()];
        for by in [0, 1, 2, 0, 1] {
            for number in 0..reachable.len().min(12) {
                let over = reachable[number].seen.clone();
                let mut next = reachable[reachable.len() - 1 - number].clone();
                written(&mut next, by, &over, reachable.len() as u64);
                reachable.push(next);
            }
        }
        let merged = |one: &Siblings, other: &Siblings| {
            let mut one = one.clone();
            one.merge(other);
            one
        };
        // Unlike a real run, this test gives different values the same write ID, so compare only the IDs.
        let names = |siblings: &Siblings| {
            (siblings.seen.clone(), siblings.values.keys().copied().collect::<Vec<_>>())
        };
        for a in &reachable {
            assert_eq!(merged(a, a), *a);
            for b in &reachable {
                let ab = merged(a, b);
                assert_eq!(names(&ab), names(&merged(b, a)));
                assert_eq!(merged(&ab, b), ab);
                for c in &reachable {
                    assert_eq!(names(&merged(&ab, c)), names(&merged(a, &merged(b, c))));
                }
            }
        }
    }
}
