//! Files on the simulated disk of the node.
//!
//! A crash preserves synced data and may lose any unsynced data; see [`sim_core::files`]. `File::sync_all` makes a
//! file's contents durable. Calling it on a directory makes all file names durable. [`set_sync_covers_names`] selects
//! the more forgiving behaviour of ext4 instead.
//!
//! A new disk contains only the directories `/` and `/tmp`. Relative paths are resolved from `/`. There are no symbolic
//! links, owners or permissions.

mod blocking;
mod directory;
mod disk;
mod file;
mod metadata;
mod options;

use std::io;
use std::path::{Component, Path, PathBuf};

use sim_os::{FileSystem, InodeId};

pub use self::blocking::BlockingFile;
pub use self::directory::{
    DirBuilder, DirEntry, ReadDir, create_dir, create_dir_all, read_dir, remove_dir, remove_dir_all,
};
pub(crate) use self::disk::mount;
use self::disk::{at, on_disk, text};
pub use self::file::{File, FileTimes};
pub use self::metadata::{
    FileType, Metadata, metadata, set_permissions, symlink_metadata, try_exists,
};
pub use self::options::OpenOptions;
use crate::caller::located;
use crate::kernel::with;

/// Sets whether syncing a file also makes its directory entry durable, as on ext4. The setting lasts until this node
/// restarts.
///
/// It is off by default, because POSIX requires a separate sync of the directory. The real tokio has no such function.
pub fn set_sync_covers_names(covers: bool) {
    with(|kernel| kernel.files(|machine| machine.fs().set_sync_covers_names(covers)));
}

/// Reads the entire contents of a file.
///
/// # Errors
/// Returns `NotFound` if the path does not exist, or `IsADirectory` if it is a directory.
#[expect(clippy::unused_async, reason = "as in tokio")]
pub async fn read(path: impl AsRef<Path>) -> io::Result<Vec<u8>> {
    at(path.as_ref(), |machine, path| {
        let ino = machine.fs().resolve(InodeId::ROOT, path, true)?;
        machine.fs().read(ino, 0, usize::MAX)
    })
}

/// Reads the entire contents of a file as a string.
///
/// # Errors
/// Returns `NotFound` if the path does not exist, or `InvalidData` if the contents are not UTF-8.
pub async fn read_to_string(path: impl AsRef<Path>) -> io::Result<String> {
    String::from_utf8(read(path).await?)
        .map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error))
}

/// Replaces the contents of a file, without syncing it.
///
/// # Errors
/// Returns `NotFound` if the parent directory does not exist.
#[track_caller]
pub fn write(
    path: impl AsRef<Path>,
    contents: impl AsRef<[u8]>,
) -> impl Future<Output = io::Result<()>> {
    located(async move {
        use tokio::io::AsyncWriteExt;
        File::create(path).await?.write_all(contents.as_ref()).await
    })
}

/// Copies a file, and returns the number of bytes copied.
///
/// # Errors
/// Returns `NotFound` if the path does not exist.
#[track_caller]
pub fn copy(from: impl AsRef<Path>, to: impl AsRef<Path>) -> impl Future<Output = io::Result<u64>> {
    located(async move {
        let contents = read(from).await?;
        write(to, &contents).await?;
        Ok(contents.len() as u64)
    })
}

/// Renames a file or directory, replacing the destination if it exists.
///
/// # Errors
/// Returns `NotFound`, `IsADirectory`, `NotADirectory` or `DirectoryNotEmpty`, as on Linux.
#[track_caller]
pub fn rename(
    from: impl AsRef<Path>,
    to: impl AsRef<Path>,
) -> impl Future<Output = io::Result<()>> {
    located(async move {
        let (from, to) = (text(from.as_ref())?, text(to.as_ref())?);
        let rename =
            |fs: &mut FileSystem| fs.rename((InodeId::ROOT, from), (InodeId::ROOT, to), true);
        on_disk(format_args!("renaming {from:?} to {to:?}"), |machine| rename(machine.fs()))
    })
}

/// Removes a file. Handles that are already open remain usable.
///
/// # Errors
/// Returns `NotFound` if the path does not exist, or `IsADirectory` if it is a directory.
#[track_caller]
pub fn remove_file(path: impl AsRef<Path>) -> impl Future<Output = io::Result<()>> {
    located(async move {
        at(path.as_ref(), |machine, path| machine.fs().remove_file(InodeId::ROOT, path))
    })
}

/// Returns the absolute form of a path, with `.` and `..` resolved.
///
/// # Errors
/// Returns `NotFound` if the path does not exist.
pub async fn canonicalize(path: impl AsRef<Path>) -> io::Result<PathBuf> {
    metadata(path.as_ref()).await?;
    // The simulated disk has no symbolic links, so `.` and `..` can be resolved without accessing the file system.
    let mut whole = PathBuf::from("/");
    for component in path.as_ref().components() {
        match component {
            Component::Normal(name) => whole.push(name),
            Component::ParentDir => drop(whole.pop()),
            Component::RootDir | Component::CurDir | Component::Prefix(_) => {}
        }
    }
    Ok(whole)
}

/// Creates a hard link.
///
/// # Errors
/// Returns `NotFound` if `original` does not exist, `PermissionDenied` if it is a directory, or `AlreadyExists` if
/// `link` exists.
pub async fn hard_link(original: impl AsRef<Path>, link: impl AsRef<Path>) -> io::Result<()> {
    let ino =
        at(original.as_ref(), |machine, path| machine.fs().resolve(InodeId::ROOT, path, false))?;
    at(link.as_ref(), |machine, path| machine.fs().link(ino, InodeId::ROOT, path))
}

/// Unsupported: the simulated disk has no symbolic links.
///
/// # Errors
/// Always fails.
pub async fn symlink(original: impl AsRef<Path>, link: impl AsRef<Path>) -> io::Result<()> {
    let (original, link) = (original.as_ref(), link.as_ref());
    let text =
        format!("cannot link {link:?} to {original:?}: the simulated disk has no symbolic links");
    Err(io::Error::new(io::ErrorKind::Unsupported, text))
}

/// Reads the target of a symbolic link.
///
/// # Errors
/// Always returns `NotFound` or `InvalidInput`, because a simulated disk has no symbolic links.
pub async fn read_link(path: impl AsRef<Path>) -> io::Result<PathBuf> {
    at(path.as_ref(), |machine, path| {
        let ino = machine.fs().resolve(InodeId::ROOT, path, false)?;
        machine.fs().link_target(ino).map(PathBuf::from)
    })
}
