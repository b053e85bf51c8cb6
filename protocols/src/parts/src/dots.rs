//! Names of updates, and sets of them.

use crate::prelude::*;

/// The name of an update: its number among those of its node. The literature calls it a *dot*.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{number}/{by}")]
pub struct Dot {
    /// The node at which the update was asked for.
    pub by: NodeId,
    /// From 1 on.
    pub number: u32,
}

/// A set of dots: the *causal context* of a state or a delta. Equal sets are equal values.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Dots {
    /// Of each node, all numbers up to this one: a version vector.
    up_to: BTreeMap<NodeId, u32>,
    /// Those behind a gap. A replica has none, a delta may have nothing else.
    apart: BTreeSet<Dot>,
}

impl Dots {
    /// Of a node, all numbers up to this one are in the set.
    #[must_use]
    pub fn up_to(&self, node: NodeId) -> u32 {
        self.up_to.get(&node).copied().unwrap_or(0)
    }

    /// Whether a dot is in the set.
    #[must_use]
    pub fn contains(&self, dot: Dot) -> bool {
        dot.number <= self.up_to(dot.by) || self.apart.contains(&dot)
    }

    /// Whether there is none.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.up_to.is_empty() && self.apart.is_empty()
    }

    /// Adds a dot, and says whether it is new.
    pub fn insert(&mut self, dot: Dot) -> bool {
        if self.contains(dot) {
            return false;
        }
        self.apart.insert(dot);
        let Dot { by, mut number } = dot;
        // A gap that is filled joins what stands on both sides of it.
        while self.up_to(by) + 1 == number && self.apart.remove(&Dot { by, number }) {
            self.up_to.insert(by, number);
            number += 1;
        }
        true
    }

    /// Adds the dots of another set. It takes as long as there are nodes and gaps.
    pub fn join(&mut self, other: &Self) {
        for (&by, &last) in &other.up_to {
            if last > self.up_to(by) {
                self.up_to.insert(by, last);
                let from = Dot { by, number: 0 };
                let of_node = self.apart.range(from..=Dot { by, number: u32::MAX });
                let now_counted: Vec<Dot> = of_node.copied().collect();
                for dot in now_counted {
                    // Those beyond the new count are inserted again, because the gap before them may be filled.
                    self.apart.remove(&dot);
                    self.insert(dot);
                }
            }
        }
        for dot in &other.apart {
            self.insert(*dot);
        }
    }

    /// Whether all dots of another set are in this one.
    #[must_use]
    pub fn covers(&self, other: &Self) -> bool {
        other.missing_in(self).next().is_none()
    }

    /// All of them.
    pub fn iter(&self) -> impl Iterator<Item = Dot> + '_ {
        let counted =
            |(&by, &last): (&NodeId, &u32)| (1..=last).map(move |number| Dot { by, number });
        self.up_to.iter().flat_map(counted).chain(self.apart.iter().copied())
    }

    /// Those that another set lacks. It takes as long as there are nodes and such dots.
    pub fn missing_in<'a>(&'a self, other: &'a Self) -> impl Iterator<Item = Dot> + 'a {
        let counted = move |(&by, &last): (&NodeId, &u32)| {
            (other.up_to(by) + 1..=last).map(move |number| Dot { by, number })
        };
        let all = self.up_to.iter().flat_map(counted).chain(self.apart.iter().copied());
        all.filter(|dot| !other.contains(*dot))
    }
}

impl Extend<Dot> for Dots {
    fn extend<I: IntoIterator<Item = Dot>>(&mut self, dots: I) {
        for dot in dots {
            self.insert(dot);
        }
    }
}

impl FromIterator<Dot> for Dots {
    fn from_iter<I: IntoIterator<Item = Dot>>(dots: I) -> Self {
        let mut set = Self::default();
        set.extend(dots);
        set
    }
}

/// `..3/n1 5/n1`: the first three updates of that node, and its fifth.
impl fmt::Debug for Dots {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let counted = self.up_to.iter().map(|(by, last)| format!("..{last}/{by}"));
        let apart = self.apart.iter().map(|dot| format!("{dot:?}"));
        f.write_str(&counted.chain(apart).join(" "))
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
        let one: Dots = [1, 2, 3, 5].map(dot).into_iter().collect();
        let other: Dots = [5, 3, 2, 1, 3].map(dot).into_iter().collect();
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
                    [one, other].map(|set| set.iter().copied().map(dot).collect::<Dots>());
                let one_by_one: Dots = joined.iter().chain(other.iter()).collect();
                joined.join(&other);
                assert_eq!(joined, one_by_one);
                assert!(joined.covers(&other));
            }
        }
    }

    #[test]
    fn one_set_lacks_what_only_the_other_has() {
        let one: Dots = [1, 2, 3, 6].map(dot).into_iter().collect();
        let other: Dots = [1, 3].map(dot).into_iter().collect();
        assert_eq!(one.missing_in(&other).collect::<Vec<_>>(), [2, 6].map(dot));
        assert_eq!(other.missing_in(&one).count(), 0);
    }
}
