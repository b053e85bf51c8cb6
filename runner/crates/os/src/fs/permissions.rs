//! The owners of files, and who may do what with them; see path_resolution(7) and chown(2).

use std::sync::Arc;

use super::{FileSystem, InodeId, Location};
use crate::disk::Attributes;
use crate::{Errno, Result};

const SET_GROUP_ID: u32 = 0o2000;
const STICKY: u32 = 0o1000;

/// A user ID and a group ID.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug)]
pub struct Owner {
    /// The user ID.
    pub user: u32,
    /// The group ID.
    pub group: u32,
}

impl Owner {
    /// The superuser.
    pub const ROOT: Self = Self { user: 0, group: 0 };
}

/// The process on whose behalf the file system acts.
#[derive(Clone, Default, Debug)]
pub struct Caller {
    /// Its effective IDs.
    pub owner: Owner,
    /// Its supplementary groups.
    pub groups: Arc<[u32]>,
    /// Whether it may override owners and permissions.
    pub is_privileged: bool,
    /// Whether it sees the [mounts of the host](super::ReadOnlyImage::is_host_mount).
    pub sees_host: bool,
}

impl Caller {
    fn is_in(&self, group: u32) -> bool {
        self.owner.group == group || self.groups.contains(&group)
    }
}

/// A set of ways in which a file is used.
#[derive(Clone, Copy, Debug)]
pub struct Access(u32);

impl Access {
    /// Reading a file, or listing a directory.
    pub const READ: Self = Self(4);
    /// Writing a file, or changing the entries of a directory.
    pub const WRITE: Self = Self(2);
    /// Executing a file, or looking up a name in a directory.
    pub const EXECUTE: Self = Self(1);

    /// Converts the mode of access(2).
    #[must_use]
    pub const fn from_bits(bits: u32) -> Self {
        Self(bits & 7)
    }
}

impl FileSystem {
    /// Sets who makes the following calls. Without a caller, everything is permitted.
    pub fn set_caller(&mut self, caller: Option<Caller>) {
        self.caller = caller;
    }

    /// Returns the owner of a file in a container.
    #[must_use]
    pub fn owner(&self, ino: InodeId) -> Owner {
        self.inodes[&ino].attributes.owner
    }

    /// Changes the user or the group of a file.
    pub fn set_owner(&mut self, ino: InodeId, user: Option<u32>, group: Option<u32>) -> Result<()> {
        let old = self.owner(ino);
        let new = Owner { user: user.unwrap_or(old.user), group: group.unwrap_or(old.group) };
        if user.or(group).is_some() {
            self.check_owner(ino)?;
        }
        if let Some(caller) = self.restricted_caller(ino)
            && (new.user != old.user || new.group != old.group && !caller.is_in(new.group))
        {
            return Err(Errno::Perm.into());
        }
        self.writable(ino)?.attributes.owner = new;
        self.store_attributes(ino)
    }

    /// Checks the permissions of a file.
    pub fn check_access(&self, ino: InodeId, access: Access) -> Result<()> {
        if self.caller.is_none() {
            return Ok(());
        }
        let Attributes { permissions, owner, .. } = self.inodes[&ino].attributes;
        let granted = match self.restricted_caller(ino) {
            Some(caller) if caller.owner.user == owner.user => permissions >> 6,
            Some(caller) if caller.is_in(owner.group) => permissions >> 3,
            Some(_) => permissions,
            // Not even the superuser can execute a file that nobody may execute.
            None => 6 | u32::from(permissions & 0o111 != 0 || self.directory(ino).is_ok()),
        };
        if access.0 & !granted == 0 { Ok(()) } else { Err(Errno::Access.into()) }
    }

    /// Checks that the caller may do what only the owner of a file may.
    pub fn check_owner(&self, ino: InodeId) -> Result<()> {
        match self.restricted_caller(ino) {
            Some(caller) if caller.owner.user != self.owner(ino).user => Err(Errno::Perm.into()),
            _ => Ok(()),
        }
    }

    pub(super) fn check_removal(&self, parent: InodeId, ino: InodeId) -> Result<()> {
        self.check_access(parent, Access::WRITE)?;
        if self.inodes[&parent].attributes.permissions & STICKY == 0 {
            return Ok(());
        }
        self.check_owner(ino).or_else(|_| self.check_owner(parent))
    }

    /// Gives a new file to the caller.
    pub(super) fn assign_owner(&mut self, parent: InodeId, ino: InodeId) {
        let Some(Caller { mut owner, .. }) = self.caller else { return };
        if self.inodes[&parent].attributes.permissions & SET_GROUP_ID != 0 {
            owner.group = self.owner(parent).group;
            if self.directory(ino).is_ok() {
                self.inode_mut(ino).attributes.permissions |= SET_GROUP_ID;
            }
        }
        self.inode_mut(ino).attributes.owner = owner;
    }

    /// Returns the caller if permissions apply to it. Built-in and read-only entries are open to everyone.
    fn restricted_caller(&self, ino: InodeId) -> Option<&Caller> {
        self.caller.as_ref().filter(|caller| {
            !caller.is_privileged
                && (self.inodes[&ino].location != Location::Fixed || ino == InodeId::ROOT)
        })
    }
}
