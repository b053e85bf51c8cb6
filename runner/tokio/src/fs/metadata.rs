//! File metadata: type, length and modification time.

#[cfg(not(all(target_os = "linux", target_env = "gnu")))]
#[path = "metadata/portable.rs"]
mod platform;
#[cfg(all(target_os = "linux", target_env = "gnu"))]
mod platform {
    pub use std::fs::{FileType, Metadata};

    pub(super) use sim_tokio_system::metadata as create;
}

use std::io;
use std::path::Path;
use std::time::Duration;

use sim_os::{FileKind, InodeId};

pub use self::platform::{FileType, Metadata};
use super::disk::at;

pub(super) fn convert(metadata: sim_os::Metadata) -> io::Result<Metadata> {
    let sim_os::Metadata { kind, number, length, modified, .. } = metadata;
    platform::create(
        number,
        (kind != FileKind::Directory).then_some(length),
        Duration::from_nanos(modified),
    )
}

pub(super) fn file_type(kind: FileKind) -> io::Result<FileType> {
    Ok(platform::create(0, (kind != FileKind::Directory).then_some(0), Duration::ZERO)?.file_type())
}

/// Returns the metadata of a file or directory.
///
/// # Errors
/// Returns `NotFound` if the path does not exist.
pub async fn metadata(path: impl AsRef<Path>) -> io::Result<Metadata> {
    at(path.as_ref(), |machine, path| {
        let ino = machine.fs().resolve(InodeId::ROOT, path, true)?;
        Ok(machine.fs().metadata(ino))
    })
    .and_then(convert)
}

/// Same as [`metadata`], because there are no symbolic links.
///
/// # Errors
/// Returns `NotFound` if the path does not exist.
pub async fn symlink_metadata(path: impl AsRef<Path>) -> io::Result<Metadata> {
    metadata(path).await
}

/// Returns whether a file or directory exists at this path.
///
/// # Errors
/// Returns `InvalidInput` if the path is not UTF-8.
pub async fn try_exists(path: impl AsRef<Path>) -> io::Result<bool> {
    match metadata(path).await {
        Ok(_) => Ok(true),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(false),
        Err(error) => Err(error),
    }
}

/// Checks that the path exists, but does not change its permissions, because file permissions are not simulated.
///
/// # Errors
/// Returns `NotFound` if the path does not exist.
pub async fn set_permissions(
    path: impl AsRef<Path>,
    permissions: std::fs::Permissions,
) -> io::Result<()> {
    let _ = permissions;
    metadata(path).await.map(drop)
}
