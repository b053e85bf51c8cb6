//! Position paths: the order of the letters in Logoot (Weiss, Urso and Molli 2009).
//!
//! A letter has a path between those of its neighbours, and the text is sorted by path. Users who
//! type at one place choose the same digits, so their words interleave letter by letter. Here an
//! edit names the neighbours, and each node computes the path from theirs.

use sim_protocol_parts::prelude::*;

use super::wire::Name;

/// A digit, and the node that chose it.
type Step = (u32, NodeId);

/// The paths of all letters.
#[derive(Clone, Debug)]
pub(super) struct Positions {
    paths: BTreeMap<Name, Vec<Step>>,
    order: BTreeSet<(Vec<Step>, Name)>,
    /// Whether each step has its node. Flawed without: two letters can have the same path, and
    /// there is no other path between them.
    has_sites: bool,
}

impl Positions {
    pub(super) const fn new(has_sites: bool) -> Self {
        Self { paths: BTreeMap::new(), order: BTreeSet::new(), has_sites }
    }

    /// Places a letter between two others, and returns the one before it.
    pub(super) fn insert(&mut self, letter: Name, after: Name, before: Option<Name>) -> Name {
        let site = if self.has_sites { letter.by } else { NodeId(0) };
        let path = |letter: Name| self.paths.get(&letter).map(Vec::as_slice);
        let path = between(path(after).unwrap_or_default(), before.and_then(path), site);
        let entry = (path.clone(), letter);
        let last = self.order.range(..&entry).next_back().map(|(_, last)| *last);
        self.paths.insert(letter, path);
        self.order.insert(entry);
        last.unwrap_or(Name::BEGINNING)
    }

    pub(super) fn remove(&mut self, letter: Name) {
        if let Some(path) = self.paths.remove(&letter) {
            self.order.remove(&(path, letter));
        }
    }
}

/// A path between two others.
fn between(left: &[Step], mut right: Option<&[Step]>, site: NodeId) -> Vec<Step> {
    let mut path = Vec::new();
    loop {
        let lower = left.get(path.len()).copied();
        let upper = right.and_then(|right| right.get(path.len())).copied();
        let digit = lower.map_or(0, |(digit, _)| digit) + 1;
        if upper.is_none_or(|(upper, _)| digit < upper) {
            path.push((digit, site));
            return path;
        }
        // There is no room for a digit here, so the path goes on below that of its left neighbour,
        // or at the lower end of its right one.
        let step = lower.or_else(|| upper.filter(|(digit, _)| *digit == 0)).unwrap_or((0, site));
        if upper != Some(step) {
            right = None;
        }
        path.push(step);
    }
}

#[cfg(test)]
mod tests {
    use sim_core::rng::Key;

    use super::*;

    #[test]
    fn there_is_a_path_between_any_two() {
        let mut draw = Key::new(1).draw();
        let mut paths: Vec<Vec<Step>> = Vec::new();
        for _ in 0..2_000 {
            let at = usize::try_from(draw.below(paths.len() as u64 + 1)).expect("an index");
            // Often at one place, where it gets tight.
            let at = if draw.below(2) == 0 { at } else { at.min(1) };
            let site = NodeId(u32::try_from(draw.below(3)).expect("a node"));
            let left = at.checked_sub(1).map_or(&[][..], |left| &paths[left]);
            let path = between(left, paths.get(at).map(Vec::as_slice), site);
            paths.insert(at, path);
        }
        assert!(paths.is_sorted_by(|one, next| one < next));
    }
}
