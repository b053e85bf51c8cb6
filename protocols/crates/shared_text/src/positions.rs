//! Orders letters by position identifiers (paths), as Logoot does (Weiss, Urso and Molli 2009).
//!
//! Each letter is assigned a path that sorts between the paths of its two neighbours, and the text is ordered by path.
//! Users who type concurrently at the same position get paths with the same digits, so their words are interleaved
//! letter by letter. In this implementation, an edit does not carry the path. It names the letter's neighbours, and
//! each node computes the path from them.

use sim_protocol_parts::prelude::*;

use super::wire::EditId;

/// One level of a position identifier: a digit, and the ID of the node that chose it.
type PathSegment = (u32, NodeId);

/// The Logoot position identifier (path) of each letter, and the letters sorted by path.
#[derive(Clone, Debug)]
pub(super) struct LogootPositions {
    paths: BTreeMap<EditId, Vec<PathSegment>>,
    order: BTreeSet<(Vec<PathSegment>, EditId)>,
    /// Whether each path segment includes a node ID. Without one, two letters can get the same path, leaving no room
    /// between them.
    has_node_ids: bool,
}

impl LogootPositions {
    pub(super) const fn new(has_node_ids: bool) -> Self {
        Self { paths: BTreeMap::new(), order: BTreeSet::new(), has_node_ids }
    }

    /// Assigns `letter` a path between its neighbours, and returns the letter that now precedes it.
    pub(super) fn insert(
        &mut self,
        letter: EditId,
        after: EditId,
        before: Option<EditId>,
    ) -> EditId {
        let site = if self.has_node_ids { letter.by } else { NodeId(0) };
        let path = |letter: EditId| self.paths.get(&letter).map(Vec::as_slice);
        let path = between(path(after).unwrap_or_default(), before.and_then(path), site);
        let entry = (path.clone(), letter);
        let last = self.order.range(..&entry).next_back().map(|(_, last)| *last);
        self.paths.insert(letter, path);
        self.order.insert(entry);
        last.unwrap_or(EditId::BEGINNING)
    }

    pub(super) fn remove(&mut self, letter: EditId) {
        if let Some(path) = self.paths.remove(&letter) {
            self.order.remove(&(path, letter));
        }
    }
}

/// Returns a path that sorts between `left` and `right`.
fn between(
    left: &[PathSegment],
    mut right: Option<&[PathSegment]>,
    site: NodeId,
) -> Vec<PathSegment> {
    let mut path = Vec::new();
    loop {
        let lower = left.get(path.len()).copied();
        let upper = right.and_then(|right| right.get(path.len())).copied();
        let digit = lower.map_or(0, |(digit, _)| digit) + 1;
        if upper.is_none_or(|(upper, _)| digit < upper) {
            path.push((digit, site));
            return path;
        }
        // There is no free digit between the neighbours at this level, so go one level deeper. Copy the left
        // neighbour's segment if it has one. Otherwise, pick a segment that does not sort after the right neighbour's
        // segment.
        let step = lower.or_else(|| upper.filter(|(digit, _)| *digit == 0)).unwrap_or((0, site));
        if upper != Some(step) {
            right = None;
        }
        path.push(step);
    }
}

#[cfg(test)]
mod tests {
    use sim_core::internal::rng::RngKey;

    use super::*;

    #[test]
    fn there_is_a_path_between_any_two() {
        let mut draw = RngKey::new(1).draw();
        let mut paths: Vec<Vec<PathSegment>> = Vec::new();
        for _ in 0..2_000 {
            let at = usize::try_from(draw.below(paths.len() as u64 + 1))
                .expect("the index fits in usize");
            // Half of the time, insert at the same position near the start of the text, so that the free digits at that
            // position run out.
            let at = if draw.below(2) == 0 { at } else { at.min(1) };
            let site = NodeId(u32::try_from(draw.below(3)).expect("a node"));
            let left = at.checked_sub(1).map_or(&[][..], |left| &paths[left]);
            let path = between(left, paths.get(at).map(Vec::as_slice), site);
            paths.insert(at, path);
        }
        assert!(paths.is_sorted_by(|one, next| one < next));
    }
}
