//! A simulated file system with a page cache. It tracks which changes are durable, and which could be lost in a crash.

use std::collections::BTreeMap;
use std::hash::{Hash, Hasher};

use super::{LostWrites, UnsyncedWrites};
use crate::contract::decide::SurvivingWrites;
use crate::contract::files::contents::SparseFileContents;
use crate::contract::files::{FileOperation, SECTOR};

/// A callback that is invoked during a sync or a crash. Given the unsynced writes to one sector or one piece of
/// metadata, it decides how many of them become durable.
///
/// This is a trait object so that the module has no generic code. Otherwise, the file system would be compiled once for
/// every protocol, although most do not use files.
pub(super) type SurvivorSelector<'a> = &'a mut dyn FnMut(UnsyncedWrites) -> SurvivingWrites;

/// The files on one disk, with both their durable and their cached state.
#[derive(Default)]
pub(crate) struct Volume {
    /// The directory entries. `durable` holds the entries that are stored on disk, and `cached` holds the entries that
    /// the process sees.
    durable: BTreeMap<String, Inode>,
    cached: BTreeMap<String, Inode>,
    /// The durable contents of each file, including files whose directory entry is not yet durable.
    contents: BTreeMap<Inode, SparseFileContents>,
    /// The unsynced changes with their sequence numbers, oldest first. They are grouped by [file](CachedChange::file),
    /// so that syncing one file does not have to scan the changes to other files.
    dirty: BTreeMap<Option<Inode>, Vec<(u64, CachedChange)>>,
    /// The total number of changes so far, used to assign sequence numbers.
    changes: u64,
    /// The number of files ever created.
    files: Inode,
    references: LinkCounts,
}

/// This is implemented by hand because a derived `clone` would be inlined, and thus compiled again for every protocol.
impl Clone for Volume {
    fn clone(&self) -> Self {
        Self {
            durable: self.durable.clone(),
            cached: self.cached.clone(),
            contents: self.contents.clone(),
            dirty: self.dirty.clone(),
            changes: self.changes,
            files: self.files,
            references: self.references.clone(),
        }
    }
}

/// Hashes the order of the unsynced changes but not their sequence numbers, so that equivalent volumes hash equally.
impl Hash for Volume {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        let dirty = oldest_first(self.dirty.values().flatten().map(|(age, it)| (*age, it)));
        (&self.durable, &self.cached, &self.contents, dirty, self.files).hash(hasher);
    }
}

/// The link count of each file. A count includes the durable directory entries, the cached directory entries, and the
/// entries in unsynced changes.
#[derive(Clone, Default)]
struct LinkCounts {
    counts: BTreeMap<Inode, u32>,
    /// The files whose link count has dropped to zero. The next sync frees their space.
    orphans: Vec<Inode>,
}

impl LinkCounts {
    fn add(&mut self, file: Option<Inode>) {
        if let Some(file) = file {
            *self.counts.entry(file).or_default() += 1;
        }
    }

    fn remove(&mut self, file: Option<Inode>) {
        let Some(file) = file else { return };
        let count = self.counts.get_mut(&file).expect("the name was counted");
        *count -= 1;
        if *count == 0 {
            self.counts.remove(&file);
            self.orphans.push(file);
        }
    }

    /// Makes the directory entry `name` refer to `file`, or removes the entry if `file` is `None`. Updates the link
    /// counts accordingly.
    fn assign(&mut self, names: &mut BTreeMap<String, Inode>, name: &str, file: Option<Inode>) {
        self.add(file);
        self.remove(match file {
            Some(file) => names.insert(name.to_owned(), file),
            None => names.remove(name),
        });
    }
}

/// Identifies a file independently of its name.
type Inode = u32;

/// A file system change that is in the page cache but not yet durable.
#[derive(Clone, Hash)]
enum CachedChange {
    /// A write that lies within a single sector.
    Bytes {
        file: Inode,
        at: usize,
        bytes: Vec<u8>,
    },
    Length {
        file: Inode,
        length: usize,
    },
    /// An atomic update of one or more directory entries. `None` removes an entry.
    Names(Vec<(String, Option<Inode>)>),
}

