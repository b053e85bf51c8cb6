//! The changes to metadata that are not durable yet.

use std::collections::{BTreeMap, BTreeSet};

use super::tree::within;
use super::{Change, Entry, Parent, Sequence};
use crate::InodeId;

/// A change that is not durable yet. If it is a write, it lies within one sector.
#[derive(Clone)]
pub(super) struct Pending {
    pub(super) sequence: Sequence,
    pub(super) date: u64,
    pub(super) change: Change,
}

/// The pending changes in order, with indexes so that a sync only visits the changes that it covers.
#[derive(Clone, Default)]
pub(super) struct Journal {
    changes: BTreeMap<Sequence, Pending>,
    by_entry: BTreeMap<Entry, BTreeSet<Sequence>>,
    /// The changes to lengths and attributes.
    by_inode: BTreeSet<(InodeId, Sequence)>,
}

impl Journal {
    pub(super) fn push(&mut self, pending: Pending) {
        for entry in pending.change.entries() {
            self.by_entry.entry(entry.clone()).or_default().insert(pending.sequence);
        }
        if !matches!(pending.change, Change::Name { .. }) {
            self.by_inode.insert((pending.change.ino(), pending.sequence));
        }
        self.changes.insert(pending.sequence, pending);
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &Pending> {
        self.changes.values()
    }

    /// Removes the changes up to and including `last`.
    pub(super) fn take_prefix(&mut self, last: Sequence) -> Vec<Pending> {
        self.take(self.changes.range(..=last).map(|(sequence, _)| *sequence).collect())
    }

    /// Removes the changes to an inode's length and attributes.
    pub(super) fn take_inode(&mut self, ino: InodeId) -> Vec<Pending> {
        self.take(self.by_inode.range((ino, 0)..=(ino, Sequence::MAX)).map(|it| it.1).collect())
    }

    /// Removes the changes to a directory, and to the entries on the `path` that leads to it.
    pub(super) fn take_directory(&mut self, directory: Parent, path: &[Entry]) -> Vec<Pending> {
        let mut taken = match directory {
            Parent::Stored(ino) => self.take_inode(ino),
            Parent::Fixed(_) => Vec::new(),
        };
        let inside = within(&self.by_entry, directory).map(|(_, changes)| changes);
        let above = path.iter().filter_map(|entry| self.by_entry.get(entry));
        taken.extend(self.take(inside.chain(above).flatten().copied().collect()));
        taken
    }

    /// Removes the changes to all directories.
    pub(super) fn take_names(&mut self) -> Vec<Pending> {
        self.take(self.by_entry.values().flatten().copied().collect())
    }

    /// Removes the `wanted` changes, and all earlier changes to the same entries, which could otherwise undo them.
    fn take(&mut self, mut wanted: Vec<Sequence>) -> Vec<Pending> {
        let mut taken = Vec::new();
        while let Some(sequence) = wanted.pop() {
            let Some(pending) = self.changes.remove(&sequence) else { continue };
            self.by_inode.remove(&(pending.change.ino(), sequence));
            for entry in pending.change.entries() {
                let changes = self.by_entry.get_mut(entry).expect("each change is indexed");
                changes.remove(&sequence);
                wanted.extend(changes.range(..sequence).next_back());
                if changes.is_empty() {
                    self.by_entry.remove(entry);
                }
            }
            taken.push(pending);
        }
        taken
    }
}
