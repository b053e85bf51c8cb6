//! Extended attributes, as on ext4 without access control lists; see xattr(7).

use libc::{XATTR_CREATE, XATTR_REPLACE};
use sim_os::{FileKind, InodeId};

use crate::abi::{PAGE, int};
use crate::guest::Guest;
use crate::termination::{SyscallResult, fail};

/// `XATTR_NAME_MAX` and `XATTR_SIZE_MAX`.
const LONGEST_NAME: usize = 255;
const LONGEST_VALUE: u64 = 65_536;

/// How a call names its file.
#[derive(Clone, Copy)]
pub(super) enum XattrTarget {
    Path(u64),
    /// A path whose last component is not followed if it is a symbolic link.
    Link(u64),
    Descriptor(u64),
}

impl Guest {
    pub(super) fn get_xattr(
        &mut self,
        target: XattrTarget,
        [name, to, size]: [u64; 3],
    ) -> SyscallResult {
        let (ino, name) = (self.xattr_target(target)?, self.xattr_name(name)?);
        let value = self.machine.fs().extended_attributes(ino).get(&name).cloned();
        value.map_or(fail(libc::ENODATA), |value| self.put_xattr_data(&value, to, size))
    }

    pub(super) fn list_xattrs(&mut self, target: XattrTarget, to: u64, size: u64) -> SyscallResult {
        let ino = self.xattr_target(target)?;
        let names = self.machine.fs().extended_attributes(ino).keys();
        let list: Vec<u8> = names.flat_map(|name| name.bytes().chain([0])).collect();
        self.put_xattr_data(&list, to, size)
    }

    pub(super) fn set_xattr(
        &mut self,
        target: XattrTarget,
        [name, value, size, flags]: [u64; 4],
    ) -> SyscallResult {
        if int(flags) & !(XATTR_CREATE | XATTR_REPLACE) != 0 {
            return fail(libc::EINVAL);
        }
        if size > LONGEST_VALUE {
            return fail(libc::E2BIG);
        }
        let value = self.tracee.read(value, size as usize)?;
        self.change_xattr(target, name, Some(value), int(flags))
    }

    pub(super) fn remove_xattr(&mut self, target: XattrTarget, name: u64) -> SyscallResult {
        self.change_xattr(target, name, None, XATTR_REPLACE)
    }

    fn change_xattr(
        &mut self,
        target: XattrTarget,
        name: u64,
        value: Option<Vec<u8>>,
        flags: i32,
    ) -> SyscallResult {
        let (ino, name) = (self.xattr_target(target)?, self.xattr_name(name)?);
        let fs = self.machine.fs();
        let can_have_any = matches!(fs.metadata(ino).kind, FileKind::File | FileKind::Directory);
        let existing = fs.extended_attributes(ino);
        let after = existing
            .iter()
            .filter(|(other, _)| **other != name)
            .chain(Some(&name).zip(value.as_ref()));
        let size: usize = after.map(|(name, value)| name.len() + value.len()).sum();
        match existing.contains_key(&name) {
            _ if !can_have_any || !name.starts_with("user.") => fail(libc::EPERM),
            true if flags & XATTR_CREATE != 0 => fail(libc::EEXIST),
            false if flags & XATTR_REPLACE != 0 => fail(libc::ENODATA),
            // ext4 keeps all attributes of a file in one block.
            _ if size as u64 > PAGE => fail(libc::ENOSPC),
            _ => Ok(fs.set_extended_attribute(ino, &name, value).map(|()| 0)?),
        }
    }

    fn xattr_target(&mut self, target: XattrTarget) -> SyscallResult<InodeId> {
        let cwd = libc::AT_FDCWD as u64;
        match target {
            XattrTarget::Path(path) => self.lookup(cwd, path, 0),
            XattrTarget::Link(path) => self.lookup(cwd, path, libc::AT_SYMLINK_NOFOLLOW),
            XattrTarget::Descriptor(descriptor) => {
                self.machine.ino(self.opened(descriptor)?).map_or(fail(libc::EOPNOTSUPP), Ok)
            }
        }
    }

    fn xattr_name(&self, address: u64) -> SyscallResult<String> {
        let name = self.tracee.read_string(address)?;
        match name.split_once('.') {
            _ if name.is_empty() || name.len() > LONGEST_NAME => fail(libc::ERANGE),
            Some(("user", "")) => fail(libc::EINVAL),
            Some(("user" | "trusted" | "security", _)) => Ok(name),
            _ => fail(libc::EOPNOTSUPP),
        }
    }

    /// Copies `bytes` to a buffer, and returns their length. A size of 0 only asks for the length.
    fn put_xattr_data(&self, bytes: &[u8], to: u64, size: u64) -> SyscallResult {
        match bytes.len() as u64 {
            length if size == 0 => Ok(length),
            length if size < length => fail(libc::ERANGE),
            length => self.tracee.write(to, bytes).map(|()| length),
        }
    }
}