/// How much of a cached change reaches the disk during a sync or a crash.
#[derive(Clone, Copy, PartialEq)]
enum PersistedPortion {
    Nothing,
    Half,
    All,
}

impl Volume {
    /// Hashes the volume. Unlike [`Hash::hash`], this is not generic, so it is compiled only once.
    pub(super) fn hash_into(&self, mut hasher: &mut dyn Hasher) {
        self.hash(&mut hasher);
    }

    /// Executes a file system call. If it is a sync, `survivors` selects which of the affected changes become durable.
    pub(super) fn call(
        &mut self,
        call: &FileOperation,
        survivors: SurvivorSelector<'_>,
        losses: LostWrites<'_>,
    ) {
        match call {
            FileOperation::Write { file, at, bytes } => self.write(file, *at, bytes),
            FileOperation::Truncate { file, length } => {
                if let Some(&file) = self.cached.get(file) {
                    self.add(CachedChange::Length { file, length: *length });
                }
            }
            FileOperation::Rename { from, to } => {
                if let Some(&file) = self.cached.get(from) {
                    self.link(vec![(from.clone(), None), (to.clone(), Some(file))]);
                }
            }
            FileOperation::Remove { file } => {
                if self.cached.contains_key(file) {
                    self.link(vec![(file.clone(), None)]);
                }
            }
            FileOperation::Sync { file } => {
                if let Some(&file) = self.cached.get(file) {
                    self.sync(Some(file), survivors, losses);
                }
            }
            FileOperation::SyncDirectory => self.sync(None, survivors, losses),
        }
    }

    /// Executes a call and makes it durable immediately, to set up a disk's initial contents. Writes bypass the cache,
    /// because they can be large.
    pub(super) fn install(&mut self, call: &FileOperation) {
        if let FileOperation::Write { file, at, bytes } = call {
            self.write(file, *at, &[]);
            self.contents.entry(self.cached[file]).or_default().write(*at, bytes);
        } else {
            self.call(call, &mut |_| SurvivingWrites::ALL, None);
        }
        while let Some(&file) = self.dirty.keys().next() {
            self.sync(file, &mut |_| SurvivingWrites::ALL, None);
        }
    }

    fn write(&mut self, name: &str, mut at: usize, mut bytes: &[u8]) {
        let file = self.cached.get(name).copied().unwrap_or_else(|| {
            self.files += 1;
            self.link(vec![(name.to_owned(), Some(self.files))]);
            self.files
        });
        while !bytes.is_empty() {
            let (now, rest) = bytes.split_at(bytes.len().min(SECTOR - at % SECTOR));
            self.add(CachedChange::Bytes { file, at, bytes: now.to_vec() });
            (at, bytes) = (at + now.len(), rest);
        }
    }

    fn link(&mut self, names: Vec<(String, Option<Inode>)>) {
        names.iter().for_each(|(_, file)| self.references.add(*file));
        names.iter().for_each(|(name, file)| self.references.assign(&mut self.cached, name, *file));
        self.add(CachedChange::Names(names));
    }

    fn add(&mut self, change: CachedChange) {
        self.changes += 1;
        self.dirty.entry(change.file()).or_default().push((self.changes, change));
    }

    /// Writes a file's cached changes to disk. If `file` is `None`, writes the directory's cached changes instead.
    fn sync(
        &mut self,
        file: Option<Inode>,
        survivors: SurvivorSelector<'_>,
        losses: LostWrites<'_>,
    ) {
        let covered = oldest_first(self.dirty.remove(&file).into_iter().flatten());
        self.write_back(covered, survivors, losses);
    }

