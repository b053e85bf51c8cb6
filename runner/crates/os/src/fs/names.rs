//! Creates, links, renames and removes files and directories. Errors are checked in the same order as on Linux.

use std::collections::BTreeMap;

use sim_core::files::SparseFileContents;

use super::paths::ResolvedPath;
use super::{Directory, FileKind, FileSystem, InodeData, InodeId, OpenOptions};
use crate::{Errno, ResourceLimit, Result};

impl FileSystem {
    pub(crate) fn open(
        &mut self,
        base: InodeId,
        path: &str,
        options: OpenOptions,
    ) -> Result<InodeId> {
        let is_exclusive = options.create.is_some() && options.exclusive;
        let resolved = self.locate(base, path, !options.no_follow && !is_exclusive)?;
        match (resolved.ino, options.create) {
            (_, Some(_)) if resolved.wants_directory => return Err(Errno::IsDir.into()),
            (None, Some(permissions)) => {
                return self.create(
                    &resolved,
                    InodeData::File(SparseFileContents::default()),
                    permissions,
                );
            }
            (Some(_), _) if is_exclusive => return Err(Errno::Exist.into()),
            _ => {}
        }
        let ino = self.existing(&resolved)?;
        let changes = options.flags.write || options.truncate;
        let metadata = self.metadata(ino);
        match metadata.kind {
            FileKind::Directory if changes || options.create.is_some() => Err(Errno::IsDir.into()),
            FileKind::Directory => Ok(ino),
            _ if options.directory => Err(Errno::NotDir.into()),
            FileKind::Symlink => Err(Errno::Loop.into()),
            _ if changes && !self.is_writable(ino) => Err(Errno::RoFs.into()),
            _ if options.truncate && metadata.length > 0 => self.truncate(ino, 0).map(|()| ino),
            _ => Ok(ino),
        }
    }

    /// Creates a directory.
    pub fn create_directory(&mut self, base: InodeId, path: &str, permissions: u32) -> Result<()> {
        let resolved = self.locate(base, path, false)?;
        if resolved.ino.is_some() {
            return Err(Errno::Exist.into());
        }
        let body = self.subdirectory(resolved.parent, &resolved.name, true)?;
        self.create(&resolved, body, permissions).map(drop)
    }

    /// Creates a Unix socket file.
    pub fn create_socket(
        &mut self,
        base: InodeId,
        path: &str,
        permissions: u32,
    ) -> Result<InodeId> {
        let resolved = self.locate(base, path, false)?;
        if resolved.ino.is_some() {
            return Err(Errno::AddrInUse.into());
        }
        self.create(&resolved, InodeData::Socket, permissions)
    }

    /// Creates a hard link.
    pub fn link(&mut self, ino: InodeId, base: InodeId, path: &str) -> Result<()> {
        let resolved = self.locate(base, path, false)?;
        if resolved.ino.is_some() {
            return Err(Errno::Exist.into());
        }
        self.check_parent(&resolved)?;
        match &self.inodes[&ino] {
            inode if resolved.wants_directory || inode.links.is_empty() => Err(Errno::NoEnt.into()),
            inode if inode.is_fixed => Err(Errno::XDev.into()),
            _ if self.directory(ino).is_ok() => Err(Errno::Perm.into()),
            _ => {
                self.attach(resolved.parent, &resolved.name, ino);
                self.set_modified(resolved.parent, None)?;
                self.store_names(ino)
            }
        }
    }

    /// Unlinks a file. Its contents remain accessible for as long as it is open.
    pub fn remove_file(&mut self, base: InodeId, path: &str) -> Result<()> {
        let resolved = self.locate(base, path, false)?;
        let ino = self.existing(&resolved)?;
        if self.directory(ino).is_ok() {
            return Err(Errno::IsDir.into());
        }
        self.remove(&resolved, ino)
    }

    /// Removes an empty directory.
    pub fn remove_directory(&mut self, base: InodeId, path: &str) -> Result<()> {
        let resolved = self.locate(base, path, false)?;
        let ino = self.existing(&resolved)?;
        match resolved.name.as_str() {
            "." => Err(Errno::Inval.into()),
            _ if resolved.is_dot() || !self.directory(ino)?.entries.is_empty() => {
                Err(Errno::NotEmpty.into())
            }
            _ => self.remove(&resolved, ino),
        }
    }

