//! A synchronous file API.

use std::io::{self, Read as _};
use std::panic::Location;
use std::path::Path;

use sim_os::{FileSystem, InodeId, OpenFlags, OpenOptions};

use super::disk::OpenFile;
use crate::caller::on_behalf_of;

/// A file with a synchronous API, for code such as the storage backend of an embedded database.
///
/// Calls return immediately, and the program sees no time pass. However, [`sync`](Self::sync) stalls the node until the
/// disk has finished, which delays later replies and messages. A crash can occur between any two calls.
#[derive(Debug)]
pub struct BlockingFile(OpenFile);

impl BlockingFile {
    /// Opens a file. If it does not exist, creates it and makes its directory entry durable.
    ///
    /// # Errors
    /// Returns `NotFound` if the parent directory does not exist, `IsADirectory`, or `InvalidInput` if the path is not
    /// UTF-8.
    pub fn open(path: impl AsRef<Path>) -> io::Result<Self> {
        let flags = OpenFlags { read: true, write: true, ..OpenFlags::default() };
        let open = |create| {
            OpenFile::new(path.as_ref(), OpenOptions { flags, create, ..OpenOptions::default() })
        };
        match open(None) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                let file = Self(open(Some(0o644))?);
                file.flush(|fs, _| {
                    fs.sync_directories();
                    Ok(())
                });
                Ok(file)
            }
            found => found.map(Self),
        }
    }

    /// Requests a sync, and stalls the node until it completes.
    fn flush(&self, sync: fn(&mut FileSystem, InodeId) -> sim_os::Result<()>) {
        self.0.inode(sync).expect("a service has no resource limits");
        self.0.owner.with(|kernel, _| kernel.machine.flush());
    }

    /// Returns the file's length in bytes.
    #[must_use]
    #[expect(clippy::len_without_is_empty, reason = "as the metadata of the standard library")]
    pub fn len(&self) -> u64 {
        self.0.inode(|fs, ino| fs.metadata(ino).length)
    }

    /// Fills `into` with the bytes at offset `at`.
    ///
    /// # Errors
    /// Returns `UnexpectedEof` if the file ends first.
    pub fn read_exact_at(&self, into: &mut [u8], at: u64) -> io::Result<()> {
        self.0
            .call(|machine, file| machine.read_at(file, at, into.len()))?
            .as_slice()
            .read_exact(into)
    }

    /// Writes bytes at an offset.
    ///
    /// # Panics
    /// Panics if the file would be longer than 16 TiB.
    #[track_caller]
    pub fn write_all_at(&self, bytes: &[u8], at: u64) {
        let write = || self.0.call(|machine, file| machine.write_at(file, at, bytes));
        on_behalf_of(Location::caller(), write).expect(TOO_LONG);
    }

    /// Truncates the file, or extends it with zeros.
    ///
    /// # Panics
    /// Panics if the file would be longer than 16 TiB.
    pub fn set_len(&self, length: u64) {
        self.0.call(|machine, file| machine.truncate(file, length)).expect(TOO_LONG);
    }

    /// Makes the contents durable. A disk error terminates the node's process.
    #[track_caller]
    pub fn sync(&self) {
        on_behalf_of(Location::caller(), || self.flush(FileSystem::sync));
    }
}

const TOO_LONG: &str = "the file is within the maximum length";
