//! Copies the contents of a simulated disk to the host.

use std::fs::{self, File};
use std::io::{self, Seek as _, SeekFrom, Write as _};
use std::path::{Component, Path};

use sim_core::internal::files::SparseFileContents;
use sim_probe::{DiskEntry, EntryKind};

const PAGE: usize = 4_096;

/// Creates the entries below `root`, and returns the number of regular files.
pub(super) fn write(entries: Vec<DiskEntry>, root: &Path) -> io::Result<u64> {
    fs::create_dir_all(root)?;
    let (mut files, mut links) = (0, Vec::new());
    for DiskEntry { path, permissions, kind } in entries {
        if !Path::new(&path).components().all(|it| matches!(it, Component::Normal(_))) {
            return Err(io::Error::other(format!("{path:?} is not a valid path on this system")));
        }
        let path = root.join(path);
        fs::create_dir_all(path.parent().unwrap_or(root))?;
        match kind {
            EntryKind::File(contents) => {
                write_sparse(&contents, &path)?;
                host::set_permissions(&path, permissions | 0o600)?;
                files += 1;
            }
            EntryKind::Directory => {
                fs::create_dir_all(&path)?;
                host::set_permissions(&path, permissions | 0o700)?;
            }
            EntryKind::Symlink(target) => links.push((target, path)),
        }
    }
    // Links come last, so that no file is written through one.
    links.iter().try_for_each(|(target, path)| host::link(root, target, path))?;
    Ok(files)
}

fn write_sparse(contents: &SparseFileContents, path: &Path) -> io::Result<()> {
    let mut file = File::create_new(path)?;
    file.set_len(contents.len() as u64)?;
    for offset in contents.allocated_pages(0..contents.len()) {
        file.seek(SeekFrom::Start(offset as u64))?;
        file.write_all(&contents.read(offset, PAGE))?;
    }
    Ok(())
}

#[cfg(unix)]
mod host {
    use std::os::unix::fs::{PermissionsExt as _, symlink};

    use super::{Path, fs, io};

    pub(super) fn set_permissions(path: &Path, mode: u32) -> io::Result<()> {
        fs::set_permissions(path, fs::Permissions::from_mode(mode & 0o755))
    }

    /// Creates a symbolic link. An absolute target is made relative, so that it leads into the copy.
    pub(super) fn link(root: &Path, target: &str, path: &Path) -> io::Result<()> {
        let Some(inside) = target.strip_prefix('/') else { return symlink(target, path) };
        let depth = path.components().count() - root.components().count() - 1;
        symlink(format!("./{}{inside}", "../".repeat(depth)), path)
    }
}

#[cfg(not(unix))]
mod host {
    use super::{Path, fs, io};

    pub(super) fn set_permissions(_: &Path, _: u32) -> io::Result<()> {
        Ok(())
    }

    /// Stores the target in a regular file, as Git does where links need privileges.
    pub(super) fn link(_: &Path, target: &str, path: &Path) -> io::Result<()> {
        fs::write(path, target)
    }
}