    /// Renames a file or directory. If the destination exists, the call fails unless `replaces` is set.
    pub fn rename(
        &mut self,
        from: (InodeId, &str),
        to: (InodeId, &str),
        replaces: bool,
    ) -> Result<()> {
        let (from, to) = (self.locate(from.0, from.1, false)?, self.locate(to.0, to.1, false)?);
        if from.is_dot() || to.is_dot() {
            return Err(Errno::Busy.into());
        }
        let ino = self.existing(&from)?;
        let is_directory = self.directory(ino).is_ok();
        match to.ino {
            Some(_) if !replaces => return Err(Errno::Exist.into()),
            _ if to.wants_directory && !is_directory => return Err(Errno::NotDir.into()),
            _ if self.is_within(to.parent, ino) => return Err(Errno::Inval.into()),
            Some(old) if old == ino => return Ok(()),
            Some(old) if self.is_within(from.parent, old) => return Err(Errno::NotEmpty.into()),
            Some(old) => match (is_directory, self.directory(old)) {
                (true, Ok(old)) if !old.entries.is_empty() => return Err(Errno::NotEmpty.into()),
                (true, Err(error)) => return Err(error),
                (false, Ok(_)) => return Err(Errno::IsDir.into()),
                _ => {}
            },
            None => {}
        }
        self.check_parent(&to)?;
        if [Some(ino), to.ino].into_iter().flatten().any(|ino| self.inodes[&ino].is_fixed) {
            return Err(Errno::RoFs.into());
        }
        self.detach(from.parent, &from.name);
        self.detach(to.parent, &to.name);
        self.attach(to.parent, &to.name, ino);
        to.ino.into_iter().for_each(|old| self.release_key(old));
        self.renew_key(ino, to.parent, &to.name)?;
        self.store_if_emptied(from.parent)?;
        self.set_modified(from.parent, None)?;
        self.set_modified(to.parent, None)?;
        self.store_names(ino)?;
        let Some(old) = to.ino else { return Ok(()) };
        // The rename may already have overwritten the destination file on disk. If so, clear that file's on-disk name
        // so that the cleanup below does not try to remove it again.
        if self.inodes[&old].stored_as == self.inodes[&ino].stored_as {
            self.inode_mut(old).stored_as = None;
        }
        self.store_names(old)?;
        self.free_if_unused(old);
        Ok(())
    }

    fn create(
        &mut self,
        resolved: &ResolvedPath,
        body: InodeData,
        permissions: u32,
    ) -> Result<InodeId> {
        self.check_parent(resolved)?;
        self.journal.usage.check(ResourceLimit::Files, self.disk_usage.entries + 1)?;
        let ino = self.add_inode(body, permissions, false);
        self.attach(resolved.parent, &resolved.name, ino);
        self.set_modified(resolved.parent, None)?;
        self.store_names(ino)?;
        Ok(ino)
    }

    fn remove(&mut self, resolved: &ResolvedPath, ino: InodeId) -> Result<()> {
        if self.inodes[&ino].is_fixed {
            return Err(Errno::RoFs.into());
        }
        self.detach(resolved.parent, &resolved.name);
        self.release_key(ino);
        self.store_if_emptied(resolved.parent)?;
        self.set_modified(resolved.parent, None)?;
        self.store_names(ino)?;
        self.free_if_unused(ino);
        Ok(())
    }

    /// Checks that the parent directory still exists and is writable.
    fn check_parent(&self, resolved: &ResolvedPath) -> Result<()> {
        match self.metadata(resolved.parent).links {
            0 => Err(Errno::NoEnt.into()),
            _ if !self.is_writable(resolved.parent) => Err(Errno::RoFs.into()),
            _ => Ok(()),
        }
    }

    /// Returns whether `directory` is `ancestor` itself or one of its descendants.
    fn is_within(&self, mut directory: InodeId, ancestor: InodeId) -> bool {
        while directory != ancestor && self.parent(directory) != directory {
            directory = self.parent(directory);
        }
        directory == ancestor
    }

    /// Returns the inode data for a new, empty directory.
    pub(super) fn subdirectory(
        &self,
        parent: InodeId,
        name: &str,
        is_writable: bool,
    ) -> Result<InodeData> {
        let key = self.unused_key(&self.directory(parent)?.key, name);
        Ok(InodeData::Directory(Directory {
            entries: BTreeMap::new(),
            key,
            is_in_image: false,
            is_writable,
        }))
    }

    pub(super) fn attach(&mut self, parent: InodeId, name: &str, ino: InodeId) {
        if let InodeData::Directory(directory) = &mut self.inode_mut(parent).body {
            directory.entries.insert(name.into(), ino);
            self.inode_mut(ino).links.push((parent, name.into()));
        }
    }

    pub(super) fn detach(&mut self, parent: InodeId, name: &str) {
        if let InodeData::Directory(directory) = &mut self.inode_mut(parent).body
            && let Some(ino) = directory.entries.remove(name)
        {
            self.inode_mut(ino).links.retain(|link| (link.0, link.1.as_str()) != (parent, name));
        }
    }
}
