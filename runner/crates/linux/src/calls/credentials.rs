//! The users, groups and capabilities of a process; see credentials(7) and capabilities(7).
//!
//! Linux keeps them for each thread, but every runtime changes those of all threads together. Outside a container, a
//! process has no capabilities, so it can never change its IDs.

use std::sync::Arc;

use sim_os::{Caller, InodeId, Owner};

use crate::abi::{CStructBuilder, field};
use crate::guest::Guest;
use crate::termination::{SyscallResult, decline, fail};

const DAC_OVERRIDE: u32 = 1 << 1;
const SETGID: u32 = 1 << 6;
const SETUID: u32 = 1 << 7;

/// The capabilities that Docker gives to the superuser by default.
const OF_ROOT: u32 = 0xa804_25fb;

/// The argument that leaves an ID as it is.
const UNCHANGED: u64 = u32::MAX as u64;

/// Linux's `NGROUPS_MAX`.
const MAX_GROUPS: u32 = 65_536;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum IdKind {
    User,
    Group,
}

#[derive(Clone, Copy)]
pub(crate) struct Ids {
    pub(crate) real: u32,
    pub(crate) effective: u32,
    pub(crate) saved: u32,
}

impl Ids {
    const fn all(self) -> [u32; 3] {
        [self.real, self.effective, self.saved]
    }
}

#[derive(Clone)]
pub(crate) struct Credentials {
    pub(crate) users: Ids,
    pub(crate) groups: Ids,
    supplementary: Arc<[u32]>,
    permitted_capabilities: u32,
    effective_capabilities: u32,
}

impl Credentials {
    pub(crate) fn new(owner: Owner, supplementary: &[u32]) -> Self {
        let [users, groups] =
            [owner.user, owner.group].map(|id| Ids { real: id, effective: id, saved: id });
        let capabilities = if owner.user == 0 { OF_ROOT } else { 0 };
        Self {
            users,
            groups,
            supplementary: supplementary.into(),
            permitted_capabilities: capabilities,
            effective_capabilities: capabilities,
        }
    }

    pub(crate) const fn effective(&self) -> Owner {
        Owner { user: self.users.effective, group: self.groups.effective }
    }

    fn may_set(&self, kind: IdKind) -> bool {
        self.effective_capabilities & if kind == IdKind::User { SETUID } else { SETGID } != 0
    }

    fn set_users(&mut self, new: Ids, keeps_capabilities: bool) {
        let old = std::mem::replace(&mut self.users, new);
        if old.all().contains(&0) && !new.all().contains(&0) && !keeps_capabilities {
            (self.permitted_capabilities, self.effective_capabilities) = (0, 0);
        }
        match (old.effective, new.effective) {
            (0, 1..) => self.effective_capabilities = 0,
            (1.., 0) => self.effective_capabilities = self.permitted_capabilities,
            _ => {}
        }
    }
}

impl Guest {
    /// Tells the file system that the current process makes the next calls.
    pub(crate) fn identify_caller(&mut self) {
        if self.is_container() {
            let credentials = &self.process.credentials;
            self.machine.fs().set_caller(Some(Caller {
                owner: credentials.effective(),
                groups: credentials.supplementary.clone(),
                is_privileged: credentials.effective_capabilities & DAC_OVERRIDE != 0,
                sees_host: self.process.sees_host,
            }));
        } else {
            // The only user owns every file, so the files keep the default owner, and `stat` substitutes the user's IDs.
            self.machine.fs().set_caller(Some(Caller::default()));
        }
    }

    /// In a container, records what `SO_PEERCRED` reports about the current process.
    pub(super) fn note_socket_owner(&mut self) {
        if self.is_container() {
            self.sockets.owners.insert(self.process.pid, self.process.credentials.effective());
        }
    }

    /// Applies the effects of executing `program`.
    pub(crate) fn update_credentials_for(&mut self, program: InodeId) {
        if !self.is_container() {
            return;
        }
        let fs = self.machine.fs();
        let (owner, permissions) = (fs.owner(program), fs.metadata(program).permissions);
        let it = &mut self.process.credentials;
        for (ids, bit, id) in [
            (&mut it.users, libc::S_ISUID, owner.user),
            (&mut it.groups, libc::S_ISGID, owner.group),
        ] {
            if permissions & bit != 0 {
                ids.effective = id;
            }
            ids.saved = ids.effective;
        }
        it.permitted_capabilities = if it.users.all().contains(&0) { OF_ROOT } else { 0 };
        it.effective_capabilities = if it.users.effective == 0 { OF_ROOT } else { 0 };
    }

    pub(super) const fn ids(&self, kind: IdKind) -> Ids {
        match kind {
            IdKind::User => self.process.credentials.users,
            IdKind::Group => self.process.credentials.groups,
        }
    }

