//! Decides which unsynced changes survive a power cut or a failed sync.
//!
//! Each sector keeps a prefix of its writes, independently of other sectors. Under POSIX, any subset of the changes to
//! metadata survives. Under ext4, a prefix of them does, and the journal also holds the length of a file:
//!
//! - Appended data is only visible if all earlier changes to metadata survive.
//! - The length normally follows the data, so a file keeps a prefix of its appends (Pillai et al. 2014, table 1).
//! - If the journal is committed while an append is unsynced, the new length can survive without the data, which then
//!   reads as zeros.

use std::collections::{BTreeMap, BTreeSet};

use sim_core::files::SECTOR;
use sim_core::internal::files::model::Losses;

use super::cache::PageCache;
use super::journal::Pending;
use super::{Change, CrashModel, PAGE, Parent, Sequence};
use crate::InodeId;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Fate {
    Lost,
    /// Only the first `kept` bytes of a write survive.
    Torn {
        kept: usize,
    },
    Kept,
}

/// The changes that a crash keeps or loses in order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Group {
    Sector(InodeId, usize),
    Journal,
    Single(Sequence),
}

pub(super) struct FailedSync<'a> {
    /// The file whose data could not be written, or `None` for a directory.
    pub(super) file: Option<InodeId>,
    pub(super) losses: &'a mut dyn Losses,
}

impl PageCache {
    pub(super) fn crash(&mut self, losses: &mut dyn Losses) {
        if self.model == CrashModel::Ext4 {
            self.commit_surviving_prefix(losses);
        }
        let mut changes = self.journal.take_prefix(Sequence::MAX);
        changes.extend(std::mem::take(&mut self.dirty).into_values().flatten());
        changes.sort_by_key(|it| it.sequence);
        let mut fates = self.choose_fates(&changes, losses);
        let paths = self.paths(losses);
        match self.model {
            CrashModel::Ext4 | CrashModel::Ext4Strict => {
                self.replay_journal(&changes, &mut fates, losses)
            }
            CrashModel::Posix => self.keep_subset(&changes, &mut fates),
        }
        self.report_losses(changes.iter().zip(fates), true, &paths, losses);
        self.reset(self.durable.repaired());
    }

    /// Handles a failed sync. As on Linux, lost data stays readable in the cache but is no longer dirty, so a second
    /// sync succeeds without writing it (Rebello et al. 2020).
    pub(super) fn fail(
        &mut self,
        changes: &[Pending],
        FailedSync { file, losses }: FailedSync<'_>,
    ) {
        let mut fates = self.choose_fates(changes, losses);
        for (pending, fate) in changes.iter().zip(&mut fates) {
            match pending.change {
                _ if *fate == Fate::Kept => {}
                Change::Write { ino, at, ref bytes } if Some(ino) == file && !bytes.is_empty() => {
                    *self.errors.entry(ino).or_default() += 1;
                    if self.model.has_journal() {
                        self.stale.insert((ino, at / PAGE));
                    }
                }
                // Only the file's data fails. An error in the journal would make ext4 read-only, which is not simulated.
                _ if self.model.has_journal() => *fate = Fate::Kept,
                _ => {}
            }
        }
        let paths = self.paths(losses);
        self.keep_subset(changes, &mut fates);
        self.report_losses(changes.iter().zip(fates), false, &paths, losses);
    }

    /// Makes one choice for each group, in the order of their oldest changes.
    fn choose_fates(&self, changes: &[Pending], losses: &mut dyn Losses) -> Vec<Fate> {
        let group_of = |pending: &Pending| match (&pending.change, self.model) {
            (Change::Write { ino, at, .. }, _) => Group::Sector(*ino, at / SECTOR),
            (_, CrashModel::Ext4 | CrashModel::Ext4Strict) => Group::Journal,
            (_, CrashModel::Posix) => Group::Single(pending.sequence),
        };
        let mut groups: BTreeMap<Group, Vec<usize>> = BTreeMap::new();
        for (index, pending) in changes.iter().enumerate() {
            groups.entry(group_of(pending)).or_default().push(index);
        }
        if self.model == CrashModel::Ext4 {
            // Its surviving prefix has been committed already, together with the data that it implies.
            groups.remove(&Group::Journal);
        }
        let mut fates = vec![Fate::Lost; changes.len()];
        for group in changes.iter().map(group_of) {
            let Some(members) = groups.remove(&group) else { continue };
            let may_tear = matches!(group, Group::Sector(..));
            let choice = losses.choose(members.len() as u64, may_tear);
            for (nth, index) in (0..).zip(members) {
                if nth < choice.kept {
                    fates[index] = Fate::Kept;
                } else if nth == choice.kept
                    && choice.torn
                    && let Change::Write { bytes, .. } = &changes[index].change
                {
                    fates[index] = Fate::Torn { kept: bytes.len() / 2 };
                }
            }
        }
        fates
    }

    /// Applies the chosen changes, and those that they depend on: a rename needs its source, or the file would end up
    /// with two names, and a new name needs its directory.
    fn keep_subset(&mut self, changes: &[Pending], fates: &mut [Fate]) {
        let (mut sources, mut directories) = (BTreeSet::new(), BTreeSet::new());
        for (pending, fate) in changes.iter().zip(&mut *fates).rev() {
            let Change::Name { ino, from, to: Some(to) } = &pending.change else { continue };
            let is_source = sources.remove(&(ino, to));
            if is_source || (from.is_none() && directories.contains(&Parent::Stored(*ino))) {
                *fate = Fate::Kept;
            }
            if *fate == Fate::Kept {
                sources.extend(from.as_ref().map(|from| (ino, from)));
                directories.insert(to.0.clone());
            }
        }
        for (pending, fate) in changes.iter().zip(fates) {
            self.keep(pending, fate, usize::MAX);
        }
    }

