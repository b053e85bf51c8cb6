//! Priorities, processor affinity and `prctl`. Most of these settings are hints: a program reads back what it has set,
//! but the seed alone decides which thread runs.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use libc::{SCHED_BATCH, SCHED_FIFO, SCHED_IDLE, SCHED_OTHER, SCHED_RR};

use crate::abi::{CStructBuilder, GuestPtr, PAGE, field, int};
use crate::cpu::PROCESSORS;
use crate::guest::Guest;
use crate::names;
use crate::termination::{SyscallResult, decline, fail, unsupported};
use crate::thread::Tid;

const ALL_PROCESSORS: u8 = (1 << PROCESSORS) - 1;

/// The size of a thread's name, including its terminator.
const NAME_SIZE: usize = 16;

/// The sizes of the first and of the latest version of `struct sched_attr`.
const SCHED_ATTR_SIZES: RangeInclusive<u32> = 48..=56;
const SCHED_FLAG_RESET_ON_FORK: u64 = libc::SCHED_FLAG_RESET_ON_FORK as u64;

/// The hints of `prctl`: the option that sets each, the option that returns it, and its default.
const HINTS: [(i32, i32, u64); 5] = [
    (libc::PR_SET_DUMPABLE, libc::PR_GET_DUMPABLE, 1),
    (libc::PR_SET_KEEPCAPS, libc::PR_GET_KEEPCAPS, 0),
    (libc::PR_SET_NO_NEW_PRIVS, libc::PR_GET_NO_NEW_PRIVS, 0),
    (libc::PR_SET_THP_DISABLE, libc::PR_GET_THP_DISABLE, 0),
    (libc::PR_SET_TIMERSLACK, libc::PR_GET_TIMERSLACK, 50_000),
];

/// The hints that a thread has given. New threads and processes inherit them.
#[derive(Clone, Default)]
pub(crate) struct ThreadSettings {
    nice: i32,
    pub(super) policy: i32,
    excluded_processors: u8,
    prctl: BTreeMap<i32, u64>,
}

impl ThreadSettings {
    pub(super) fn keeps_capabilities(&self) -> bool {
        self.prctl.get(&libc::PR_SET_KEEPCAPS) == Some(&1)
    }
}

/// Returns the lowest and the highest priority of a scheduling policy.
pub(super) const fn priorities(policy: i32) -> SyscallResult<[u64; 2]> {
    match policy {
        SCHED_FIFO | SCHED_RR => Ok([1, 99]),
        SCHED_OTHER | SCHED_BATCH | SCHED_IDLE | libc::SCHED_DEADLINE => Ok([0, 0]),
        _ => fail(libc::EINVAL),
    }
}

impl Guest {
    /// Returns the settings of a thread, where 0 means the caller.
    pub(super) fn settings(&mut self, tid: i32) -> SyscallResult<&mut ThreadSettings> {
        let tid =
            if tid == 0 { self.current } else { Tid::try_from(tid).or(fail(libc::EINVAL))? };
        self.threads.get_mut(&tid).map_or(fail(libc::ESRCH), |thread| Ok(&mut thread.settings))
    }

    pub(super) fn affinity(&mut self, tid: i32, size: u32, to: GuestPtr<u64>) -> SyscallResult {
        if size == 0 || !size.is_multiple_of(8) {
            return fail(libc::EINVAL);
        }
        let excluded = self.settings(tid).or(fail(libc::ESRCH))?.excluded_processors;
        self.tracee.store(to, (ALL_PROCESSORS & !excluded).into()).map(|_| 8)
    }

    pub(super) fn set_affinity(
        &mut self,
        tid: i32,
        size: u32,
        mask: GuestPtr<u8>,
    ) -> SyscallResult {
        let mask = if size == 0 { 0 } else { self.tracee.load(mask)? };
        let settings = self.settings(tid).or(fail(libc::ESRCH))?;
        if mask & ALL_PROCESSORS == 0 {
            return fail(libc::EINVAL);
        }
        settings.excluded_processors = !mask;
        Ok(0)
    }

    /// Implements `getpriority`, which returns 20 minus the nice value. A group or a user has the caller's value.
    pub(super) fn priority(&mut self, which: u32, who: i32) -> SyscallResult {
        Ok((20 - self.settings(if which == 0 { who } else { 0 })?.nice) as u64)
    }

    pub(super) fn set_priority(&mut self, which: u32, who: i32, nice: i32) -> SyscallResult {
        if which != 0 {
            return unsupported("with PRIO_PGRP or PRIO_USER");
        }
        let settings = self.settings(who)?;
        if nice < settings.nice {
            return decline(libc::EACCES, "to raise a priority");
        }
        settings.nice = nice.min(19);
        Ok(0)
    }

    /// Implements `sched_setscheduler`, or `sched_setparam` if there is no `policy`.
    pub(super) fn set_policy(
        &mut self,
        tid: i32,
        policy: Option<i32>,
        priority: GuestPtr<u32>,
    ) -> SyscallResult {
        let priority = self.tracee.load(priority)?;
        self.change_policy(tid, policy, priority.into())
    }

    fn change_policy(&mut self, tid: i32, policy: Option<i32>, priority: u64) -> SyscallResult {
        let settings = self.settings(tid)?;
        let policy = policy.unwrap_or(settings.policy);
        let [lowest, highest] = priorities(policy & !libc::SCHED_RESET_ON_FORK)?;
        if !(lowest..=highest).contains(&priority) {
            return fail(libc::EINVAL);
        }
        if priority > 0 {
            return decline(libc::EPERM, "with a real-time policy");
        }
        settings.policy = policy;
        Ok(0)
    }

