//! Creating, linking, renaming and removing. Errors are checked in the order that Linux checks them.

use std::collections::BTreeMap;

use sim_core::files::Contents;

use super::paths::ResolvedPath;
use super::{Directory, FileSystem, Ino, InodeData, Kind, OpenOptions};
use crate::{Errno, Limit, Result};

impl FileSystem {
    pub(crate) fn open(&mut self, base: Ino, path: &str, options: OpenOptions) -> Result<Ino> {
        let is_exclusive = options.create.is_some() && options.exclusive;
        let place = self.locate(base, path, !options.no_follow && !is_exclusive)?;
        match (place.ino, options.create) {
            (_, Some(_)) if place.wants_directory => return Err(Errno::IsDir.into()),
            (None, Some(permissions)) => {
                return self.create(&place, InodeData::File(Contents::default()), permissions);
            }
            (Some(_), _) if is_exclusive => return Err(Errno::Exist.into()),
            _ => {}
        }
        let ino = self.existing(&place)?;
        let changes = options.flags.write || options.truncate;
        let metadata = self.metadata(ino);
        match metadata.kind {
            Kind::Directory if changes || options.create.is_some() => Err(Errno::IsDir.into()),
            Kind::Directory => Ok(ino),
            _ if options.directory => Err(Errno::NotDir.into()),
            Kind::Symlink => Err(Errno::Loop.into()),
            _ if changes && !self.is_writable(ino) => Err(Errno::RoFs.into()),
            _ if options.truncate && metadata.length > 0 => self.truncate(ino, 0).map(|()| ino),
            _ => Ok(ino),
        }
    }

    /// Creates a directory.
    pub fn create_directory(&mut self, base: Ino, path: &str, permissions: u32) -> Result<()> {
        let place = self.locate(base, path, false)?;
        if place.ino.is_some() {
            return Err(Errno::Exist.into());
        }
        let body = self.subdirectory(place.parent, &place.name, true)?;
        self.create(&place, body, permissions).map(drop)
    }

    /// Creates a Unix socket file.
    pub fn create_socket(&mut self, base: Ino, path: &str, permissions: u32) -> Result<Ino> {
        let place = self.locate(base, path, false)?;
        if place.ino.is_some() {
            return Err(Errno::AddrInUse.into());
        }
        self.create(&place, InodeData::Socket, permissions)
    }

    /// Creates a hard link.
    pub fn link(&mut self, ino: Ino, base: Ino, path: &str) -> Result<()> {
        let place = self.locate(base, path, false)?;
        if place.ino.is_some() {
            return Err(Errno::Exist.into());
        }
        self.check_parent(&place)?;
        match &self.inodes[&ino] {
            inode if place.wants_directory || inode.links.is_empty() => Err(Errno::NoEnt.into()),
            inode if inode.is_fixed => Err(Errno::XDev.into()),
            _ if self.directory(ino).is_ok() => Err(Errno::Perm.into()),
            _ => {
                self.attach(place.parent, &place.name, ino);
                self.set_modified(place.parent, None)?;
                self.store_names(ino)
            }
        }
    }

    /// Unlinks a file. Its contents remain accessible for as long as it is open.
    pub fn remove_file(&mut self, base: Ino, path: &str) -> Result<()> {
        let place = self.locate(base, path, false)?;
        let ino = self.existing(&place)?;
        if self.directory(ino).is_ok() {
            return Err(Errno::IsDir.into());
        }
        self.remove(&place, ino)
    }

    /// Removes an empty directory.
    pub fn remove_directory(&mut self, base: Ino, path: &str) -> Result<()> {
        let place = self.locate(base, path, false)?;
        let ino = self.existing(&place)?;
        match place.name.as_str() {
            "." => Err(Errno::Inval.into()),
            _ if place.is_dot() || !self.directory(ino)?.entries.is_empty() => {
                Err(Errno::NotEmpty.into())
            }
            _ => self.remove(&place, ino),
        }
    }

    /// Renames a file or directory. If the new name exists, it is replaced if `replaces` is set.
    pub fn rename(&mut self, from: (Ino, &str), to: (Ino, &str), replaces: bool) -> Result<()> {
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
        // On the disk too, the rename has replaced the old file in the same atomic step.
        if self.inodes[&old].stored_as == self.inodes[&ino].stored_as {
            self.inode_mut(old).stored_as = None;
        }
        self.store_names(old)?;
        self.free_if_unused(old);
        Ok(())
    }

    fn create(&mut self, place: &ResolvedPath, body: InodeData, permissions: u32) -> Result<Ino> {
        self.check_parent(place)?;
        self.journal.usage.check(Limit::Files, self.quota.entries + 1)?;
        let ino = self.add_inode(body, permissions, false);
        self.attach(place.parent, &place.name, ino);
        self.set_modified(place.parent, None)?;
        self.store_names(ino)?;
        Ok(ino)
    }

    fn remove(&mut self, place: &ResolvedPath, ino: Ino) -> Result<()> {
        if self.inodes[&ino].is_fixed {
            return Err(Errno::RoFs.into());
        }
        self.detach(place.parent, &place.name);
        self.release_key(ino);
        self.store_if_emptied(place.parent)?;
        self.set_modified(place.parent, None)?;
        self.store_names(ino)?;
        self.free_if_unused(ino);
        Ok(())
    }

    /// Checks that the parent directory still exists and is writable.
    fn check_parent(&self, place: &ResolvedPath) -> Result<()> {
        match self.metadata(place.parent).links {
            0 => Err(Errno::NoEnt.into()),
            _ if !self.is_writable(place.parent) => Err(Errno::RoFs.into()),
            _ => Ok(()),
        }
    }

    /// Whether a directory is `ancestor` or is below it.
    fn is_within(&self, mut directory: Ino, ancestor: Ino) -> bool {
        while directory != ancestor && self.parent(directory) != directory {
            directory = self.parent(directory);
        }
        directory == ancestor
    }

    /// The body of a new, empty directory.
    pub(super) fn subdirectory(
        &self,
        parent: Ino,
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

    pub(super) fn attach(&mut self, parent: Ino, name: &str, ino: Ino) {
        if let InodeData::Directory(directory) = &mut self.inode_mut(parent).body {
            directory.entries.insert(name.into(), ino);
            self.inode_mut(ino).links.push((parent, name.into()));
        }
    }

    pub(super) fn detach(&mut self, parent: Ino, name: &str) {
        if let InodeData::Directory(directory) = &mut self.inode_mut(parent).body
            && let Some(ino) = directory.entries.remove(name)
        {
            self.inode_mut(ino).links.retain(|link| (link.0, link.1.as_str()) != (parent, name));
        }
    }
}