    /// Writes the given cached changes to disk. `survivors` decides how many of the writes become durable. It is called
    /// once for each sector and once for each metadata change, oldest first.
    fn write_back(
        &mut self,
        covered: Vec<CachedChange>,
        survivors: SurvivorSelector<'_>,
        losses: LostWrites<'_>,
    ) {
        let mut sectors: BTreeMap<_, Vec<usize>> = BTreeMap::new();
        for (index, change) in covered.iter().enumerate() {
            if let Some(sector) = change.sector() {
                sectors.entry(sector).or_default().push(index);
            }
        }
        let mut shares = vec![PersistedPortion::Nothing; covered.len()];
        for (first, change) in covered.iter().enumerate() {
            let (sector, alone) = (change.sector(), [first]);
            let place = sector.map_or(&alone[..], |sector| &sectors[&sector]);
            if place[0] != first {
                continue;
            }
            let may_tear = sector.is_some();
            let left =
                survivors(UnsyncedWrites { writes: place.len() as u64, may_tear, has_room: true });
            for (nth, &change) in (0..).zip(place) {
                shares[change] = match nth {
                    nth if nth < left.kept => PersistedPortion::All,
                    nth if nth == left.kept && left.torn && may_tear => PersistedPortion::Half,
                    _ => PersistedPortion::Nothing,
                };
            }
        }
        if let Some(losses) = losses {
            losses.extend(covered.iter().zip(&shares).filter_map(|(change, share)| match share {
                PersistedPortion::All => None,
                PersistedPortion::Half => Some(format!("half of {}", self.describe(change))),
                PersistedPortion::Nothing => Some(self.describe(change)),
            }));
        }
        for (change, share) in covered.into_iter().zip(shares) {
            self.keep(change, share);
        }
        for file in self.references.orphans.drain(..) {
            self.contents.remove(&file);
        }
    }

    fn keep(&mut self, change: CachedChange, share: PersistedPortion) {
        match change {
            CachedChange::Names(names) => {
                for (name, file) in names.iter().filter(|_| share != PersistedPortion::Nothing) {
                    self.references.assign(&mut self.durable, name, *file);
                }
                names.iter().for_each(|(_, file)| self.references.remove(*file));
            }
            _ if share == PersistedPortion::Nothing => {}
            CachedChange::Bytes { file, at, bytes } => {
                let length =
                    if share == PersistedPortion::Half { bytes.len() / 2 } else { bytes.len() };
                self.contents.entry(file).or_default().write(at, &bytes[..length]);
            }
            CachedChange::Length { file, length } => {
                self.contents.entry(file).or_default().set_len(length)
            }
        }
    }

    /// Applies the file system calls that a process made just before it terminated. Sync calls are skipped, because
    /// they never completed.
    pub(super) fn end_process(&mut self, last: &[&FileOperation]) {
        let syncs = |call: &&&FileOperation| {
            matches!(call, FileOperation::Sync { .. } | FileOperation::SyncDirectory)
        };
        let last = last.iter().filter(|call| !syncs(call));
        last.for_each(|call| self.call(call, &mut |_| SurvivingWrites::ALL, None));
    }

    /// Simulates a machine crash, which discards the page cache. `last` holds the calls that the process had made but
    /// that have not been applied yet.
    pub(super) fn crash(
        &mut self,
        last: &[&FileOperation],
        survivors: SurvivorSelector<'_>,
        losses: LostWrites<'_>,
    ) {
        self.end_process(last);
        let dirty = oldest_first(std::mem::take(&mut self.dirty).into_values().flatten());
        self.write_back(dirty, survivors, losses);
        // Renumber the inodes in name order, so that volumes with the same files have the same hash.
        let found = std::mem::take(self);
        for (name, old) in &found.durable {
            self.files += 1;
            self.references.assign(&mut self.durable, name, Some(self.files));
            self.references.assign(&mut self.cached, name, Some(self.files));
            if let Some(contents) = found.contents.get(old).filter(|it| !it.is_empty()) {
                self.contents.insert(self.files, contents.clone());
            }
        }
    }

    /// Returns whether there are any unsynced changes that a crash could lose.
    pub(super) fn is_dirty(&self) -> bool {
        !self.dirty.is_empty() || self.cached != self.durable
    }

    /// Describes a change as the file system call that caused it, for use in traces.
    fn describe(&self, change: &CachedChange) -> String {
        let name = |file| {
            let name = self.cached.iter().find(|(_, cached)| **cached == file);
            name.map_or_else(|| String::from("an unlinked file"), |(name, _)| name.clone())
        };
        let call = match change {
            CachedChange::Bytes { file, at, bytes } => {
                FileOperation::Write { file: name(*file), at: *at, bytes: bytes.clone() }
            }
            CachedChange::Length { file, length } => {
                FileOperation::Truncate { file: name(*file), length: *length }
            }
            CachedChange::Names(names) => {
                let (first, now) = names[0].clone();
                match (now, names.get(1)) {
                    (_, Some((to, _))) => FileOperation::Rename { from: first, to: to.clone() },
                    (None, None) => FileOperation::Remove { file: first },
                    (Some(_), None) => return format!("create {first}"),
                }
            }
        };
        format!("{call:?}")
    }

