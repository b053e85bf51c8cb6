//! Files for code that blocks.

use std::io::{self, Read as _};
use std::path::Path;

use sim_os::{FileSystem, Flags, Ino, OpenOptions};

use super::disk::Open;

/// A file for code that blocks, such as the storage of an embedded database.
///
/// A call returns at once, and no time passes for the program. But after [`sync`](Self::sync) its node stands still until
/// the disk has finished, so its replies and messages leave later. A crash may fall between any two calls.
#[derive(Debug)]
pub struct BlockingFile(Open);

impl BlockingFile {
    /// Opens a file, and creates it if it does not exist. Then its name is durable too.
    ///
    /// # Errors
    /// `NotFound` if its directory does not exist, `IsADirectory`, or `InvalidInput` if the path is not UTF-8.
    pub fn open(path: impl AsRef<Path>) -> io::Result<Self> {
        let flags = Flags { read: true, write: true, ..Flags::default() };
        let open = |create| {
            Open::new(path.as_ref(), OpenOptions { flags, create, ..OpenOptions::default() })
        };
        match open(None) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                let file = Self(open(Some(0o644))?);
                file.flush(|fs, _| fs.sync(Ino::ROOT));
                Ok(file)
            }
            found => found.map(Self),
        }
    }

    /// Requests a sync, and stops the node until the disk has finished it.
    fn flush(&self, sync: fn(&mut FileSystem, Ino) -> sim_os::Result<()>) {
        self.0.inode(sync).expect("only a limit can make that fail");
        self.0.owner.with(|kernel, _| kernel.machine.flush());
    }

    /// Its length in bytes.
    #[must_use]
    #[expect(clippy::len_without_is_empty, reason = "as the metadata of the standard library")]
    pub fn len(&self) -> u64 {
        self.0.inode(|fs, ino| fs.metadata(ino).length)
    }

    /// Reads the bytes at an offset.
    ///
    /// # Errors
    /// `UnexpectedEof` if there are fewer.
    pub fn read_exact_at(&self, into: &mut [u8], at: u64) -> io::Result<()> {
        self.0
            .call(|machine, file| machine.read_at(file, at, into.len()))?
            .as_slice()
            .read_exact(into)
    }

    /// Writes bytes at an offset.
    ///
    /// # Panics
    /// If the file would be longer than 16 TiB.
    pub fn write_all_at(&self, bytes: &[u8], at: u64) {
        self.0.call(|machine, file| machine.write_at(file, at, bytes)).expect(TOO_LONG);
    }

    /// Cuts the file, or extends it with zeros.
    ///
    /// # Panics
    /// If the file would be longer than 16 TiB.
    pub fn set_len(&self, length: u64) {
        self.0.call(|machine, file| machine.truncate(file, length)).expect(TOO_LONG);
    }

    /// Makes the contents durable. If the disk refuses, the process ends.
    pub fn sync(&self) {
        self.flush(FileSystem::sync);
    }
}

const TOO_LONG: &str = "the file is within the maximum length";
