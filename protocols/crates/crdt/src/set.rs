//! A set from which elements can be removed again (OR-set), without tombstones (Bieniusa et al. 2012).

use sim_protocol_parts::prelude::*;

use super::{Dot, Dots, Flaw, rules};

/// Elements, each with the additions that no known removal had seen.
///
/// An addition that a replica knows and does not have here was removed: the causal context is what tells a removed
/// element from one that the replica has not heard of.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct OrSet {
    elements: BTreeMap<Key, BTreeSet<Dot>>,
}

impl OrSet {
    /// Whether an element is in the set.
    #[must_use]
    pub fn contains(&self, element: Key) -> bool {
        self.elements.contains_key(&element)
    }

    /// The elements, in their order.
    pub fn iter(&self) -> impl Iterator<Item = Key> + '_ {
        self.elements.keys().copied()
    }

    /// How many elements there are.
    #[must_use]
    pub fn len(&self) -> usize {
        self.elements.len()
    }

    /// Whether there is none.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.elements.is_empty()
    }

    /// The additions to which an element owes its place.
    pub(super) fn additions(&self, element: Key) -> impl Iterator<Item = Dot> + '_ {
        self.elements.get(&element).into_iter().flatten().copied()
    }

    /// A set with one element, added once: a delta.
    pub(super) fn of(element: Key, addition: Dot) -> Self {
        Self { elements: BTreeMap::from([(element, BTreeSet::from([addition]))]) }
    }

    fn has(&self, element: Key, addition: Dot) -> bool {
        self.elements.get(&element).is_some_and(|additions| additions.contains(&addition))
    }

    /// Keeps the additions that both sides have, and those that only one has and the other has never known. Returns what
    /// is new, and the additions that are gone.
    pub(super) fn join(
        &mut self,
        known: &Dots,
        other: &Self,
        known_there: &Dots,
        flaw: Option<Flaw>,
    ) -> (Self, Vec<Dot>) {
        let (mut news, mut gone) = (Self::default(), Vec::new());
        self.elements.retain(|&element, additions| {
            additions.retain(|&addition| {
                let stays = !known_there.contains(addition) || other.has(element, addition);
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
                    news.elements.entry(element).or_default().insert(addition);
                }
            }
        }
        (news, gone)
    }

    /// Whether some element will stay although the other side has removed it, thanks to an addition that the removal had
    /// not seen.
    pub(super) fn outlasts(&self, other: &Self, known_there: &Dots) -> bool {
        self.elements.iter().any(|(element, additions)| {
            let seen = additions.iter().filter(|addition| known_there.contains(**addition)).count();
            0 < seen && seen < additions.len() && !other.contains(*element)
        })
    }
}

/// `x(1/n0) y(2/n0 1/n1)`.
impl fmt::Debug for OrSet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let element = |(element, additions): (&Key, &BTreeSet<Dot>)| {
            format!("{element:?}({:?})", additions.iter().format(" "))
        };
        f.write_str(&self.elements.iter().map(element).join(" "))
    }
}