    pub(super) fn get_ids(&self, kind: IdKind, addresses: [u64; 3]) -> SyscallResult {
        let mut ids = addresses.into_iter().zip(self.ids(kind).all());
        ids.try_fold(0, |_, (to, id)| self.tracee.put(to, CStructBuilder::default().u32(id)))
    }

    /// Implements `setuid` and `setgid`.
    pub(super) fn set_id(&mut self, kind: IdKind, id: u64) -> SyscallResult {
        let others = if self.process.credentials.may_set(kind) { id } else { UNCHANGED };
        self.set_ids(kind, [others, id, others])
    }

    /// Implements `setreuid` and `setregid`.
    pub(super) fn set_real_and_effective_id(
        &mut self,
        kind: IdKind,
        real: u64,
        effective: u64,
    ) -> SyscallResult {
        let old = self.ids(kind);
        let saves = given(real).is_some() || given(effective).is_some_and(|id| id != old.real);
        let saved = if saves { given(effective).unwrap_or(old.effective) } else { old.saved };
        self.set_ids(kind, [real, effective, saved.into()])
    }

    /// Implements `setresuid` and `setresgid`.
    pub(super) fn set_ids(&mut self, kind: IdKind, arguments: [u64; 3]) -> SyscallResult {
        let old = self.ids(kind).all();
        let [real, effective, saved] =
            std::array::from_fn(|index| given(arguments[index]).unwrap_or(old[index]));
        let new = Ids { real, effective, saved };
        if !self.process.credentials.may_set(kind) && !new.all().iter().all(|id| old.contains(id)) {
            return self.not_permitted();
        }
        let keeps_capabilities = self.thread().settings.keeps_capabilities();
        match kind {
            IdKind::User => self.process.credentials.set_users(new, keeps_capabilities),
            IdKind::Group => self.process.credentials.groups = new,
        }
        Ok(0)
    }

    pub(super) fn get_groups(&self, capacity: u32, to: u64) -> SyscallResult {
        let groups = &self.process.credentials.supplementary;
        if capacity > 0 && !groups.is_empty() {
            if (capacity as usize) < groups.len() {
                return fail(libc::EINVAL);
            }
            self.tracee.write(to, bytemuck::cast_slice(groups))?;
        }
        Ok(groups.len() as u64)
    }

    pub(super) fn set_groups(&mut self, count: u32, from: u64) -> SyscallResult {
        if !self.process.credentials.may_set(IdKind::Group) {
            return self.not_permitted();
        }
        if count > MAX_GROUPS {
            return fail(libc::EINVAL);
        }
        let bytes = self.tracee.read(from, 4 * count as usize)?;
        self.process.credentials.supplementary =
            bytes.chunks(4).map(|id| field(id, 0, 4) as u32).collect();
        Ok(0)
    }

    /// Implements `capget`.
    pub(super) fn capabilities(&self, header: u64, to: u64) -> SyscallResult {
        const VERSION_1: u32 = 0x1998_0330;
        const VERSION_2: u32 = 0x2007_1026;
        const VERSION_3: u32 = 0x2008_0522;
        let it = &self.process.credentials;
        let sets =
            CStructBuilder::default().u32(it.effective_capabilities).u32(it.permitted_capabilities);
        match self.tracee.read_u32(header)? {
            VERSION_1 => self.tracee.put(to, sets.pad_to(12)),
            VERSION_2 | VERSION_3 => self.tracee.put(to, sets.pad_to(24)),
            _ => {
                self.tracee.store(header.into(), VERSION_3)?;
                if to == 0 { Ok(0) } else { fail(libc::EINVAL) }
            }
        }
    }

    /// Implements `capset`. No capability is inherited, and those above 31 are never permitted.
    pub(super) fn set_capabilities(&mut self, from: u64) -> SyscallResult {
        if !self.is_container() {
            return self.not_permitted();
        }
        let [effective, permitted]: [u32; 2] = self.tracee.load(from.into())?;
        let it = &mut self.process.credentials;
        if permitted & !it.permitted_capabilities != 0 || effective & !permitted != 0 {
            return fail(libc::EPERM);
        }
        (it.effective_capabilities, it.permitted_capabilities) = (effective, permitted);
        Ok(0)
    }

    /// Outside a container, it is the simulation and not the user that has chosen an unprivileged account.
    fn not_permitted(&self) -> SyscallResult {
        if self.is_container() { fail(libc::EPERM) } else { decline(libc::EPERM, "") }
    }
}

fn given(argument: u64) -> Option<u32> {
    Some(argument as u32).filter(|id| u64::from(*id) != UNCHANGED)
}
