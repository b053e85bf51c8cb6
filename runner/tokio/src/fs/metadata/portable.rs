//! Replacements for `std::fs::Metadata` and `FileType`, for platforms on which the simulator cannot construct the real
//! types.

use std::io;
use std::time::{Duration, SystemTime};

/// The type, length and modification time of a file or directory.
#[derive(Clone, Debug)]
pub struct Metadata {
    length: Option<u64>,
    written: SystemTime,
}

pub(super) fn create(_inode: u64, length: Option<u64>, modified: Duration) -> io::Result<Metadata> {
    Ok(Metadata { length, written: SystemTime::UNIX_EPOCH + modified })
}

impl Metadata {
    /// Returns the length in bytes.
    #[must_use]
    #[expect(clippy::len_without_is_empty, reason = "as in the standard library")]
    pub fn len(&self) -> u64 {
        self.length.unwrap_or(0)
    }

    /// Returns whether this is a regular file.
    #[must_use]
    pub const fn is_file(&self) -> bool {
        self.length.is_some()
    }

    /// Returns whether this is a directory.
    #[must_use]
    pub const fn is_dir(&self) -> bool {
        self.length.is_none()
    }

    /// Always returns `false`, because there are no symbolic links.
    #[must_use]
    pub const fn is_symlink(&self) -> bool {
        false
    }

    /// Returns the file type.
    #[must_use]
    pub const fn file_type(&self) -> FileType {
        FileType { is_directory: self.is_dir() }
    }

    /// Returns the modification time according to the node's wall clock. For a file that was recovered after a crash,
    /// this is the time at which the node restarted.
    ///
    /// # Errors
    /// Never fails.
    pub const fn modified(&self) -> io::Result<SystemTime> {
        Ok(self.written)
    }

    /// Returns the [modification time](Self::modified), because access times are not simulated.
    ///
    /// # Errors
    /// Never fails.
    pub const fn accessed(&self) -> io::Result<SystemTime> {
        self.modified()
    }

    /// Returns the [modification time](Self::modified), because creation times are not simulated.
    ///
    /// # Errors
    /// Never fails.
    pub const fn created(&self) -> io::Result<SystemTime> {
        self.modified()
    }

    /// Returns fixed permissions that let the owner read and write.
    #[cfg(unix)]
    #[must_use]
    pub fn permissions(&self) -> std::fs::Permissions {
        std::os::unix::fs::PermissionsExt::from_mode(if self.is_dir() { 0o755 } else { 0o644 })
    }
}

/// The type of a directory entry.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct FileType {
    is_directory: bool,
}

impl FileType {
    /// Returns whether this is a regular file.
    #[must_use]
    pub const fn is_file(&self) -> bool {
        !self.is_directory
    }

    /// Returns whether this is a directory.
    #[must_use]
    pub const fn is_dir(&self) -> bool {
        self.is_directory
    }

    /// Always returns `false`, because there are no symbolic links.
    #[must_use]
    pub const fn is_symlink(&self) -> bool {
        false
    }
}