    /// Returns a sequence of file system calls that recreates the files as a new process would see them. This includes
    /// changes that are only in the page cache.
    pub(super) fn image(&self) -> Vec<FileOperation> {
        let file = |(name, file): (&String, &Inode)| {
            let mut contents = self.contents.get(file).cloned().unwrap_or_default();
            for (_, change) in self.dirty.get(&Some(*file)).into_iter().flatten() {
                match change {
                    CachedChange::Bytes { at, bytes, .. } => contents.write(*at, bytes),
                    CachedChange::Length { length, .. } => contents.set_len(*length),
                    CachedChange::Names(_) => unreachable!("changes to names belong to no file"),
                }
            }
            contents.calls(name)
        };
        self.cached.iter().flat_map(file).collect()
    }

    /// The number of sectors in use.
    pub(super) fn size(&self) -> usize {
        self.contents.values().map(|bytes| bytes.len().div_ceil(SECTOR)).sum()
    }

    /// Returns the number of sectors that would be in use after executing `calls`.
    pub(super) fn size_after(&self, calls: &[&FileOperation]) -> usize {
        let mut after = self.clone();
        calls.iter().for_each(|call| after.call(call, &mut |_| SurvivingWrites::ALL, None));
        after.size()
    }

    /// Corrupts a sector by inverting all its bits. Returns `false` if the sector does not exist.
    pub(super) fn rot(&mut self, mut sector: usize) -> bool {
        for contents in self.contents.values_mut() {
            let sectors = contents.len().div_ceil(SECTOR);
            if sector < sectors {
                let mut bytes = contents.read(sector * SECTOR, SECTOR);
                bytes.iter_mut().for_each(|byte| *byte = !*byte);
                contents.write(sector * SECTOR, &bytes);
                return true;
            }
            sector -= sectors;
        }
        false
    }
}

impl CachedChange {
    /// The file whose contents this change affects, if any.
    const fn file(&self) -> Option<Inode> {
        match self {
            Self::Bytes { file, .. } | Self::Length { file, .. } => Some(*file),
            Self::Names(_) => None,
        }
    }

    /// Returns the sector that this change writes to, if any. Writes to the same sector become durable in the order in
    /// which they were made. All other changes can become durable in any order.
    const fn sector(&self) -> Option<(Inode, usize)> {
        match self {
            Self::Bytes { file, at, .. } => Some((*file, *at / SECTOR)),
            _ => None,
        }
    }
}

