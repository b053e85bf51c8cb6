//! How much of its disk a process uses.

use std::collections::BTreeMap;

use sim_core::files::{Call, Files};

use crate::limits::{Limit, Usage};

/// The bytes that a change counts for, besides its data and names. The simulated disk keeps a record of each change.
const A_CHANGE: u64 = 64;

/// The totals that the limits on a disk apply to.
pub(super) struct Quota {
    /// The length of all files together.
    bytes: u64,
    /// The number of files and directories.
    entries: u64,
    /// The changes that the simulated disk holds in its cache: in all, to each file that has a name, and to names.
    unsynced: u64,
    unsynced_files: BTreeMap<String, u64>,
    unsynced_names: u64,
}

impl Quota {
    /// The totals of the files that a process starts with.
    pub(super) fn new(files: &Files) -> Self {
        Self {
            bytes: files.iter().map(|(_, bytes)| bytes.len() as u64).sum(),
            entries: files.iter().count() as u64,
            unsynced: 0,
            unsynced_files: BTreeMap::new(),
            unsynced_names: 0,
        }
    }

    /// Counts a change before it is applied to these files, so that a change that is too large allocates nothing.
    pub(super) fn admit(
        &mut self,
        call: &Call,
        files: &Files,
        usage: &mut Usage,
    ) -> Result<(), Limit> {
        let length = |file: &str| files.read(file).map(|bytes| bytes.len() as u64);
        let cost = match call {
            Call::Write { file, at, bytes } => {
                let end = at.saturating_add(bytes.len()) as u64;
                self.resize(length(file), Some(end.max(length(file).unwrap_or(0))))?;
                self.change_file(file, bytes.len())
            }
            Call::Truncate { file, length: new } => {
                self.resize(length(file), length(file).map(|_| *new as u64))?;
                self.change_file(file, 0)
            }
            Call::Rename { from, to } if from == to => self.change_names(from.len() + to.len()),
            Call::Rename { from, to } => {
                self.resize(length(to), None)?;
                let moved = self.unsynced_files.remove(from).unwrap_or(0);
                self.unsynced_files.insert(to.clone(), moved);
                self.change_names(from.len() + to.len())
            }
            // Writes to a file that has lost its name stay in the cache, and so in the total.
            Call::Remove { file } => {
                self.resize(length(file), None)?;
                self.unsynced_files.remove(file);
                self.change_names(file.len())
            }
            Call::Sync { file } => {
                self.unsynced -= self.unsynced_files.remove(file).unwrap_or(0);
                0
            }
            Call::SyncDirectory => {
                self.unsynced -= std::mem::take(&mut self.unsynced_names);
                0
            }
        };
        self.unsynced += cost;
        usage.add(Limit::WrittenBytes, cost)?;
        Limit::UnsyncedBytes.check(self.unsynced)
    }

    /// Counts an entry whose length changes. `None` is an entry that does not exist, and a directory has length 0.
    pub(super) fn resize(&mut self, old: Option<u64>, new: Option<u64>) -> Result<(), Limit> {
        self.bytes = (self.bytes - old.unwrap_or(0)).saturating_add(new.unwrap_or(0));
        self.entries = self.entries - u64::from(old.is_some()) + u64::from(new.is_some());
        Limit::DiskBytes.check(self.bytes)?;
        Limit::Files.check(self.entries)
    }

    fn change_file(&mut self, file: &str, bytes: usize) -> u64 {
        let cost = A_CHANGE + (file.len() + bytes) as u64;
        *self.unsynced_files.entry(file.into()).or_default() += cost;
        cost
    }

    const fn change_names(&mut self, bytes: usize) -> u64 {
        let cost = A_CHANGE + bytes as u64;
        self.unsynced_names += cost;
        cost
    }
}
