//! Advisory locks: `flock` for whole files, and `fcntl` for byte ranges. As on Linux, the two kinds are independent.

use crate::machine::{KernelObject, OpenFileDescription};
use crate::{Errno, FileHandle, InodeId, Machine, Result};

/// The mode of a lock.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LockMode {
    /// A read lock, which several owners can hold at the same time.
    Shared,
    /// A write lock, which excludes all other locks.
    Exclusive,
}

/// The owner of a [`RecordLock`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LockOwner {
    /// The lock belongs to a process. It is released when the process closes any of its descriptors for the file.
    Process(u32),
    /// The lock belongs to an open file description, and is released when that description is closed.
    File(FileHandle),
}

/// An `fcntl` lock on a byte range of a file. This also represents a request to lock or unlock a range.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RecordLock {
    /// The lock's owner.
    pub owner: LockOwner,
    /// Whether the lock is shared or exclusive, or `None` in a request to unlock.
    pub mode: Option<LockMode>,
    /// The offset of the first byte in the range.
    pub start: u64,
    /// The exclusive end of the range.
    pub end: u64,
}

impl RecordLock {
    fn excludes(&self, wanted: &Self) -> bool {
        self.owner != wanted.owner
            && self.start < wanted.end
            && wanted.start < self.end
            && wanted.mode.is_some()
            && [self.mode, wanted.mode].contains(&Some(LockMode::Exclusive))
    }
}

impl Machine {
    /// Acquires, converts or releases the `flock` lock of an open file.
    pub fn lock(&mut self, handle: FileHandle, wanted: Option<LockMode>) -> Result<()> {
        let file = self.ino(handle).ok_or(Errno::Inval)?;
        let conflicts =
            |(other, description): (&FileHandle, &OpenFileDescription)| match description.object {
                KernelObject::File { ino, lock: Some(held), .. }
                    if ino == file && *other != handle =>
                {
                    wanted.is_some_and(|wanted| [held, wanted].contains(&LockMode::Exclusive))
                }
                _ => false,
            };
        let is_refused = self.descriptions.iter().any(conflicts);
        if let KernelObject::File { lock, .. } = &mut self.description_mut(handle).object {
            // When converting a lock, release the existing lock even if the new lock cannot be granted. This is the
            // behaviour described in flock(2).
            let old = std::mem::replace(lock, wanted.filter(|_| !is_refused));
            self.changes += u64::from(old.is_some());
        }
        self.report_locks(file);
        if is_refused { Err(Errno::Again.into()) } else { Ok(()) }
    }

    /// Returns the conflicting lock with the lowest start offset, if any.
    #[must_use]
    pub fn conflicting_lock(&self, file: InodeId, wanted: RecordLock) -> Option<RecordLock> {
        let conflicts =
            self.record_locks.iter().filter(|(ino, held)| *ino == file && held.excludes(&wanted));
        conflicts.map(|(_, held)| *held).min_by_key(|held| held.start)
    }

    /// Locks or unlocks a range. The owner's other locks are split or merged as fcntl(2) describes.
    pub fn lock_range(&mut self, file: InodeId, mut wanted: RecordLock) -> Result<()> {
        if self.conflicting_lock(file, wanted).is_some() {
            return Err(Errno::Again.into());
        }
        let RecordLock { owner, mode, start, end } = wanted;
        let touches = |(ino, held): &mut (InodeId, RecordLock)| {
            *ino == file && held.owner == owner && held.start <= end && start <= held.end
        };
        let mut parts = Vec::new();
        for (_, held) in self.record_locks.extract_if(.., touches) {
            if held.mode == mode {
                (wanted.start, wanted.end) =
                    (wanted.start.min(held.start), wanted.end.max(held.end));
            } else {
                parts
                    .extend([RecordLock { end: start, ..held }, RecordLock { start: end, ..held }]);
            }
        }
        parts.push(wanted);
        parts.retain(|part| part.mode.is_some() && part.start < part.end);
        self.record_locks.extend(parts.into_iter().map(|part| (file, part)));
        self.changes += 1;
        self.report_locks(file);
        Ok(())
    }

    /// Call this whenever a descriptor or an open file has been closed.
    pub(crate) fn drop_record_locks(&mut self, file: InodeId, owner: LockOwner) {
        let dropped =
            self.record_locks.extract_if(.., |(ino, held)| (*ino, held.owner) == (file, owner));
        self.changes += dropped.count() as u64;
        self.report_locks(file);
    }

    /// Like [`conflicting_lock`](Self::conflicting_lock), for a program's query. The answer cannot include the locks of other
    /// machines, so any such lock is a [`VolumeConflict`](crate::VolumeConflict).
    pub fn query_lock(&mut self, file: InodeId, wanted: RecordLock) -> Option<RecordLock> {
        self.fs().set_locked(file, true);
        self.report_locks(file);
        self.conflicting_lock(file, wanted)
    }

    /// Tells the shared volume of a file, if it has one, whether this machine holds a lock on it.
    fn report_locks(&mut self, file: InodeId) {
        if file.volume().is_none() {
            return;
        }
        let has_lock = |it: &OpenFileDescription| matches!(it.object, KernelObject::File { ino, lock: Some(_), .. } if ino == file);
        let is_locked = self.descriptions.values().any(has_lock)
            || self.record_locks.iter().any(|(ino, _)| *ino == file);
        self.fs().set_locked(file, is_locked);
    }
}
