//! A key's values and their causal context (Preguiça et al. 2012).
//!
//! The causal context is stored as an explicit set of write IDs (*dots*). A version vector, as used in `causal_store`,
//! would not work here because the context can have gaps. Gaps arise when a coordinator is not one of the key's
//! replicas, and has discarded its own earlier writes to that key.

use sim_protocol_parts::dots::{Dot, DotSet};
use sim_protocol_parts::prelude::*;

/// The current values of a key. A key can have several values if it was written concurrently.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Siblings {
    seen: DotSet,
    values: BTreeMap<Dot, u64>,
}

impl Siblings {
    /// Creates the state that results from a single write. `dot` is the write's version, and `over` holds the versions
    /// that it overwrites.
    #[must_use]
    pub fn written(dot: Dot, over: &DotSet, value: Option<u64>) -> Self {
        let mut copy = Self { seen: over.clone(), values: BTreeMap::new() };
        copy.seen.insert(dot);
        copy.values.extend(value.map(|value| (dot, value)));
        copy
    }

    /// Returns the causal context. A write that is in the context but has no value here has been overwritten.
    #[must_use]
    pub const fn seen(&self) -> &DotSet {
        &self.seen
    }

    /// Returns the values, keyed by the version of the write that produced each one.
    #[must_use]
    pub const fn values(&self) -> &BTreeMap<Dot, u64> {
        &self.values
    }

    /// Merges `other` into this copy, dropping every value that either side knows to be overwritten.
    pub fn merge(&mut self, other: &Self) {
        let survives = |dot: &Dot| other.values.contains_key(dot) || !other.seen.contains(*dot);
        self.values.retain(|dot, _| survives(dot));
        let unseen = other.values.iter().filter(|(dot, _)| !self.seen.contains(**dot));
        self.values.extend(unseen);
        self.seen.join(&other.seen);
    }

    /// Returns whether merging the two copies, in either order, would produce `self`.
    pub(super) fn subsumes(&self, other: &Self) -> bool {
        self.seen.covers(&other.seen)
            && self.values.iter().all(|(dot, value)| match other.values.get(dot) {
                Some(theirs) => theirs == value,
                None => !other.seen.contains(*dot),
            })
    }

    /// Merges two reference-counted sets of siblings. If either input already equals the result, it is reused.
    pub(super) fn union(one: &Rc<Self>, other: &Rc<Self>) -> Rc<Self> {
        if Rc::ptr_eq(one, other) || one.subsumes(other) {
            return one.clone();
        }
        if other.subsumes(one) {
            return other.clone();
        }
        let mut copy = (**one).clone();
        copy.merge(other);
        Rc::new(copy)
    }

    /// Discards all values except the one with the highest version.
    pub(super) fn keep_newest(&mut self) {
        let last = self.values.pop_last();
        self.values = last.into_iter().collect();
    }
}

/// Formats as `5 (2/n0), 7 (1/n2)`: each value with the version of its write.
impl fmt::Debug for Siblings {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.values.is_empty() {
            return f.write_str("nothing");
        }
        let mut values =
            self.values.iter().map(|(dot, value)| format!("{} ({dot:?})", StoredValue::of(*value)));
        f.write_str(&values.join(", "))
    }
}

#[cfg(test)]
mod tests {
    use sim_core::NodeId;

    use super::*;

    #[test]
    fn a_write_replaces_only_the_values_that_were_seen_whatever_else_its_coordinator_wrote() {
        let dot = |number| Dot { by: NodeId(0), number };
        let mut replica = Siblings::written(dot(1), &DotSet::default(), Some(7));
        // The second write's causal context does not include the first write. This happens when the coordinator is not
        // a replica of the key, and discards the key between the two writes.
        replica.merge(&Siblings::written(dot(2), &DotSet::default(), Some(8)));
        assert_eq!(format!("{replica:?}"), "7 (1/n0), 8 (2/n0)");
        let over = [dot(2)].into_iter().collect();
        let third = Siblings::written(dot(3), &over, Some(9));
        let mut other = third.clone();
        other.merge(&replica);
        replica.merge(&third);
        assert_eq!(format!("{replica:?}"), "7 (1/n0), 9 (3/n0)");
        assert_eq!(other, replica, "in either order");
        replica.merge(&Siblings::written(dot(4), &replica.seen.clone(), None));
        assert_eq!(format!("{replica:?}"), "nothing");
    }
}