    fn replay_journal(&mut self, changes: &[Pending], fates: &mut [Fate], losses: &mut dyn Losses) {
        for (ino, length) in std::mem::take(&mut self.possible_lengths) {
            let Some(date) = self.durable.inodes.get(&ino).map(|it| it.attributes.modified) else {
                continue;
            };
            if length > self.durable.length(ino) && losses.choose(1, false).kept > 0 {
                self.durable.edit(ino, date, |it| it.set_len(length));
            }
        }
        let journal = |wanted: Fate| {
            let entries = changes.iter().zip(&*fates).filter(move |(it, fate)| {
                **fate == wanted && !matches!(it.change, Change::Write { .. })
            });
            entries.map(|(it, _)| it.sequence)
        };
        let first_lost = journal(Fate::Lost).next().unwrap_or(Sequence::MAX);
        let commit = journal(Fate::Kept).fold(self.last_commit, Sequence::max).min(first_lost);
        let before_commit = changes.partition_point(|it| it.sequence < commit);
        let committed_lengths = self.choose_lengths(&changes[..before_commit], losses);
        let lowest_offsets = lowest_surviving_offsets(changes, fates);
        // The files that cannot grow further, because they have lost an append.
        let mut stalled = BTreeSet::new();
        // Data beyond a lost truncation went to new blocks, which the surviving inode does not refer to.
        let mut truncated: BTreeMap<InodeId, usize> = BTreeMap::new();
        for (index, (pending, fate)) in changes.iter().zip(fates).enumerate() {
            let ino = pending.change.ino();
            let mut limit = truncated.get(&ino).copied().unwrap_or(usize::MAX);
            match &pending.change {
                Change::Length { .. } if *fate == Fate::Kept => drop(stalled.remove(&ino)),
                Change::Length { length, .. } => drop(truncated.insert(ino, limit.min(*length))),
                Change::Write { at, bytes, .. } if at + bytes.len() > self.durable.length(ino) => {
                    if committed_lengths.get(&ino).is_some_and(|last| index <= *last) {
                        self.durable.edit(ino, pending.date, |it| it.set_len(at + bytes.len()));
                    } else if pending.sequence > first_lost || stalled.contains(&ino) {
                        limit = limit.min(self.durable.length(ino));
                    } else if *fate != Fate::Kept {
                        stalled.insert(ino);
                    } else if lowest_offsets[index] < self.durable.length(ino)
                        && losses.choose(1, false).kept == 0
                    {
                        // The sector was written but the length was not, so only its overwritten part is visible.
                        stalled.insert(ino);
                        limit = limit.min(self.durable.length(ino));
                    }
                }
                _ => {}
            }
            self.keep(pending, fate, limit);
        }
    }

    /// Chooses the index of each file's last append whose length is in the journal, whatever happens to its data.
    fn choose_lengths(
        &self,
        changes: &[Pending],
        losses: &mut dyn Losses,
    ) -> BTreeMap<InodeId, usize> {
        let mut files: BTreeMap<InodeId, (usize, Vec<usize>)> = BTreeMap::new();
        for (index, Pending { change, .. }) in changes.iter().enumerate() {
            let (end, appends) = files
                .entry(change.ino())
                .or_insert_with_key(|ino| (self.durable.length(*ino), Vec::new()));
            match change {
                Change::Length { length, .. } => *end = *length,
                Change::Write { at, bytes, .. } if at + bytes.len() > *end => {
                    *end = at + bytes.len();
                    appends.push(index);
                }
                _ => {}
            }
        }
        files.retain(|_, (_, appends)| !appends.is_empty());
        let chosen = files.into_iter().filter_map(|(ino, (_, appends))| {
            let kept = losses.choose(appends.len() as u64, false).kept;
            (0..kept).zip(appends).last().map(|(_, last)| (ino, last))
        });
        chosen.collect()
    }

    /// Makes the surviving part of a change durable. Data at or beyond the offset `limit` is lost.
    fn keep(&mut self, pending: &Pending, fate: &mut Fate, limit: usize) {
        match &pending.change {
            _ if *fate == Fate::Lost => {}
            Change::Write { at, .. } if *at >= limit => *fate = Fate::Lost,
            Change::Write { ino, at, bytes } => {
                let length = if let Fate::Torn { kept } = *fate { kept } else { bytes.len() };
                let part = &bytes[..length.min(limit - at)];
                self.durable.edit(*ino, pending.date, |it| it.write(*at, part));
                if part.len() < bytes.len() {
                    *fate = Fate::Torn { kept: part.len() };
                }
            }
            _ => self.persist(pending),
        }
    }
}

/// Returns, for each surviving write, the lowest offset that it or a later surviving write to its sector changes.
fn lowest_surviving_offsets(changes: &[Pending], fates: &[Fate]) -> Vec<usize> {
    let mut offsets = vec![usize::MAX; changes.len()];
    let mut sectors: BTreeMap<(InodeId, usize), usize> = BTreeMap::new();
    for (index, pending) in changes.iter().enumerate().rev() {
        if let Change::Write { ino, at, .. } = pending.change
            && fates[index] != Fate::Lost
        {
            let lowest = sectors.entry((ino, at / SECTOR)).or_insert(at);
            *lowest = at.min(*lowest);
            offsets[index] = *lowest;
        }
    }
    offsets
}
