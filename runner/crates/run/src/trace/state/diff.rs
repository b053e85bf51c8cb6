//! Compares two states of a process. Every change that `replay --state` or `explain` prints comes from here.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use sim_core::internal::debug_tree::DebugTree;
use sim_text::words::{clipped, many};

use super::{MAX_VALUE_LENGTH, SPLIT_ABOVE, child_path};

/// The number of changes within one collection that [`changes`] lists. It only counts the others.
const MAX_PER_COLLECTION: usize = 64;

/// One difference between two states.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct StateChange {
    /// The path of the value, such as `log[3].term`. An item that was removed from a list has its old index, and all
    /// other items have their new one. A member of the set `votes` has the path `votes member`.
    pub path: String,
    /// What happened to the value.
    pub edit: Edit,
}

/// What happened to a value. Values are formatted on one line.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Edit {
    /// The first value was replaced with the second.
    Replaced(String, String),
    /// The value was added to a collection.
    Added(String),
    /// The value was removed from a collection.
    Removed(String),
    /// The value is a collection, which has this many changes besides those that are listed.
    More(u64),
}

impl StateChange {
    /// The start of the path, up to the first index or key that is not a lowercase identifier. This is `log` for
    /// `log[3].term`, and so groups the changes to one collection.
    pub fn field(&self) -> &str {
        field_of(&self.path)
    }
}

/// Returns the [field](StateChange::field) that a path belongs to.
pub fn field_of(path: &str) -> &str {
    let is_end = |(at, separator): &(usize, &str)| {
        *separator != "." || !path[at + 1..].starts_with(char::is_lowercase)
    };
    let end = path.match_indices(['.', '[', ' ']).filter(|(at, _)| *at > 0).find(is_end);
    end.map_or(path, |(at, _)| &path[..at])
}

impl fmt::Display for StateChange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if !self.path.is_empty() {
            write!(f, "{} ", self.path)?;
        }
        let shown = |value| clipped(value, MAX_VALUE_LENGTH);
        match &self.edit {
            Edit::Replaced(old, new) => write!(f, "{} -> {}", shown(old), shown(new)),
            Edit::Added(new) => write!(f, "added: {}", shown(new)),
            Edit::Removed(old) => write!(f, "removed: {}", shown(old)),
            Edit::More(count) => write!(f, "has {}", many(*count, "more change")),
        }
    }
}

/// Lists the changes that turn one state into another, given their `{:#?}` output. A short value is replaced as a
/// whole, because that is easier to read than the changes to its parts.
pub fn changes(before: &str, after: &str) -> Vec<StateChange> {
    Comparison::run(before, after, SPLIT_ABOVE / 2, MAX_PER_COLLECTION)
}

/// Like [`changes`], but always descends to the innermost values that differ, and lists all of them.
pub fn differing_leaves(one: &str, other: &str) -> Vec<StateChange> {
    Comparison::run(one, other, 0, usize::MAX)
}

struct Comparison {
    /// Values of at most this many characters are compared as a whole.
    whole_within: usize,
    per_collection: usize,
    changes: Vec<StateChange>,
}

/// For each item of the new collection, the index of the old item that it continues, if any.
type Origins = Vec<Option<usize>>;

impl Comparison {
    fn run(
        before: &str,
        after: &str,
        whole_within: usize,
        per_collection: usize,
    ) -> Vec<StateChange> {
        let mut comparison = Self { whole_within, per_collection, changes: Vec::new() };
        if before != after {
            comparison.values("", &DebugTree::parse(before), &DebugTree::parse(after));
        }
        comparison.changes
    }

    fn values(&mut self, path: &str, old: &DebugTree<'_>, new: &DebugTree<'_>) {
        if old == new {
            return;
        }
        let is_short = !path.is_empty()
            && [old, new].iter().all(|value| value.short_within(self.whole_within).is_some());
        if is_short || !have_same_brackets(old, new) {
            let edit = Edit::Replaced(old.short(), new.short());
            self.changes.push(StateChange { path: path.into(), edit });
        } else if let Some((old, new)) = old.wrapped().zip(new.wrapped()) {
            self.values(path, old, new);
        } else {
            let first = self.changes.len();
            self.items(path, old, new);
            if old.head.starts_with(['[', '{']) {
                self.count_from(first.saturating_add(self.per_collection), path);
            }
        }
    }

