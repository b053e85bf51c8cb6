//! The values of a key, with the writes that they cover (Preguiça et al. 2012).
//!
//! A coordinator that is no replica may not know its own earlier writes of a key. So the known writes are a set of dots
//! with gaps, and not, as in `causal_store`, a vector.

use sim_protocol_parts::dots::{Dot, Dots};
use sim_protocol_parts::prelude::*;

/// The values of a key; more than one after concurrent writes.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Siblings {
    seen: Dots,
    values: BTreeMap<Dot, u64>,
}

impl Siblings {
    /// A copy that knows one write alone, and the writes that it replaces.
    #[must_use]
    pub fn written(dot: Dot, over: &Dots, value: Option<u64>) -> Self {
        let mut copy = Self { seen: over.clone(), values: BTreeMap::new() };
        copy.seen.insert(dot);
        copy.values.extend(value.map(|value| (dot, value)));
        copy
    }

    /// The writes that these values cover: a write in this set whose value is missing was replaced.
    #[must_use]
    pub const fn seen(&self) -> &Dots {
        &self.seen
    }

    /// The values, each with the version of its write.
    #[must_use]
    pub const fn values(&self) -> &BTreeMap<Dot, u64> {
        &self.values
    }

    /// Merges another copy: a value that one side knows of but does not have was replaced.
    pub fn merge(&mut self, other: &Self) {
        let is_there = |dot: &Dot| other.values.contains_key(dot) || !other.seen.contains(*dot);
        self.values.retain(|dot, _| is_there(dot));
        let news = other.values.iter().filter(|(dot, _)| !self.seen.contains(**dot));
        self.values.extend(news);
        self.seen.join(&other.seen);
    }

    /// Keeps the value with the highest version alone.
    pub(super) fn keep_the_last(&mut self) {
        let last = self.values.pop_last();
        self.values = last.into_iter().collect();
    }
}

/// `5 (2/n0), 7 (1/n2)`: each value with the version of its write.
impl fmt::Debug for Siblings {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.values.is_empty() {
            return f.write_str("nothing");
        }
        let mut values = self.values.iter().map(|(dot, value)| format!("{value} ({dot:?})"));
        f.write_str(&values.join(", "))
    }
}

#[cfg(test)]
mod tests {
    use sim_core::id::NodeId;

    use super::*;

    #[test]
    fn a_write_replaces_only_the_values_that_were_seen_whatever_else_its_coordinator_wrote() {
        let dot = |number| Dot { by: NodeId(0), number };
        let mut replica = Siblings::written(dot(1), &Dots::default(), Some(7));
        // The coordinator is no replica, and has forgotten its first write.
        replica.merge(&Siblings::written(dot(2), &Dots::default(), Some(8)));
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
