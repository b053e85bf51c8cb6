//! System calls that wait for or signal other processes, and that manage process groups and sessions.

use libc::{WEXITED, WNOHANG, WNOWAIT};

use super::check_flags;
use crate::abi::CStructBuilder;
use crate::guest::Guest;
use crate::process::{INIT, Process, Zombie};
use crate::termination::{SyscallResult, fail, unsupported};
use crate::thread::{Tid, WaitCondition};

/// `wait` options that have no effect, because processes are never stopped.
const WITHOUT_EFFECT: i32 = libc::WUNTRACED | libc::WCONTINUED | libc::__WALL;

/// The processes that a call applies to.
#[derive(Clone, Copy, PartialEq)]
enum ProcessSelector {
    All,
    Process(Tid),
    Group(Tid),
}

impl ProcessSelector {
    const fn includes(self, pid: Tid, group: Tid) -> bool {
        match self {
            Self::All => pid > INIT,
            Self::Process(wanted) => pid == wanted,
            Self::Group(wanted) => group == wanted,
        }
    }
}

impl Guest {
    /// Decodes the `pid` argument of `kill` and `wait4`.
    const fn selection(&self, argument: i32) -> ProcessSelector {
        match argument {
            -1 => ProcessSelector::All,
            0 => ProcessSelector::Group(self.process.group),
            1.. => ProcessSelector::Process(argument.unsigned_abs()),
            _ => ProcessSelector::Group(argument.unsigned_abs()),
        }
    }

    pub(super) fn wait4(
        &mut self,
        which: i32,
        status: u64,
        options: i32,
        usage: u64,
    ) -> SyscallResult {
        // Only `waitid` has these options; see `kernel_wait4` in Linux.
        if options & (WEXITED | WNOWAIT) != 0 {
            return fail(libc::EINVAL);
        }
        check_flags(options, WNOHANG | WITHOUT_EFFECT)?;
        let Some(child) = self.reap(self.selection(which), options, usage)? else { return Ok(0) };
        self.tracee.put(status, CStructBuilder::default().u32(child.status.cast_unsigned()))?;
        Ok(child.pid.into())
    }

    pub(super) fn waitid(
        &mut self,
        [kind, id]: [u32; 2],
        info: u64,
        options: i32,
        usage: u64,
    ) -> SyscallResult {
        check_flags(options, WEXITED | WNOHANG | WNOWAIT | WITHOUT_EFFECT)?;
        let which = match kind {
            _ if options & WEXITED == 0 => return unsupported("without WEXITED"),
            libc::P_ALL => ProcessSelector::All,
            libc::P_PID => ProcessSelector::Process(id),
            libc::P_PGID => ProcessSelector::Group(if id == 0 { self.process.group } else { id }),
            _ => return fail(libc::EINVAL),
        };
        let child = self.reap(which, options, usage)?;
        self.tracee.put(info, child.as_ref().map(Zombie::info).unwrap_or_default().pad_to(28))
    }

    /// Waits for a child process to exit. If `WNOHANG` is set and no child has exited yet, returns `None` instead of
    /// blocking.
    fn reap(
        &mut self,
        which: ProcessSelector,
        options: i32,
        usage: u64,
    ) -> SyscallResult<Option<Zombie>> {
        let me = self.process.pid;
        let mut zombies = self.zombies.values();
        if let Some(child) =
            zombies.find(|it| it.parent == me && which.includes(it.pid, it.group)).cloned()
        {
            if options & WNOWAIT == 0 {
                self.zombies.remove(&child.pid);
            }
            self.put_zeros(usage, size_of::<libc::rusage>())?;
            return Ok(Some(child));
        }
        if !self.processes().any(|it| it.parent == me && which.includes(it.pid, it.group)) {
            return fail(libc::ECHILD);
        }
        if options & WNOHANG == 0 {
            return Err(self.block(WaitCondition::Child));
        }
        self.note_empty_poll();
        Ok(None)
    }

    pub(super) fn kill(&mut self, which: i32, signal: i32) -> SyscallResult {
        let which = self.selection(which);
        let is_target = |it: &&Process| {
            which.includes(it.pid, it.group)
                && (which != ProcessSelector::All || it.pid != self.process.pid)
        };
        let mut targets: Vec<Tid> = self.processes().filter(is_target).map(|it| it.pid).collect();
        let has_zombie = self.zombies.values().any(|it| which.includes(it.pid, it.group));
        match signal {
            _ if targets.is_empty() && !has_zombie => fail(libc::ESRCH),
            _ if targets == [self.init] => self.signal_init(signal),
            0 => Ok(0),
            1..=64 => {
                // Only a process outside a container can force a signal on its process 1; see pid_namespaces(7).
                if matches!(signal, libc::SIGKILL | libc::SIGSTOP) && !self.process.sees_host {
                    targets.retain(|pid| {
                        self.find_process(*pid).is_some_and(|it| !it.signals.is_init)
                    });
                }
                targets.into_iter().try_for_each(|pid| self.signal_process(pid, signal)).map(|()| 0)
            }
            _ => fail(libc::EINVAL),
        }
    }

    pub(super) fn kill_thread(
        &mut self,
        process: Option<Tid>,
        tid: Tid,
        signal: i32,
    ) -> SyscallResult {
        let exists =
            self.threads.get(&tid).is_some_and(|it| process.is_none_or(|pid| pid == it.pid));
        match signal {
            _ if !exists => fail(libc::ESRCH),
            0 => Ok(0),
            1..=64 => self.signal_thread(tid, signal).map(|()| 0),
            _ => fail(libc::EINVAL),
        }
    }

    /// Looks up a process by a PID argument, where 0 means the caller.
    pub(super) fn named_process(&mut self, argument: u64) -> SyscallResult<&mut Process> {
        let pid = if argument as Tid == 0 { self.process.pid } else { argument as Tid };
        self.find_process_mut(pid).map_or(fail(libc::ESRCH), Ok)
    }

    pub(super) fn set_group(&mut self, process: u64, group: i32) -> SyscallResult {
        let Process { pid, parent, session, .. } = *self.named_process(process)?;
        let group = match group {
            _ if ![pid, parent].contains(&self.process.pid) => return fail(libc::ESRCH),
            ..0 => return fail(libc::EINVAL),
            0 => pid,
            _ => group.unsigned_abs(),
        };
        let exists =
            group == pid || self.processes().any(|it| (it.group, it.session) == (group, session));
        if !exists || session == pid || session != self.process.session {
            return fail(libc::EPERM);
        }
        self.named_process(process)?.group = group;
        Ok(0)
    }

    pub(super) fn start_session(&mut self) -> SyscallResult {
        let pid = self.process.pid;
        if self.processes().any(|it| it.group == pid) {
            return fail(libc::EPERM);
        }
        (self.process.group, self.process.session) = (pid, pid);
        Ok(pid.into())
    }
}
