//! Files on the simulated disk of the node.
//!
//! A crash keeps what was synced, and of the rest any part: see [`sim_core::files`]. `File::sync_all` makes the contents
//! of a file durable, and the same call on a directory the names of all files.
//!
//! At its first start a node has an empty disk, with the directories `/` and `/tmp`. Relative paths begin at `/`. There
//! are no links, owners or permissions.

mod blocking;
mod directory;
mod disk;
mod file;
mod metadata;
mod options;

use std::io;
use std::path::{Component, Path, PathBuf};

use sim_core::files::Call;

pub use self::blocking::BlockingFile;
pub use self::directory::{
    DirBuilder, DirEntry, ReadDir, create_dir, create_dir_all, read_dir, remove_dir, remove_dir_all,
};
pub(crate) use self::disk::Disk;
pub use self::file::File;
pub use self::metadata::{
    FileType, Metadata, metadata, set_permissions, symlink_metadata, try_exists,
};
pub use self::options::OpenOptions;
use crate::kernel::{Kernel, with};

impl Kernel {
    /// Changes the files now, and the disk in its own time.
    fn call(&self, call: Call) {
        self.disk.borrow_mut().apply(&call, self.answers.date());
        self.machine.write(call);
    }
}

/// The path of a file as the disk names it.
fn name(path: &Path) -> io::Result<String> {
    let mut parts = Vec::new();
    for part in path.components() {
        match part {
            Component::Normal(part) => {
                parts.push(part.to_str().ok_or(io::ErrorKind::InvalidInput)?)
            }
            Component::ParentDir => drop(parts.pop()),
            Component::RootDir | Component::CurDir | Component::Prefix(_) => {}
        }
    }
    Ok(parts.join("/"))
}

fn failed(kind: io::ErrorKind, name: &str, what: &str) -> io::Error {
    io::Error::new(kind, format!("/{name} on the disk of this node {what}"))
}

fn not_found(name: &str) -> io::Error {
    failed(io::ErrorKind::NotFound, name, "does not exist")
}

/// The contents of a file.
///
/// # Errors
/// `NotFound`, or `IsADirectory`.
#[expect(clippy::unused_async, reason = "as in tokio")]
pub async fn read(path: impl AsRef<Path>) -> io::Result<Vec<u8>> {
    let file = name(path.as_ref())?;
    with(|kernel| {
        let disk = kernel.disk.borrow();
        disk.check_file(&file)?;
        Ok(disk.read(&file).unwrap_or_default().to_vec())
    })
}

/// The contents of a file, as text.
///
/// # Errors
/// `NotFound`, or `InvalidData` if they are not UTF-8.
pub async fn read_to_string(path: impl AsRef<Path>) -> io::Result<String> {
    String::from_utf8(read(path).await?)
        .map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error))
}

/// Replaces the contents of a file. They are not durable after this.
///
/// # Errors
/// `NotFound` if its directory does not exist.
pub async fn write(path: impl AsRef<Path>, contents: impl AsRef<[u8]>) -> io::Result<()> {
    use tokio::io::AsyncWriteExt;
    File::create(path).await?.write_all(contents.as_ref()).await
}

/// Copies the contents of a file, and returns their length.
///
/// # Errors
/// `NotFound`.
pub async fn copy(from: impl AsRef<Path>, to: impl AsRef<Path>) -> io::Result<u64> {
    let contents = read(from).await?;
    write(to, &contents).await?;
    Ok(contents.len() as u64)
}

/// Renames a file or an empty directory, and replaces one of the new name.
///
/// # Errors
/// `NotFound`, or `Unsupported` for a directory that has files: a crash could leave some of them behind, which no real
/// file system does.
#[expect(clippy::unused_async, reason = "as in tokio")]
pub async fn rename(from: impl AsRef<Path>, to: impl AsRef<Path>) -> io::Result<()> {
    let (from, to) = (name(from.as_ref())?, name(to.as_ref())?);
    with(|kernel| {
        let disk = kernel.disk.borrow();
        disk.check_parent(&to)?;
        let is_directory = disk.is_directory(&from);
        if is_directory {
            if !disk.is_empty(&from) {
                let what = "is not empty, and the simulation can only rename empty directories";
                return Err(failed(io::ErrorKind::Unsupported, &from, what));
            }
            if disk.is_directory(&to) && !disk.is_empty(&to) {
                return Err(failed(io::ErrorKind::DirectoryNotEmpty, &to, "has files"));
            }
        } else {
            disk.check_file(&from)?;
            if disk.is_directory(&to) {
                return Err(failed(io::ErrorKind::IsADirectory, &to, "is a directory"));
            }
        }
        drop(disk);
        if from != to {
            let end = if is_directory { "/" } else { "" };
            kernel.call(Call::Rename { from: from + end, to: to + end });
        }
        Ok(())
    })
}

/// Removes a file. An open file can still be used.
///
/// # Errors
/// `NotFound`, or `IsADirectory`.
#[expect(clippy::unused_async, reason = "as in tokio")]
pub async fn remove_file(path: impl AsRef<Path>) -> io::Result<()> {
    let file = name(path.as_ref())?;
    with(|kernel| {
        kernel.disk.borrow().check_file(&file)?;
        kernel.call(Call::Remove { file });
        Ok(())
    })
}

/// The path from the root, without `.` and `..`.
///
/// # Errors
/// `NotFound`.
pub async fn canonicalize(path: impl AsRef<Path>) -> io::Result<PathBuf> {
    metadata(path.as_ref()).await?;
    Ok(Path::new("/").join(name(path.as_ref())?))
}

macro_rules! links {
    ($($name:ident($($argument:ident),+) -> $returns:ty;)+) => {
        $(
            /// Refuses: a simulated disk has no links.
            ///
            /// # Errors
            /// Always.
            pub async fn $name($($argument: impl AsRef<Path>),+) -> io::Result<$returns> {
                $(let _ = $argument.as_ref();)+
                let text = "the simulated disk does not support links";
                Err(io::Error::new(io::ErrorKind::Unsupported, text))
            }
        )+
    };
}
links!(
    hard_link(original, link) -> ();
    symlink(original, link) -> ();
    read_link(path) -> PathBuf;
);
