//! Substitutes for the standard library's types, on platforms where those cannot be created.

use std::io;
use std::time::{Duration, SystemTime};

/// Kind, length and time of a file or directory.
#[derive(Clone, Debug)]
pub struct Metadata {
    length: Option<u64>,
    written: SystemTime,
}

pub(super) fn create(_inode: u64, length: Option<u64>, modified: Duration) -> io::Result<Metadata> {
    Ok(Metadata { length, written: SystemTime::UNIX_EPOCH + modified })
}

impl Metadata {
    /// Its length in bytes.
    #[must_use]
    #[expect(clippy::len_without_is_empty, reason = "as in the standard library")]
    pub fn len(&self) -> u64 {
        self.length.unwrap_or(0)
    }

    /// Whether it is a file.
    #[must_use]
    pub const fn is_file(&self) -> bool {
        self.length.is_some()
    }

    /// Whether it is a directory.
    #[must_use]
    pub const fn is_dir(&self) -> bool {
        self.length.is_none()
    }

    /// Whether it is a link: never.
    #[must_use]
    pub const fn is_symlink(&self) -> bool {
        false
    }

    /// Its kind.
    #[must_use]
    pub const fn file_type(&self) -> FileType {
        FileType { is_directory: self.is_dir() }
    }

    /// When it was written last, by the wall clock of the node. Of files from before a crash, the start of the process.
    ///
    /// # Errors
    /// None.
    pub const fn modified(&self) -> io::Result<SystemTime> {
        Ok(self.written)
    }

    /// As [`modified`](Self::modified).
    ///
    /// # Errors
    /// None.
    pub const fn accessed(&self) -> io::Result<SystemTime> {
        self.modified()
    }

    /// As [`modified`](Self::modified).
    ///
    /// # Errors
    /// None.
    pub const fn created(&self) -> io::Result<SystemTime> {
        self.modified()
    }

    /// Those of a file that its owner can read and write.
    #[cfg(unix)]
    #[must_use]
    pub fn permissions(&self) -> std::fs::Permissions {
        std::os::unix::fs::PermissionsExt::from_mode(if self.is_dir() { 0o755 } else { 0o644 })
    }
}

/// The kind of a file or directory.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct FileType {
    is_directory: bool,
}

impl FileType {
    /// Whether it is a file.
    #[must_use]
    pub const fn is_file(&self) -> bool {
        !self.is_directory
    }

    /// Whether it is a directory.
    #[must_use]
    pub const fn is_dir(&self) -> bool {
        self.is_directory
    }

    /// Whether it is a link: never.
    #[must_use]
    pub const fn is_symlink(&self) -> bool {
        false
    }
}
