//! A disk of files, for a protocol that is a storage engine: names, bytes at offsets, and explicit
//! syncs.
//!
//! A protocol whose [`DISK`](crate::Protocol::DISK) is [`FILES`](crate::protocol::Medium::FILES)
//! writes [`Call`]s, and finds [`Files`] when it restarts. The barriers are those of every
//! protocol. A [`Sync`](Call::Sync) takes effect when the [`flush`](crate::Context::flush) or
//! [`sync`](crate::Context::sync) after it has ended; without one it makes nothing durable.
//!
//! The writes that survive a crash follow the behaviour of real file systems (Pillai et al. 2014,
//! "All File Systems Are Not Created Equal"): of each [sector](SECTOR) a prefix of its writes,
//! perhaps with the first part of the next one; of the changes to the directory any subset.

mod contents;

use std::collections::BTreeMap;
use std::fmt;

pub use self::contents::Contents;
use crate::contract::protocol::Recovered;

/// The size of a sector in bytes. Writes to different sectors survive a crash independently.
pub const SECTOR: usize = 512;

/// A call to the file system. There are no file handles: a name means the file that has it at the
/// moment.
///
/// ```
/// use sim_core::files::Call;
///
/// // Replaces a file atomically by a new one that is already durable.
/// let (new, old) = ("state.new".to_owned(), "state".to_owned());
/// let replace = [
///     Call::Write { file: new.clone(), at: 0, bytes: vec![7; 100] },
///     Call::Sync { file: new.clone() },
///     Call::Rename { from: new, to: old },
///     Call::SyncDirectory,
/// ];
/// assert_eq!(format!("{:?}", replace[0]), "state.new at 0: 100 bytes");
/// ```
#[derive(Clone, PartialEq, Eq, Hash)]
pub enum Call {
    /// Writes bytes at an offset. Creates the file if it does not exist; a gap is filled with
    /// zeros.
    Write {
        /// The file.
        file: String,
        /// The offset.
        at: usize,
        /// The bytes.
        bytes: Vec<u8>,
    },
    /// Truncates a file, or extends it with zeros.
    Truncate {
        /// The file.
        file: String,
        /// The new length in bytes.
        length: usize,
    },
    /// Renames a file, and replaces an existing file of the new name.
    Rename {
        /// The old name.
        from: String,
        /// The new name.
        to: String,
    },
    /// Removes a file.
    Remove {
        /// The file.
        file: String,
    },
    /// Makes the contents of a file durable, but not its name: `fsync`.
    Sync {
        /// The file.
        file: String,
    },
    /// Makes the names of all files durable, but not their contents: `fsync` of the directory.
    SyncDirectory,
}

/// The files that a process finds after a restart, by name. Their holes are filled with zeros; to
/// keep them sparse, apply the recovered calls to [`Contents`] instead.
///
/// ```
/// use sim_core::files::{Call, Files};
/// use sim_core::protocol::{Found, Recovered};
///
/// let write = Call::Write { file: "log".into(), at: 2, bytes: vec![7, 8] };
/// let files = Files::from(Recovered::new(vec![Found::Record(write)]));
/// assert_eq!(files.read("log"), Some(&[0, 0, 7, 8][..]));
/// assert_eq!(files.read("lag"), None);
/// ```
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub struct Files {
    contents: BTreeMap<String, Vec<u8>>,
}

impl Files {
    /// The contents of a file, if it exists.
    #[must_use]
    pub fn read(&self, name: &str) -> Option<&[u8]> {
        self.contents.get(name).map(Vec::as_slice)
    }

    /// All files with their contents, in order of name.
    pub fn iter(&self) -> impl Iterator<Item = (&str, &[u8])> {
        self.contents.iter().map(|(name, bytes)| (name.as_str(), bytes.as_slice()))
    }

    /// Executes a call at once, and durably. For tests: it shows the files that a handler left.
    pub fn apply(&mut self, call: &Call) {
        match call {
            Call::Write { file, at, bytes } => {
                put(self.contents.entry(file.clone()).or_default(), *at, bytes);
            }
            Call::Truncate { file, length } => {
                if let Some(contents) = self.contents.get_mut(file) {
                    contents.resize(*length, 0);
                }
            }
            Call::Rename { from, to } => {
                if let Some(contents) = self.contents.remove(from) {
                    self.contents.insert(to.clone(), contents);
                }
            }
            Call::Remove { file } => drop(self.contents.remove(file)),
            Call::Sync { .. } | Call::SyncDirectory => {}
        }
    }
}

impl From<Recovered<Call>> for Files {
    fn from(found: Recovered<Call>) -> Self {
        let mut files = Self::default();
        found.records().for_each(|call| files.apply(&call));
        files
    }
}

/// Writes bytes at an offset, and fills a gap with zeros.
fn put(contents: &mut Vec<u8>, at: usize, bytes: &[u8]) {
    let end = at + bytes.len();
    if contents.len() < end {
        contents.resize(end, 0);
    }
    contents[at..end].copy_from_slice(bytes);
}

/// With `{:#?}`, all bytes.
impl fmt::Debug for Call {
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
