//! Creates, lists and removes directories on the simulated disk.

use std::collections::VecDeque;
use std::io;
use std::path::{Path, PathBuf};
use std::task::{Context, Poll};

use sim_os::{Errno, Error, FileKind, FileSystem, InodeId};

use super::disk::at;
use super::{FileType, Metadata, metadata};

/// Creates a directory. The new entry becomes durable at the next directory sync.
///
/// # Errors
/// Returns `AlreadyExists` if the path exists, or `NotFound` if its parent directory does not.
pub async fn create_dir(path: impl AsRef<Path>) -> io::Result<()> {
    at(path.as_ref(), |machine, path| machine.fs().create_directory(InodeId::ROOT, path, 0o755))
}

/// Creates a directory and all of its missing parents.
///
/// # Errors
/// Returns `AlreadyExists` if the path is a file, or `NotADirectory` if a parent is a file.
pub async fn create_dir_all(path: impl AsRef<Path>) -> io::Result<()> {
    at(path.as_ref(), |machine, path| {
        let fs = machine.fs();
        let above = path.match_indices('/').map(|(end, _)| &path[..end]);
        for directory in above.chain([path]).filter(|directory| !directory.is_empty()) {
            match fs.create_directory(InodeId::ROOT, directory, 0o755) {
                Err(Error::Errno(Errno::Exist)) => {}
                result => result?,
            }
        }
        let ino =
            if path.is_empty() { InodeId::ROOT } else { fs.resolve(InodeId::ROOT, path, true)? };
        if fs.metadata(ino).kind == FileKind::Directory { Ok(()) } else { Err(Errno::Exist.into()) }
    })
}

/// Removes an empty directory.
///
/// # Errors
/// Returns `NotFound` if the path does not exist, `NotADirectory` if it is a file, or `DirectoryNotEmpty` if it has
/// entries.
pub async fn remove_dir(path: impl AsRef<Path>) -> io::Result<()> {
    at(path.as_ref(), |machine, path| machine.fs().remove_directory(InodeId::ROOT, path))
}

/// Removes a directory with everything in it.
///
/// # Errors
/// Returns `NotFound` if the path does not exist, or `NotADirectory` if it is a file.
pub async fn remove_dir_all(path: impl AsRef<Path>) -> io::Result<()> {
    at(path.as_ref(), |machine, path| remove_tree(machine.fs(), InodeId::ROOT, path))
}

fn remove_tree(fs: &mut FileSystem, base: InodeId, path: &str) -> sim_os::Result<()> {
    let directory = fs.resolve(base, path, false)?;
    for entry in entries(fs, directory)? {
        match entry.kind {
            FileKind::Directory => remove_tree(fs, directory, &entry.name)?,
            _ => fs.remove_file(directory, &entry.name)?,
        }
    }
    fs.remove_directory(base, path)
}

/// Returns the entries of a directory, excluding `.` and `..`.
fn entries(fs: &mut FileSystem, directory: InodeId) -> sim_os::Result<Vec<sim_os::DirEntry>> {
    Ok(fs.list(directory)?.split_off(2))
}

/// A builder for creating directories.
#[derive(Default, Debug)]
pub struct DirBuilder {
    recursive: bool,
}

impl DirBuilder {
    /// Creates a non-recursive builder.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Sets whether to create missing parent directories, as [`create_dir_all`] does.
    pub const fn recursive(&mut self, recursive: bool) -> &mut Self {
        self.recursive = recursive;
        self
    }

    /// Has no effect, because file permissions are not simulated.
    #[cfg(unix)]
    pub const fn mode(&mut self, _: u32) -> &mut Self {
        self
    }

    /// Creates a directory.
    ///
    /// # Errors
    /// See [`create_dir`] or [`create_dir_all`].
    pub async fn create(&self, path: impl AsRef<Path>) -> io::Result<()> {
        if self.recursive { create_dir_all(path).await } else { create_dir(path).await }
    }
}

/// Lists the entries of a directory, sorted by name.
///
/// # Errors
/// Returns `NotFound` if the path does not exist, or `NotADirectory` if it is a file.
pub async fn read_dir(path: impl AsRef<Path>) -> io::Result<ReadDir> {
    let found = at(path.as_ref(), |machine, path| {
        let directory = machine.fs().resolve(InodeId::ROOT, path, true)?;
        entries(machine.fs(), directory)
    })?;
    let entry = |sim_os::DirEntry { name, kind, number, .. }| DirEntry {
        path: path.as_ref().join(&name),
        name,
        kind,
        number,
    };
    Ok(ReadDir(found.into_iter().map(entry).collect()))
}

/// The entries of a directory.
#[derive(Debug)]
pub struct ReadDir(VecDeque<DirEntry>);

impl ReadDir {
    /// Returns the next entry.
    ///
    /// # Errors
    /// Never fails.
    #[expect(clippy::unused_async, reason = "as in tokio")]
    pub async fn next_entry(&mut self) -> io::Result<Option<DirEntry>> {
        Ok(self.0.pop_front())
    }

    /// Polls for the next entry.
    pub fn poll_next_entry(&mut self, _: &mut Context<'_>) -> Poll<io::Result<Option<DirEntry>>> {
        Poll::Ready(Ok(self.0.pop_front()))
    }
}

/// A directory entry.
#[derive(Debug)]
pub struct DirEntry {
    name: String,
    path: PathBuf,
    kind: FileKind,
    number: u64,
}

impl DirEntry {
    /// Returns the entry's full path.
    #[must_use]
    pub fn path(&self) -> PathBuf {
        self.path.clone()
    }

    /// Returns the entry's file name.
    #[must_use]
    pub fn file_name(&self) -> std::ffi::OsString {
        self.name.clone().into()
    }

    /// Returns the entry's inode number.
    #[must_use]
    pub const fn ino(&self) -> u64 {
        self.number
    }

    /// Returns the entry's file type.
    ///
    /// # Errors
    /// Never fails.
    #[expect(clippy::unused_async, reason = "as in tokio")]
    pub async fn file_type(&self) -> io::Result<FileType> {
        metadata::file_type(self.kind)
    }

    /// Returns the entry's metadata.
    ///
    /// # Errors
    /// Returns `NotFound` if the entry has been removed.
    pub async fn metadata(&self) -> io::Result<Metadata> {
        metadata(&self.path).await
    }
}