    /// Implements `sched_getattr`; see sched_setattr(2).
    pub(super) fn scheduling_attributes(
        &mut self,
        tid: i32,
        to: u64,
        size: u32,
        flags: u32,
    ) -> SyscallResult {
        if to == 0 || flags != 0 || !(*SCHED_ATTR_SIZES.start()..=PAGE as u32).contains(&size) {
            return fail(libc::EINVAL);
        }
        let ThreadSettings { nice, policy, .. } = *self.settings(tid)?;
        let (size, resets) = (size.min(*SCHED_ATTR_SIZES.end()), libc::SCHED_RESET_ON_FORK);
        let attributes = CStructBuilder::default()
            .u32(size)
            .u32((policy & !resets).cast_unsigned())
            .words([if policy & resets == 0 { 0 } else { SCHED_FLAG_RESET_ON_FORK }])
            .u32(nice.cast_unsigned());
        self.tracee.put(to, attributes.pad_to(size as usize))
    }

    /// Implements `sched_setattr`.
    pub(super) fn set_scheduling_attributes(
        &mut self,
        tid: i32,
        from: u64,
        flags: u32,
    ) -> SyscallResult {
        if from == 0 || flags != 0 {
            return fail(libc::EINVAL);
        }
        let bytes = self.tracee.read(from, *SCHED_ATTR_SIZES.start() as usize)?;
        let (policy, nice) = (int(field(&bytes, 4, 4)), int(field(&bytes, 16, 4)));
        let resets = match field(&bytes, 8, 8) {
            _ if policy == libc::SCHED_DEADLINE => {
                return decline(libc::EPERM, "with a real-time policy");
            }
            0 => 0,
            SCHED_FLAG_RESET_ON_FORK => libc::SCHED_RESET_ON_FORK,
            others => return decline(libc::EOPNOTSUPP, format!("with the flags {others:#x}")),
        };
        self.change_policy(tid, Some(policy | resets), field(&bytes, 20, 4))?;
        if policy == SCHED_IDLE { Ok(0) } else { self.set_priority(0, tid, nice) }
    }

    pub(super) fn prctl(&mut self, option: i32, argument: u64) -> SyscallResult {
        if let Some(&(set, _, default)) =
            HINTS.iter().find(|(set, get, _)| [*set, *get].contains(&option))
        {
            let value = self.thread_mut().settings.prctl.entry(set).or_insert(default);
            if option != set {
                return Ok(*value);
            }
            *value = argument;
            return Ok(0);
        }
        match option {
            libc::PR_SET_NAME => {
                self.thread_mut().name = self.tracee.read_string(argument)?;
                Ok(0)
            }
            libc::PR_GET_NAME => {
                let name = CStructBuilder::default().bytes(self.thread().name.as_bytes());
                self.tracee.put(argument, name.pad_to(NAME_SIZE - 1).pad_to(NAME_SIZE))
            }
            // These only concern debuggers, profilers and faulty memory.
            libc::PR_SET_PTRACER
            | libc::PR_TASK_PERF_EVENTS_DISABLE
            | libc::PR_TASK_PERF_EVENTS_ENABLE
            | libc::PR_MCE_KILL => Ok(0),
            libc::PR_GET_PDEATHSIG => {
                self.tracee.store(argument.into(), self.process.orphan_signal.unwrap_or(0))
            }
            libc::PR_GET_CHILD_SUBREAPER => self.tracee.store(argument.into(), 0_i32),
            // These only limit what a later `execve` can gain.
            libc::PR_CAPBSET_DROP | libc::PR_SET_SECUREBITS | libc::PR_CAP_AMBIENT
                if self.is_container() =>
            {
                Ok(0)
            }
            libc::PR_CAPBSET_DROP | libc::PR_SET_SECUREBITS | libc::PR_SET_MM => {
                decline(libc::EPERM, names::PRCTL.with(option))
            }
            libc::PR_SET_SECCOMP
            | libc::PR_GET_TID_ADDRESS
            | libc::PR_GET_SPECULATION_CTRL
            | libc::PR_SET_SPECULATION_CTRL
            | libc::PR_SCHED_CORE => decline(libc::EINVAL, names::PRCTL.with(option)),
            libc::PR_SET_PDEATHSIG if argument > 64 => fail(libc::EINVAL),
            libc::PR_SET_PDEATHSIG => {
                self.process.orphan_signal = (argument > 0).then_some(argument as i32);
                Ok(0)
            }
            // When libcap is loaded, it probes with `PR_CAPBSET_READ` to find out how many capabilities exist. Report
            // 41 (numbered 0 to 40), as Linux 6.1 does.
            libc::PR_CAPBSET_READ if argument <= 40 => Ok(1),
            libc::PR_CAPBSET_READ => fail(libc::EINVAL),
            libc::PR_GET_SECUREBITS | libc::PR_GET_SECCOMP => Ok(0),
            libc::PR_CAP_AMBIENT if argument == libc::PR_CAP_AMBIENT_IS_SET as u64 => Ok(0),
            // Naming memory regions is not supported. Many real kernels are built without it, and return the same
            // error.
            libc::PR_SET_VMA => fail(libc::EINVAL),
            // These are newer than Linux 6.1.
            65.. => decline(libc::EINVAL, names::PRCTL.with(option)),
            _ => unsupported(names::PRCTL.with(option)),
        }
    }
}
