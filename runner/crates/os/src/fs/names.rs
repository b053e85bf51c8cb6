//! Creates, links, renames and removes files and directories. Errors are checked in the same order as on Linux.

use std::sync::Arc;

use super::paths::{LONGEST_PATH, ResolvedPath};
use super::volumes::VolumeChange;
use super::{Access, Directory, FileKind, FileSystem, InodeData, InodeId, Location, OpenOptions};
use crate::disk::{FileEvent, Request};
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
                return self.create(&resolved, InodeData::File(Arc::default()), permissions);
            }
            (Some(_), _) if is_exclusive => return Err(Errno::Exist.into()),
            _ => {}
        }
        let ino = self.existing(&resolved)?;
        self.open_existing(ino, options)
    }

    /// Checks that an inode can be opened with these options, and truncates it if they say so.
    pub(crate) fn open_existing(&mut self, ino: InodeId, options: OpenOptions) -> Result<InodeId> {
        let changes = options.flags.write || options.truncate;
        let metadata = self.metadata(ino);
        if options.directory && metadata.kind != FileKind::Directory {
            return Err(Errno::NotDir.into());
        }
        if options.flags.read {
            self.check_access(ino, Access::READ)?;
        }
        if changes && metadata.kind != FileKind::Directory {
            self.check_access(ino, Access::WRITE)?;
            self.copy_up(ino)?;
        }
        match metadata.kind {
            FileKind::Directory if changes || options.create.is_some() => Err(Errno::IsDir.into()),
            FileKind::Directory => Ok(ino),
            FileKind::Symlink => Err(Errno::Loop.into()),
            _ if changes && !self.is_writable(ino) => Err(Errno::RoFs.into()),
            _ if options.truncate && metadata.length > 0 => self.truncate(ino, 0).map(|()| ino),
            FileKind::File if options.truncate => {
                let date = self.journal.date;
                self.inode_mut(ino).attributes.touch(date);
                self.store_event(ino, FileEvent::Emptied);
                self.publish(ino, || VolumeChange::Modified(date));
                Ok(ino)
            }
            _ => Ok(ino),
        }
    }

    /// Creates a directory.
    pub fn create_directory(&mut self, base: InodeId, path: &str, permissions: u32) -> Result<()> {
        let resolved = self.locate(base, path, false)?;
        if resolved.ino.is_some() {
            return Err(Errno::Exist.into());
        }
        self.create(&resolved, Directory::empty(true), permissions).map(drop)
    }

    /// Creates a symbolic link to `target`.
    pub fn create_symlink(&mut self, base: InodeId, path: &str, target: &str) -> Result<()> {
        let resolved = self.locate(base, path, false)?;
        match resolved.ino {
            _ if target.len() > LONGEST_PATH => Err(Errno::NameTooLong.into()),
            Some(_) => Err(Errno::Exist.into()),
            None if target.is_empty() || resolved.wants_directory => Err(Errno::NoEnt.into()),
            None => self.create(&resolved, InodeData::Symlink(target.into()), 0o777).map(drop),
        }
    }

    /// Creates a file without a name, like `O_TMPFILE`. The caller must open it.
    pub fn create_unnamed(
        &mut self,
        directory: InodeId,
        permissions: u32,
        is_linkable: bool,
    ) -> Result<InodeId> {
        self.directory(directory)?;
        let ino = self.create_inode(directory, InodeData::File(Arc::default()), permissions)?;
        self.inode_mut(ino).is_linkable = is_linkable;
        Ok(ino)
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

    /// Creates a named pipe, a socket file or an empty regular file, like `mknod`.
    pub fn create_node(
        &mut self,
        base: InodeId,
        path: &str,
        kind: FileKind,
        permissions: u32,
    ) -> Result<()> {
        let resolved = self.locate(base, path, false)?;
        let body = match kind {
            _ if resolved.ino.is_some() => return Err(Errno::Exist.into()),
            _ if resolved.wants_directory => return Err(Errno::NoEnt.into()),
            FileKind::Pipe => InodeData::Fifo,
            FileKind::Socket => InodeData::Socket,
            FileKind::File => InodeData::File(Arc::default()),
            _ => return Err(Errno::Perm.into()),
        };
        self.create(&resolved, body, permissions).map(drop)
    }

    /// Creates a hard link.
    pub fn link(&mut self, ino: InodeId, base: InodeId, path: &str) -> Result<()> {
        let resolved = self.locate(base, path, false)?;
        if resolved.ino.is_some() {
            return Err(Errno::Exist.into());
        }
        self.check_parent(resolved.parent)?;
        self.copy_up(ino)?;
        match &self.inodes[&ino] {
            inode if resolved.wants_directory || (inode.links.is_empty() && !inode.is_linkable) => {
                Err(Errno::NoEnt.into())
            }
            inode if inode.location != self.location_in(resolved.parent) => Err(Errno::XDev.into()),
            _ if self.directory(ino).is_ok() => Err(Errno::Perm.into()),
            _ => {
                self.attach(resolved.parent, &resolved.name, ino);
                self.inode_mut(ino).is_linkable = false;
                self.store_name(ino, None, Some(resolved.link()))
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
        self.load_lower_children(ino)?;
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
        if self.location_in(from.parent) != self.location_in(to.parent) {
            return Err(Errno::XDev.into());
        }
        if [&from, &to].iter().any(|it| it.is_dot() || self.is_mount_point(it.parent, &it.name)) {
            return Err(Errno::Busy.into());
        }
        let ino = self.existing(&from)?;
        let is_directory = self.directory(ino).is_ok();
        to.ino.into_iter().try_for_each(|old| self.load_lower_children(old))?;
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
        self.check_parent(to.parent)?;
        self.prepare_removal(from.parent, ino)?;
        if is_directory && from.parent != to.parent {
            // Its entry `..` changes.
            self.check_access(ino, Access::WRITE)?;
        }
        to.ino.into_iter().try_for_each(|old| self.prepare_removal(to.parent, old))?;
        if [Some(ino), to.ino].into_iter().flatten().any(|ino| self.inodes[&ino].is_fixed()) {
            return Err(Errno::RoFs.into());
        }
        if to.ino.is_some() {
            self.store_event(ino, FileEvent::Replaces);
        }
        self.detach(from.parent, &from.name);
        self.detach(to.parent, &to.name);
        self.attach(to.parent, &to.name, ino);
        to.ino.into_iter().for_each(|old| self.publish_removal(old, to.link()));
        self.store_name(ino, Some(from.link()), Some(to.link()))?;
        to.ino.into_iter().for_each(|old| self.release_shared_if_unnamed(old));
        to.ino.into_iter().for_each(|old| self.free_if_unused(old));
        Ok(())
    }

    fn create(
        &mut self,
        resolved: &ResolvedPath,
        body: InodeData,
        permissions: u32,
    ) -> Result<InodeId> {
        let ino = self.create_inode(resolved.parent, body, permissions)?;
        self.attach(resolved.parent, &resolved.name, ino);
        self.store_name(ino, None, Some(resolved.link()))?;
        let unsynced = &mut self.inode_mut(ino).unsynced;
        unsynced.layout = unsynced.metadata;
        Ok(ino)
    }

    fn create_inode(
        &mut self,
        parent: InodeId,
        body: InodeData,
        permissions: u32,
    ) -> Result<InodeId> {
        self.check_parent(parent)?;
        self.journal.usage.check(ResourceLimit::Files, self.disk_usage.entries + 1)?;
        let location = self.location_in(parent);
        let ino = self.add_inode(body, permissions, location);
        self.assign_owner(parent, ino);
        if location == Location::Disk {
            self.submit(Request::Create(ino, self.inodes[&ino].to_stored()), None);
        }
        self.submit_shared(ino, || Request::Create(ino, self.inodes[&ino].to_stored()));
        Ok(ino)
    }

    /// Returns where the files that are created in a directory are kept.
    fn location_in(&self, directory: InodeId) -> Location {
        match directory.volume() {
            Some(volume) => Location::Shared(volume),
            None if self.is_in_memory(directory) => Location::Memory,
            None => Location::Disk,
        }
    }

    /// Checks that the caller may remove a name of `ino` from `parent`, and moves both to the disk if they are in an image.
    fn prepare_removal(&mut self, parent: InodeId, ino: InodeId) -> Result<()> {
        // Whether a shared file can change depends on the mount, and not on the file.
        if parent.volume().is_some() && !self.is_writable(parent) {
            return Err(Errno::RoFs.into());
        }
        self.check_removal(parent, ino)?;
        self.copy_up(ino)
    }

    fn remove(&mut self, resolved: &ResolvedPath, ino: InodeId) -> Result<()> {
        if self.is_mount_point(resolved.parent, &resolved.name) {
            return Err(Errno::Busy.into());
        }
        self.prepare_removal(resolved.parent, ino)?;
        if self.inodes[&ino].is_fixed() {
            return Err(Errno::RoFs.into());
        }
        self.detach(resolved.parent, &resolved.name);
        self.store_name(ino, Some(resolved.link()), None)?;
        self.free_if_unused(ino);
        Ok(())
    }

    /// Checks that the parent directory still exists and is writable, and moves it to the disk if it is in an image.
    fn check_parent(&mut self, parent: InodeId) -> Result<()> {
        match self.metadata(parent).links {
            0 => Err(Errno::NoEnt.into()),
            _ if !self.is_writable(parent) => Err(Errno::RoFs.into()),
            _ => self.check_access(parent, Access::WRITE).and_then(|()| self.copy_up(parent)),
        }
    }

    /// Returns whether `directory` is `ancestor` itself or one of its descendants.
    pub(super) fn is_within(&self, mut directory: InodeId, ancestor: InodeId) -> bool {
        while directory != ancestor && self.parent(directory) != directory {
            directory = self.parent(directory);
        }
        directory == ancestor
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