    /// Replaces the changes from index `end` onwards with their number.
    fn count_from(&mut self, end: usize, path: &str) {
        if self.changes.len() > end {
            let counts = self.changes.drain(end..).map(|change| match change.edit {
                Edit::More(count) => count,
                _ => 1,
            });
            let edit = Edit::More(counts.sum());
            self.changes.push(StateChange { path: path.into(), edit });
        }
    }

    fn items(&mut self, path: &str, old: &DebugTree<'_>, new: &DebugTree<'_>) {
        let has_names = old.has_named_children() && new.has_named_children();
        let is_set = !has_names && old.head.starts_with('{');
        let origins = if has_names {
            by_key(&old.children, &new.children, |item| &item.name)
        } else if is_set {
            by_key(&old.children, &new.children, |item| item)
        } else if old.tail == ")" && old.children.len() == new.children.len() {
            (0..new.children.len()).map(Some).collect()
        } else {
            by_order(&old.children, &new.children)
        };
        let path_of = |item: &DebugTree<'_>, index| match is_set && item.name.is_empty() {
            true => format!("{path} member").trim_start().to_owned(),
            false => child_path(path, item, index),
        };
        let kept: BTreeSet<usize> = origins.iter().flatten().copied().collect();
        for (index, item) in old.children.iter().enumerate().filter(|(it, _)| !kept.contains(it)) {
            let edit = Edit::Removed(item.short());
            self.changes.push(StateChange { path: path_of(item, index), edit });
        }
        for (index, (item, origin)) in new.children.iter().zip(origins).enumerate() {
            let path = path_of(item, index);
            match origin {
                Some(origin) => self.values(&path, &old.children[origin], item),
                None => self.changes.push(StateChange { path, edit: Edit::Added(item.short()) }),
            }
        }
    }
}

/// Whether two values are the same kind of collection, struct or variant. An empty collection is printed on one line,
/// so its text includes the closing bracket.
fn have_same_brackets(old: &DebugTree<'_>, new: &DebugTree<'_>) -> bool {
    match (old.head, new.head) {
        ("[]", "[") | ("[", "[]") | ("{}", "{") | ("{", "{}") => true,
        (one, other) => one == other && !old.children.is_empty() && !new.children.is_empty(),
    }
}

/// Pairs the items that have the same key. If a key occurs several times, its occurrences are paired in order.
fn by_key<'a, T, K: Ord>(old: &'a [T], new: &'a [T], key: impl Fn(&'a T) -> K) -> Origins {
    let mut indices: BTreeMap<K, Vec<usize>> = BTreeMap::new();
    for (index, item) in old.iter().enumerate().rev() {
        indices.entry(key(item)).or_default().push(index);
    }
    new.iter().map(|item| indices.get_mut(&key(item))?.pop()).collect()
}

/// Pairs the items of two lists. Items keep their indices, as in a table with an entry for each node, unless fewer
/// changes result from letting them shift, as in a queue.
fn by_order<'a>(old: &[DebugTree<'a>], new: &[DebugTree<'a>]) -> Origins {
    let in_place = (0..new.len())
        .map(|index| old.get(index).filter(|item| item.name == new[index].name).map(|_| index));
    let mut next = 0;
    let shifted = by_key(old, new, |item| item).into_iter().map(|origin| {
        let origin = origin.filter(|origin| *origin >= next)?;
        next = origin + 1;
        Some(origin)
    });
    // Pairing saves a removal and an addition, but costs a replacement if the two items differ.
    let saved = |origins: &Origins| -> usize {
        let pairs = origins.iter().zip(new);
        pairs.filter_map(|(origin, item)| Some(1 + usize::from(old[(*origin)?] == *item))).sum()
    };
    let (in_place, shifted) = (in_place.collect(), shifted.collect());
    if saved(&shifted) > saved(&in_place) { shifted } else { in_place }
}