fn oldest_first<T>(changes: impl Iterator<Item = (u64, T)>) -> Vec<T> {
    let mut changes: Vec<_> = changes.collect();
    changes.sort_by_key(|(age, _)| *age);
    changes.into_iter().map(|(_, change)| change).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn write(file: &str, at: usize, bytes: &[u8]) -> FileOperation {
        FileOperation::Write { file: file.into(), at, bytes: bytes.into() }
    }

    fn sync(file: &str) -> FileOperation {
        FileOperation::Sync { file: file.into() }
    }

    fn rename(from: &str, to: &str) -> FileOperation {
        FileOperation::Rename { from: from.into(), to: to.into() }
    }

    fn after(calls: &[FileOperation]) -> Volume {
        let mut volume = Volume::default();
        calls.iter().for_each(|call| volume.call(call, &mut |_| SurvivingWrites::ALL, None));
        volume
    }

    /// Executes `calls`, simulates a crash, and returns the surviving files. `left` specifies how many writes survive
    /// for each sector or metadata change, oldest first.
    fn found(calls: &[FileOperation], left: &[SurvivingWrites]) -> Vec<FileOperation> {
        let (mut volume, mut left) = (after(calls), left.iter());
        volume.crash(
            &[],
            &mut |_| *left.next().expect("there is an entry for each unsynced change"),
            None,
        );
        assert_eq!(left.next(), None, "there are more entries than unsynced changes");
        volume.image()
    }

    const HALF: SurvivingWrites = SurvivingWrites { kept: 0, torn: true };

    #[test]
    fn a_file_that_is_synced_is_lost_with_its_name() {
        let calls = [write("a", 0, &[1]), sync("a")];
        assert_eq!(found(&calls, &[SurvivingWrites::NOTHING]), []);
        assert_eq!(found(&calls, &[SurvivingWrites::ALL]), [write("a", 0, &[1])]);
        assert_eq!(found(&calls, &[HALF]), [], "a name is never torn");
        let calls = [write("a", 0, &[1]), FileOperation::SyncDirectory];
        assert_eq!(
            found(&calls, &[SurvivingWrites::NOTHING]),
            [write("a", 0, &[])],
            "and its name alone is empty"
        );
    }

    #[test]
    fn a_sync_covers_one_file_and_no_other() {
        let calls =
            [write("a", 0, &[1]), write("b", 0, &[2]), FileOperation::SyncDirectory, sync("b")];
        let left = [write("a", 0, &[]), write("b", 0, &[2])];
        assert_eq!(found(&calls, &[SurvivingWrites::NOTHING]), left);
    }

    #[test]
    fn each_sector_is_lost_independently_and_a_gap_is_zeros() {
        let bytes = vec![7; SECTOR + 2];
        let calls = [write("a", 0, &bytes), FileOperation::SyncDirectory];
        let mut second = vec![0; SECTOR + 2];
        second[SECTOR..].fill(7);
        assert_eq!(
            found(&calls, &[SurvivingWrites::NOTHING, SurvivingWrites::ALL]),
            [write("a", 0, &second)]
        );
        assert_eq!(
            found(&calls, &[SurvivingWrites::ALL, HALF]),
            [write("a", 0, &bytes[..=SECTOR])]
        );
    }

    #[test]
    fn a_sector_keeps_a_prefix_of_its_writes() {
        let writes = [write("a", 0, &[1, 1]), write("a", 2, &[2, 2]), write("a", 1, &[3, 3])];
        let calls: Vec<FileOperation> =
            writes.into_iter().chain([FileOperation::SyncDirectory]).collect();
        let kept = |kept, torn| found(&calls, &[SurvivingWrites { kept, torn }]);
        assert_eq!(kept(1, false), [write("a", 0, &[1, 1])]);
        assert_eq!(kept(1, true), [write("a", 0, &[1, 1, 2])]);
        assert_eq!(kept(2, true), [write("a", 0, &[1, 3, 2, 2])]);
    }

    #[test]
    fn a_renamed_file_keeps_its_contents() {
        let old = [write("a", 0, &[1]), sync("a"), FileOperation::SyncDirectory];
        let new = [write("b", 0, &[2]), sync("b"), rename("b", "a")];
        let calls: Vec<FileOperation> = old.into_iter().chain(new).collect();
        let (lost, kept) = (SurvivingWrites::NOTHING, SurvivingWrites::ALL);
        assert_eq!(found(&calls, &[lost, lost]), [write("a", 0, &[1])]);
        assert_eq!(found(&calls, &[lost, kept]), [write("a", 0, &[2])]);
        let both = [write("a", 0, &[1]), write("b", 0, &[2])];
        assert_eq!(found(&calls, &[kept, lost]), both);
    }

    #[test]
    fn names_come_and_go_in_any_order() {
        let remove = |file: &str| FileOperation::Remove { file: file.into() };
        let files = [write("a", 0, &[1]), write("b", 0, &[2]), sync("a"), sync("b")];
        let calls = [FileOperation::SyncDirectory, remove("a"), remove("b")];
        let calls: Vec<FileOperation> = files.into_iter().chain(calls).collect();
        assert_eq!(
            found(&calls, &[SurvivingWrites::NOTHING, SurvivingWrites::ALL]),
            [write("a", 0, &[1])]
        );
        assert_eq!(
            found(&calls, &[SurvivingWrites::ALL, SurvivingWrites::NOTHING]),
            [write("b", 0, &[2])]
        );
    }

    #[test]
    fn a_later_sync_does_not_restore_writes_lost_by_a_failed_one() {
        let mut volume = after(&[write("a", 0, &[1, 1]), FileOperation::SyncDirectory]);
        volume.call(&sync("a"), &mut |_| SurvivingWrites::NOTHING, None);
        volume.call(&sync("a"), &mut |_| unreachable!("there is nothing to sync"), None);
        assert_eq!(volume.image(), [write("a", 0, &[])]);
        volume.call(&write("a", 0, &[1, 1]), &mut |_| SurvivingWrites::ALL, None);
        volume.call(&sync("a"), &mut |_| SurvivingWrites::ALL, None);
        assert_eq!(volume.image(), [write("a", 0, &[1, 1])], "written again");
    }

    #[test]
    fn the_next_process_sees_the_cache_and_a_later_crash_loses_it() {
        let mut volume = after(&[write("a", 0, &[1]), sync("a"), FileOperation::SyncDirectory]);
        volume.end_process(&[&write("a", 1, &[2]), &rename("a", "b"), &sync("b")]);
        assert_eq!(volume.image(), [write("b", 0, &[1, 2])]);
        volume.crash(&[], &mut |_| SurvivingWrites::NOTHING, None);
        assert_eq!(volume.image(), [write("a", 0, &[1])]);
    }

    /// A sync must not scan unrelated files or changes. If it did, this test would take minutes.
    #[test]
    fn a_sync_costs_only_what_it_covers() {
        let mut volume = after(&[write("log", 0, &vec![1; 100_000 * SECTOR])]);
        for file in (0..10_000).map(|number| number.to_string()) {
            let calls = [write(&file, 0, &[1]), sync(&file), FileOperation::SyncDirectory];
            calls.iter().for_each(|call| volume.call(call, &mut |_| SurvivingWrites::ALL, None));
        }
        volume.call(&sync("log"), &mut |_| SurvivingWrites::ALL, None);
        assert_eq!(volume.size(), 110_000);
    }

    #[test]
    fn lost_writes_are_described_as_calls() {
        let mut volume = after(&[write("a", 0, &[1]), sync("a"), FileOperation::SyncDirectory]);
        let remove = FileOperation::Remove { file: "b".into() };
        let cut = FileOperation::Truncate { file: "a".into(), length: 0 };
        let calls = [write("a", 0, &[2, 2]), cut, write("b", 0, &[]), rename("a", "c"), remove];
        calls.iter().for_each(|call| volume.call(call, &mut |_| SurvivingWrites::ALL, None));
        let mut losses = Vec::new();
        volume.crash(
            &[],
            &mut |lost| if lost.may_tear { HALF } else { SurvivingWrites::NOTHING },
            Some(&mut losses),
        );
        let expected = [
            "half of c at 0: 2 bytes",
            "truncate c to 0 bytes",
            "create b",
            "rename a to c",
            "remove b",
        ];
        assert_eq!(losses, expected);
    }

    #[test]
    fn a_file_takes_room_until_it_is_unlinked() {
        let mut volume =
            after(&[write("a", 0, &[1; SECTOR + 1]), sync("a"), FileOperation::SyncDirectory]);
        assert_eq!(volume.size(), 2);
        let remove = FileOperation::Remove { file: "a".into() };
        assert_eq!(volume.size_after(&[&remove]), 2);
        assert_eq!(volume.size_after(&[&remove, &FileOperation::SyncDirectory]), 0);
        assert!(volume.rot(1) && !volume.rot(2));
        let mut rotten = vec![1; SECTOR + 1];
        rotten[SECTOR] = !1;
        assert_eq!(volume.image(), [write("a", 0, &rotten)]);
    }

    #[test]
    fn volumes_that_hold_the_same_are_the_same_after_a_crash() {
        let hash = |calls: &[FileOperation]| {
            let mut volume = after(calls);
            volume.crash(&[], &mut |_| SurvivingWrites::NOTHING, None);
            crate::values::hash::content(&volume)
        };
        let short = [write("b", 0, &[2]), sync("b"), FileOperation::SyncDirectory];
        let other =
            [write("a", 0, &[1]), rename("a", "c"), FileOperation::Remove { file: "c".into() }];
        let long: Vec<FileOperation> = other.into_iter().chain(short.clone()).collect();
        assert_eq!(hash(&short), hash(&long));
    }
}
