//! Kind, length and time of a file without its contents.

use std::io;
use std::path::Path;
use std::time::{Duration, SystemTime};

use sim_os::{FileSystem, Ino, Kind};

use super::disk::at;

/// Kind, length and time of a file or directory.
#[derive(Clone, Debug)]
pub struct Metadata {
    length: Option<u64>,
    written: SystemTime,
}

impl Metadata {
    pub(super) fn of(fs: &FileSystem, ino: Ino) -> Self {
        let sim_os::Metadata { kind, length, modified, .. } = fs.metadata(ino);
        let written = SystemTime::UNIX_EPOCH + Duration::from_nanos(modified);
        Self { length: (kind != Kind::Directory).then_some(length), written }
    }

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
    pub(super) is_directory: bool,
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

/// Kind and length of a file or directory.
///
/// # Errors
/// `NotFound`.
pub async fn metadata(path: impl AsRef<Path>) -> io::Result<Metadata> {
    at(path.as_ref(), |machine, path| {
        let ino = machine.fs().resolve(Ino::ROOT, path, true)?;
        Ok(Metadata::of(machine.fs(), ino))
    })
}

/// As [`metadata`]: there are no symbolic links.
///
/// # Errors
/// `NotFound`.
pub async fn symlink_metadata(path: impl AsRef<Path>) -> io::Result<Metadata> {
    metadata(path).await
}

/// Whether there is such a file or directory.
///
/// # Errors
/// `InvalidInput` if the path is not UTF-8.
pub async fn try_exists(path: impl AsRef<Path>) -> io::Result<bool> {
    match metadata(path).await {
        Ok(_) => Ok(true),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(false),
        Err(error) => Err(error),
    }
}

/// Has no effect: there are no permissions.
///
/// # Errors
/// `NotFound`.
pub async fn set_permissions(
    path: impl AsRef<Path>,
    permissions: std::fs::Permissions,
) -> io::Result<()> {
    let _ = permissions;
    metadata(path).await.map(drop)
}
