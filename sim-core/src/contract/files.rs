//! A file system interface for protocols that act as storage engines: named files, writes at offsets and explicit
//! syncs.
//!
//! To use this interface, set the protocol's [`DISK`](crate::Protocol::DISK) to
//! [`FILES`](crate::protocol::StorageFormat::FILES). The protocol then writes [`FileOperation`]s as its disk records,
//! and recovers its [`RecoveredFiles`] when it restarts. It waits for durability in the same way as any other protocol:
//! a [`Sync`](FileOperation::Sync) only takes effect once a subsequent [`flush`](crate::Context::flush) or
//! [`sync`](crate::Context::sync) has completed.
//!
//! The effects of a crash are modelled on real file systems (Pillai et al. 2014, "All File Systems Are Not Created
//! Equal"). In each [sector](SECTOR), some prefix of the unsynced writes survives, and the next write may be partially
//! applied (torn). In the directory, any subset of the unsynced changes may survive.

pub(crate) mod contents;
pub(crate) mod model;

use std::collections::BTreeMap;
use std::fmt;

use crate::contract::protocol::RecoveredRecords;

/// The size of a sector in bytes. Writes to different sectors survive a crash independently.
pub const SECTOR: usize = 512;

/// A file system call. There are no file handles, so a name refers to whichever file currently has that name.
///
/// ```
/// use sim_core::files::FileOperation;
///
/// // To replace a file atomically, write a new file, make it durable, and then rename it.
/// let (new, old) = ("state.new".to_owned(), "state".to_owned());
/// let replace = [
///     FileOperation::Write { file: new.clone(), at: 0, bytes: vec![7; 100] },
///     FileOperation::Sync { file: new.clone() },
///     FileOperation::Rename { from: new, to: old },
///     FileOperation::SyncDirectory,
/// ];
/// assert_eq!(format!("{:?}", replace[0]), "state.new at 0: 100 bytes");
/// ```
#[derive(Clone, PartialEq, Eq, Hash)]
pub enum FileOperation {
    /// Writes bytes at an offset. Creates the file if it does not exist; a gap is filled with
    /// zeros.
    Write {
        /// The name of the file.
        file: String,
        /// The offset in bytes.
        at: usize,
        /// The data to write.
        bytes: Vec<u8>,
    },
    /// Truncates a file, or extends it with zeros.
    Truncate {
        /// The name of the file.
        file: String,
        /// The new length in bytes.
        length: usize,
    },
    /// Renames a file, replacing any existing file with the new name.
    Rename {
        /// The old name.
        from: String,
        /// The new name.
        to: String,
    },
    /// Removes a file.
    Remove {
        /// The name of the file.
        file: String,
    },
    /// Makes a file's contents durable, like calling `fsync` on the file. This does not make its directory entry
    /// durable.
    Sync {
        /// The name of the file.
        file: String,
    },
    /// Makes all directory entries durable, like calling `fsync` on the directory. This does not make the files'
    /// contents durable.
    SyncDirectory,
}

/// The files that a process recovers after a restart, keyed by name. Holes in sparse files are filled with zeros.
///
/// ```
/// use sim_core::files::{FileOperation, RecoveredFiles};
/// use sim_core::protocol::{RecoveredEntry, RecoveredRecords};
///
/// let write = FileOperation::Write { file: "log".into(), at: 2, bytes: vec![7, 8] };
/// let files = RecoveredFiles::from(RecoveredRecords::new(vec![RecoveredEntry::Record(write)]));
/// assert_eq!(files.read("log"), Some(&[0, 0, 7, 8][..]));
/// assert_eq!(files.read("lag"), None);
/// ```
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub struct RecoveredFiles {
    contents: BTreeMap<String, Vec<u8>>,
}

impl RecoveredFiles {
    /// The contents of a file, if it exists.
    #[must_use]
    pub fn read(&self, name: &str) -> Option<&[u8]> {
        self.contents.get(name).map(Vec::as_slice)
    }

    /// Iterates over all files and their contents, sorted by name.
    pub fn iter(&self) -> impl Iterator<Item = (&str, &[u8])> {
        self.contents.iter().map(|(name, bytes)| (name.as_str(), bytes.as_slice()))
    }

    /// Applies a file operation to these files immediately. Tests can use this to inspect the files that a handler
    /// wrote.
    pub fn apply(&mut self, call: &FileOperation) {
        match call {
            FileOperation::Write { file, at, bytes } => {
                put(self.contents.entry(file.clone()).or_default(), *at, bytes);
            }
            FileOperation::Truncate { file, length } => {
                if let Some(contents) = self.contents.get_mut(file) {
                    contents.resize(*length, 0);
                }
            }
            FileOperation::Rename { from, to } => {
                if let Some(contents) = self.contents.remove(from) {
                    self.contents.insert(to.clone(), contents);
                }
            }
            FileOperation::Remove { file } => drop(self.contents.remove(file)),
            FileOperation::Sync { .. } | FileOperation::SyncDirectory => {}
        }
    }
}

impl From<RecoveredRecords<FileOperation>> for RecoveredFiles {
    fn from(found: RecoveredRecords<FileOperation>) -> Self {
        let mut files = Self::default();
        found.records().for_each(|call| files.apply(&call));
        files
    }
}

/// Writes bytes at an offset, filling any gap with zeros.
fn put(contents: &mut Vec<u8>, at: usize, bytes: &[u8]) {
    let end = at + bytes.len();
    if contents.len() < end {
        contents.resize(end, 0);
    }
    contents[at..end].copy_from_slice(bytes);
}

/// The alternate format, `{:#?}`, prints the data of a write instead of its length.
impl fmt::Debug for FileOperation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Write { file, at, bytes } if f.alternate() => {
                write!(f, "{file} at {at}: \"{}\"", bytes.escape_ascii())
            }
            Self::Write { file, at, bytes } => {
                write!(f, "{file} at {at}: {} bytes", bytes.len())
            }
            Self::Truncate { file, length } => write!(f, "truncate {file} to {length} bytes"),
            Self::Rename { from, to } => write!(f, "rename {from} to {to}"),
            Self::Remove { file } => write!(f, "remove {file}"),
            Self::Sync { file } => write!(f, "fsync {file}"),
            Self::SyncDirectory => write!(f, "fsync directory"),
        }
    }
}
