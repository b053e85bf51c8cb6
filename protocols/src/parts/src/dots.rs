//! Unique identifiers for updates (*dots*), and compact sets of them.

use crate::prelude::*;

/// Identifies an update by its originating node and that node's sequence number.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{number}/{by}")]
pub struct Dot {
    /// The node where the update originated.
    pub by: NodeId,
    /// The sequence number, starting at 1.
    pub number: u32,
}

/// A set of update identifiers (dots), such as the *causal context* of a CRDT state or delta. Each set has exactly one
/// representation, so two sets with the same elements compare equal and have the same hash.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct DotSet {
    /// A version vector. If it maps a node to `n`, the set contains that node's dots 1 to `n`.
    up_to: SortedMap<NodeId, u32>,
    /// The dots that the version vector cannot represent, because an earlier dot from the same node is missing. A full
    /// replica state has no such dots, but a delta may consist entirely of them.
    after_gap: SortedSet<Dot>,
}

impl DotSet {
    /// Returns the highest `n` such that the set contains the first `n` dots of `node`.
    #[must_use]
    #[inline]
    pub fn up_to(&self, node: NodeId) -> u32 {
        self.up_to.get(&node).copied().unwrap_or(0)
    }

    /// Returns whether the set contains `dot`.
    #[must_use]
    #[inline]
    pub fn contains(&self, dot: Dot) -> bool {
        dot.number <= self.up_to(dot.by) || self.after_gap.contains(&dot)
    }

    /// Returns whether the set is empty.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.up_to.is_empty() && self.after_gap.is_empty()
    }

    /// Adds a dot and returns whether it was new.
    pub fn insert(&mut self, dot: Dot) -> bool {
        if self.contains(dot) {
            return false;
        }
        let Dot { by, mut number } = dot;
        if self.up_to(by) + 1 < number {
            return self.after_gap.insert(dot);
        }
        // The new dot may have filled a gap. Move any dots that directly follow it from `after_gap` into the version
        // vector.
        while self.after_gap.remove(&Dot { by, number: number + 1 }) {
            number += 1;
        }
        self.up_to.insert(by, number);
        true
    }

    /// Adds all dots of `other`. The cost depends on the number of nodes and gaps, not on the number of dots.
    pub fn join(&mut self, other: &Self) {
        for (&by, &last) in &other.up_to {
            if last > self.up_to(by) {
                self.up_to.insert(by, last);
                let from = Dot { by, number: 0 };
                let of_node = self.after_gap.range(from..=Dot { by, number: u32::MAX });
                let now_counted: Vec<Dot> = of_node.copied().collect();
                for dot in now_counted {
                    // Remove the dot and insert it again. This discards it if the version vector now covers it, and
                    // merges it into the version vector if it is the next in sequence.
                    self.after_gap.remove(&dot);
                    self.insert(dot);
                }
            }
        }
        for dot in &other.after_gap {
            self.insert(*dot);
        }
    }

    /// Returns whether this set contains every dot in `other`.
    #[must_use]
    pub fn covers(&self, other: &Self) -> bool {
        other.missing_in(self).next().is_none()
    }

    /// Iterates over all dots.
    pub fn iter(&self) -> impl Iterator<Item = Dot> + '_ {
        let counted =
            |(&by, &last): (&NodeId, &u32)| (1..=last).map(move |number| Dot { by, number });
        self.up_to.iter().flat_map(counted).chain(self.after_gap.iter().copied())
    }

    /// Iterates over the dots that are in this set but not in `other`. Ranges of dots that both version vectors cover
    /// are skipped without being visited.
    pub fn missing_in<'a>(&'a self, other: &'a Self) -> impl Iterator<Item = Dot> + 'a {
        let counted = move |(&by, &last): (&NodeId, &u32)| {
            (other.up_to(by) + 1..=last).map(move |number| Dot { by, number })
        };
        let all = self.up_to.iter().flat_map(counted).chain(self.after_gap.iter().copied());
        all.filter(|dot| !other.contains(*dot))
    }
}

impl Extend<Dot> for DotSet {
    fn extend<I: IntoIterator<Item = Dot>>(&mut self, dots: I) {
        for dot in dots {
            self.insert(dot);
        }
    }
}

impl FromIterator<Dot> for DotSet {
    fn from_iter<I: IntoIterator<Item = Dot>>(dots: I) -> Self {
        let mut set = Self::default();
        set.extend(dots);
        set
    }
}

/// Formats the set compactly. For example, `..3/n1 5/n1` means updates 1 to 3 and update 5 from node `n1`.
impl fmt::Debug for DotSet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let counted = self.up_to.iter().map(|(by, last)| format!("..{last}/{by}"));
        let after_gap = self.after_gap.iter().map(|dot| format!("{dot:?}"));
        f.write_str(&counted.chain(after_gap).join(" "))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn dot(number: u32) -> Dot {
        Dot { by: NodeId(1), number }
    }

    #[test]
    fn equal_sets_are_equal_values_in_whatever_order_they_came_about() {
        let one: DotSet = [1, 2, 3, 5].map(dot).into_iter().collect();
        let other: DotSet = [5, 3, 2, 1, 3].map(dot).into_iter().collect();
        assert_eq!(one, other);
        assert_eq!(format!("{one:?}"), "..3/n1 5/n1");
        assert_eq!(one.iter().collect::<Vec<_>>(), [1, 2, 3, 5].map(dot));
        assert!(one.contains(dot(5)) && !one.contains(dot(4)));
    }

    #[test]
    fn a_joined_set_has_the_dots_of_both_and_closes_its_gaps() {
        let sets = [&[1, 2, 5][..], &[3, 4, 7], &[1, 2, 3, 4], &[6], &[], &[2, 9]];
        for one in sets {
            for other in sets {
                let [mut joined, other] =
                    [one, other].map(|set| set.iter().copied().map(dot).collect::<DotSet>());
                let one_by_one: DotSet = joined.iter().chain(other.iter()).collect();
                joined.join(&other);
                assert_eq!(joined, one_by_one);
                assert!(joined.covers(&other));
            }
        }
    }

    #[test]
    fn one_set_lacks_what_only_the_other_has() {
        let one: DotSet = [1, 2, 3, 6].map(dot).into_iter().collect();
        let other: DotSet = [1, 3].map(dot).into_iter().collect();
        assert_eq!(one.missing_in(&other).collect::<Vec<_>>(), [2, 6].map(dot));
        assert_eq!(other.missing_in(&one).count(), 0);
    }
}
