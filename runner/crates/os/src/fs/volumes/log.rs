//! The changes that lead from the initial entries of a shared volume to its present state.
//!
//! A change states a new value, so it replaces the earlier one about the same [`Subject`]. A reader that applies the remaining
//! changes in order reaches the same state as if it had applied all. The log therefore grows with the files, and not with time.

use std::collections::BTreeMap;
use std::sync::Arc;

use sim_core::internal::files::SparseFileContents;

use crate::InodeId;
use crate::disk::encoding::{Reader, Writer};
use crate::disk::{Attributes, Body, StoredInode};

/// The number of a change. A reader's position is that of the first change that it has not seen.
pub(super) type Position = u64;

/// The position of a reader that only knows the initial entries. No change has it.
pub(super) const START: Position = 0;

/// A new value of some part of an inode.
#[derive(Clone)]
pub(in crate::fs) enum VolumeChange {
    /// The inode has got its first name. The body of a file is empty.
    Created(Arc<StoredInode>),
    /// The log and all machines refer to the same pages.
    Contents(Arc<SparseFileContents>),
    Attributes(Arc<Attributes>),
    /// The date of a modification, which is also that of a change.
    Modified(u64),
    /// The date of a change of the inode's names.
    Changed(u64),
    /// An entry of this directory now leads to an inode, or has been removed.
    Entry(String, Option<InodeId>),
}

/// The part of an inode that a change is about.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Subject {
    Existence,
    Contents,
    Attributes,
    Modified,
    Changed,
    Entry(String),
}

impl VolumeChange {
    fn subject(&self) -> Subject {
        match self {
            Self::Created(_) => Subject::Existence,
            Self::Contents(_) => Subject::Contents,
            Self::Attributes(_) => Subject::Attributes,
            Self::Modified(_) => Subject::Modified,
            Self::Changed(_) => Subject::Changed,
            Self::Entry(name, _) => Subject::Entry(name.clone()),
        }
    }
}

#[derive(Clone)]
struct Record {
    ino: InodeId,
    change: VolumeChange,
    /// A reader at an earlier position knows nothing about the subject.
    known_from: Position,
}

#[derive(Clone, Default)]
pub(super) struct Log {
    records: BTreeMap<Position, Record>,
    positions: BTreeMap<(InodeId, Subject), Position>,
    last: Position,
    /// The number of records after the last [compaction](Self::compact).
    compacted_length: usize,
}

impl Log {
    /// Returns the position of a reader that has seen all changes.
    pub(super) const fn end(&self) -> Position {
        self.last + 1
    }

    pub(super) fn since(&self, position: Position) -> Vec<(InodeId, VolumeChange)> {
        self.records.range(position..).map(|(_, it)| (it.ino, it.change.clone())).collect()
    }

    /// Whether a reader can have this inode. It cannot if the inode has never had a name.
    pub(super) fn has_inode(&self, ino: InodeId) -> bool {
        ino.is_initial_entry() || self.positions.contains_key(&(ino, Subject::Existence))
    }

    /// Appends the change of a writer that is at the position `author`.
    pub(super) fn append(&mut self, ino: InodeId, change: VolumeChange, author: Position) {
        self.last += 1;
        let earlier = self.positions.insert((ino, change.subject()), self.last);
        let known_from = match (earlier.and_then(|it| self.records.remove(&it)), &change) {
            (Some(earlier), _) => earlier.known_from,
            // No change has added this entry, so the volume began with it.
            (None, VolumeChange::Entry(_, None)) => START,
            (None, _) => author,
        };
        self.records.insert(self.last, Record { ino, change, known_from });
    }

    pub(super) fn remove(&mut self, ino: InodeId, subject: Subject) {
        self.positions.remove(&(ino, subject)).and_then(|it| self.records.remove(&it));
    }

    /// Removes the changes of an inode that nothing can reach. A reader may still need to remove its entries.
    pub(super) fn forget(&mut self, ino: InodeId) {
        use Subject::{Attributes, Changed, Contents, Existence, Modified};
        for subject in [Existence, Contents, Attributes, Modified, Changed] {
            self.remove(ino, subject);
        }
    }

    /// Whether the log has grown enough to pay for a compaction.
    pub(super) fn needs_compaction(&self) -> bool {
        self.records.len() > 2 * self.compacted_length
    }

    /// Drops the removals of entries that neither one of these readers nor a new one has.
    pub(super) fn compact(&mut self, readers: &[Position]) {
        self.records.retain(|&position, Record { ino, change, known_from }| {
            let mut readers = readers.iter().chain([&START]);
            let is_needed = !matches!(change, VolumeChange::Entry(_, None))
                || readers.any(|reader| (*known_from..=position).contains(reader));
            if !is_needed {
                self.positions.remove(&(*ino, change.subject()));
            }
            is_needed
        });
        self.compacted_length = self.records.len();
    }

    pub(super) fn encode(&self, out: &mut Writer<'_>) {
        out.word(self.last).list(&self.records, |out, (position, record)| {
            let out = out.word(*position).word(record.ino.0).word(record.known_from);
            match &record.change {
                VolumeChange::Created(it) => out.word(0).body(&it.body).attributes(&it.attributes),
                VolumeChange::Contents(contents) => out.word(1).body(&Body::File(contents.clone())),
                VolumeChange::Attributes(attributes) => out.word(2).attributes(attributes),
                VolumeChange::Modified(date) => out.word(3).word(*date),
                VolumeChange::Changed(date) => out.word(4).word(*date),
                VolumeChange::Entry(name, ino) => {
                    out.word(5).bytes(name).list(ino, |out, ino| out.word(ino.0))
                }
            }
        });
    }

    pub(super) fn decode(input: &mut Reader<'_>) -> Option<Self> {
        let last = input.word()?;
        let records: BTreeMap<Position, Record> = input.list(|it| {
            let (position, ino, known_from) = (it.word()?, InodeId(it.word()?), it.word()?);
            let change = match it.word()? {
                0 => VolumeChange::Created(
                    StoredInode { body: it.body()?, attributes: it.attributes()? }.into(),
                ),
                1 => match it.body()? {
                    Body::File(contents) => VolumeChange::Contents(contents),
                    _ => return None,
                },
                2 => VolumeChange::Attributes(it.attributes()?.into()),
                3 => VolumeChange::Modified(it.word()?),
                4 => VolumeChange::Changed(it.word()?),
                _ => VolumeChange::Entry(
                    it.text()?,
                    it.list::<_, Vec<_>>(Reader::word)?.pop().map(InodeId),
                ),
            };
            Some((position, Record { ino, change, known_from }))
        })?;
        let positions = records.iter().map(|(at, it)| ((it.ino, it.change.subject()), *at));
        Some(Self { positions: positions.collect(), compacted_length: 0, last, records })
    }
}
