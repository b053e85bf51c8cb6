//! System calls that return information about the system and the process. Their results do not depend on the host
//! machine.

use sim_os::ResourceLimit;

use crate::abi::{CStructBuilder, SECOND};
use crate::address_space::STACK;
use crate::cpu::PROCESSORS;
use crate::guest::{Guest, USER};
use crate::termination::{SyscallResult, fail, unsupported};

/// The amount of RAM that is reported to the guest. Language runtimes use it to size their heaps.
pub(crate) const MEMORY: u64 = 2 << 30;

/// The size of a thread's name, including its terminator.
const NAME_SIZE: usize = 16;

impl Guest {
    /// Writes `length` zero bytes to the guest's memory at address `to`. Does nothing if `to` is null.
    pub(super) fn put_zeros(&self, to: u64, length: usize) -> SyscallResult {
        self.tracee.put(to, CStructBuilder::default().pad_to(length))
    }

    pub(super) fn user_ids(&self, addresses: [u64; 3]) -> SyscallResult {
        addresses
            .into_iter()
            .try_fold(0, |_, to| self.tracee.put(to, CStructBuilder::default().u32(USER)))
    }

    pub(super) fn affinity(&self, size: u64, to: u64) -> SyscallResult {
        if size == 0 || !size.is_multiple_of(8) {
            return fail(libc::EINVAL);
        }
        self.tracee.put(to, CStructBuilder::default().u64((1 << PROCESSORS) - 1)).map(|_| 8)
    }

    /// Implements `capget`, reporting that the process has no capabilities.
    pub(super) fn capabilities(&self, header: u64, to: u64) -> SyscallResult {
        const VERSION_3: u32 = 0x2008_0522;
        if self.tracee.read_u32(header)? == VERSION_3 {
            return self.put_zeros(to, 24);
        }
        self.tracee.put(header, CStructBuilder::default().u32(VERSION_3))?;
        if to == 0 { Ok(0) } else { fail(libc::EINVAL) }
    }

    pub(super) fn resource_limit(&mut self, resource: u32, new: u64, old: u64) -> SyscallResult {
        let (default, can_change) = match resource as _ {
            libc::RLIMIT_NOFILE => (ResourceLimit::Descriptors.maximum(), true),
            libc::RLIMIT_STACK => (STACK.end - STACK.start, true),
            libc::RLIMIT_CORE => (0, true),
            ..=libc::RLIMIT_RTTIME => (libc::RLIM_INFINITY, false),
            _ => return fail(libc::EINVAL),
        };
        let before = self.process.limits.get(&resource).copied().unwrap_or([default; 2]);
        if new != 0 {
            match self.tracee.read_words(new)? {
                [soft, hard] if soft > hard => return fail(libc::EINVAL),
                [_, hard] if hard > before[1] => return fail(libc::EPERM),
                limit if can_change || limit == before => {
                    self.process.limits.insert(resource, limit)
                }
                _ => return unsupported(format!("to limit the resource {resource}")),
            };
        }
        self.tracee.put(old, CStructBuilder::default().words(before))
    }

    pub(super) fn prctl(&mut self, option: i32, argument: u64) -> SyscallResult {
        match option {
            libc::PR_SET_NAME => {
                self.thread_mut().name = self.tracee.read_string(argument)?;
                Ok(0)
            }
            libc::PR_GET_NAME => {
                let name = CStructBuilder::default().bytes(self.thread().name.as_bytes());
                self.tracee.put(argument, name.pad_to(NAME_SIZE - 1).pad_to(NAME_SIZE))
            }
            // Accept and ignore these options, because they only affect performance and core dumps.
            libc::PR_SET_TIMERSLACK | libc::PR_SET_THP_DISABLE | libc::PR_SET_DUMPABLE => Ok(0),
            libc::PR_SET_PDEATHSIG if argument > 64 => fail(libc::EINVAL),
            libc::PR_SET_PDEATHSIG => {
                self.process.orphan_signal = (argument > 0).then_some(argument as i32);
                Ok(0)
            }
            // When libcap is loaded, it probes with `PR_CAPBSET_READ` to find out how many capabilities exist. Report
            // 41 (numbered 0 to 40), as Linux 6.1 does.
            libc::PR_CAPBSET_READ if argument <= 40 => Ok(1),
            libc::PR_CAPBSET_READ => fail(libc::EINVAL),
            libc::PR_GET_SECUREBITS | libc::PR_GET_NO_NEW_PRIVS | libc::PR_GET_SECCOMP => Ok(0),
            libc::PR_CAP_AMBIENT if argument == libc::PR_CAP_AMBIENT_IS_SET as u64 => Ok(0),
            // Naming memory regions is not supported. Many real kernels are built without it, and return the same
            // error.
            libc::PR_SET_VMA => fail(libc::EINVAL),
            _ => unsupported(format!("with the option {option}")),
        }
    }

    pub(super) fn uname(&self, to: u64) -> SyscallResult {
        const FIELD: usize = 65;
        let fields = ["Linux", self.options.hostname(), "6.1.0", "#1 SMP", "x86_64", "(none)"];
        let add = |all: CStructBuilder, text: &&str| {
            let end = all.0.len() + FIELD;
            all.bytes(text.as_bytes()).pad_to(end - 1).pad_to(end)
        };
        self.tracee.put(to, fields.iter().fold(CStructBuilder::default(), add))
    }

    pub(super) fn sysinfo(&self, to: u64) -> SyscallResult {
        let (uptime, processes, unit) = (self.clock.monotonic() / SECOND, 1, 1);
        let info =
            CStructBuilder::default().u64(uptime).pad_to(32).words([MEMORY, MEMORY]).pad_to(80);
        self.tracee.put(to, info.u16(processes).pad_to(104).u32(unit).pad_to(112))
    }

    pub(super) fn getrandom(&mut self, to: u64, length: u64) -> SyscallResult {
        // getrandom(2) returns at most 32 MiB minus one byte per call.
        let bytes = self.machine.random_bytes(length.min((32 << 20) - 1) as usize)?;
        self.tracee.write(to, &bytes)?;
        Ok(bytes.len() as u64)
    }
}
