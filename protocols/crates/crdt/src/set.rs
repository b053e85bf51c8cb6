//! An observed-remove set (OR-set) without tombstones (Bieniusa et al. 2012).

use sim_protocol_parts::prelude::*;

use super::{Dot, DotSet, Flaw, rules};

/// An observed-remove set. For each element, it stores the IDs of the additions that inserted the element and have not
/// been cancelled by a removal.
///
/// If the replica's causal context contains the ID of an addition but this set does not, then a removal has cancelled
/// that addition. This is how a replica tells a removed element from an element that it has not received yet.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct OrSet {
    elements: SortedMap<Key, SortedSet<Dot>>,
}

impl OrSet {
    /// Returns whether an element is in the set.
    #[must_use]
    pub fn contains(&self, element: Key) -> bool {
        self.elements.contains_key(&element)
    }

    /// Iterates over the elements in ascending order.
    pub fn iter(&self) -> impl Iterator<Item = Key> + '_ {
        self.elements.keys().copied()
    }

    /// Returns the number of elements.
    #[must_use]
    pub fn len(&self) -> usize {
        self.elements.len()
    }

    /// Returns whether the set has no elements.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.elements.is_empty()
    }

    /// Returns the IDs of the additions that inserted `element` and have not been cancelled by a removal.
    pub(super) fn additions(&self, element: Key) -> impl Iterator<Item = Dot> + '_ {
        self.elements.get(&element).into_iter().flatten().copied()
    }

    /// Creates a delta that contains a single addition.
    pub(super) fn of(element: Key, addition: Dot) -> Self {
        Self { elements: SortedMap::from([(element, SortedSet::from([addition]))]) }
    }

    fn has(&self, element: Key, addition: Dot) -> bool {
        self.elements.get(&element).is_some_and(|additions| additions.contains(&addition))
    }

    /// Merges `other` into this set. An addition is dropped if either replica has seen it and then removed it; all
    /// other additions are kept. Returns the additions that the merge inserted into this set, and the additions that it
    /// dropped from this set.
    pub(super) fn join(
        &mut self,
        known: &DotSet,
        other: &Self,
        other_known: &DotSet,
        flaw: Option<Flaw>,
    ) -> (Self, Vec<Dot>) {
        let (mut unseen, mut gone) = (Self::default(), Vec::new());
        self.elements.retain(|&element, additions| {
            additions.retain(|&addition| {
                let stays = !other_known.contains(addition) || other.has(element, addition);
                if !stays {
                    gone.push(addition);
                }
                stays
            });
            !additions.is_empty()
        });
        for (&element, additions) in &other.elements {
            for &addition in additions {
                if rules::is_new(addition, known, flaw) && !self.has(element, addition) {
                    self.elements.entry(element).or_default().insert(addition);
                    unseen.elements.entry(element).or_default().insert(addition);
                }
            }
        }
        (unseen, gone)
    }

    /// Returns whether an element that `other` has removed will survive the merge because of a concurrent addition.
    pub(super) fn has_surviving_addition(&self, other: &Self, other_known: &DotSet) -> bool {
        self.elements.iter().any(|(element, additions)| {
            let seen = additions.iter().filter(|addition| other_known.contains(**addition)).count();
            0 < seen && seen < additions.len() && !other.contains(*element)
        })
    }
}

/// Formats each element with the IDs of its additions, as in `x(1/n0) y(2/n0 1/n1)`.
impl fmt::Debug for OrSet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let element = |(element, additions): (&Key, &SortedSet<Dot>)| {
            format!("{element:?}({:?})", additions.iter().format(" "))
        };
        f.write_str(&self.elements.iter().map(element).join(" "))
    }
}
