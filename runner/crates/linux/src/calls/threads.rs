//! `clone`, `execve` and thread exit.

use libc::{CLONE_CHILD_CLEARTID, CLONE_CHILD_SETTID, CLONE_PARENT_SETTID, CLONE_SETTLS};

use super::check_flags;
use super::futex::ANY;
use crate::abi::{CStructBuilder, int};
use crate::guest::Guest;
use crate::termination::{SyscallError, SyscallResult, Termination, fail};
use crate::thread::{Thread, WaitCondition};
use crate::tracee::HIGH_ADDRESSES;

/// The `clone` flags that create a thread rather than a process.
const THREAD_FLAGS: i32 =
    libc::CLONE_VM | libc::CLONE_FS | libc::CLONE_FILES | libc::CLONE_SIGHAND | libc::CLONE_THREAD;

/// The `clone` flags equivalent to `fork` and `vfork`.
pub(super) const FORK: i32 = libc::SIGCHLD;
pub(super) const VFORK: i32 = FORK | libc::CLONE_VM | libc::CLONE_VFORK;

const OPTIONAL: i32 = CLONE_SETTLS
    | CLONE_PARENT_SETTID
    | CLONE_CHILD_SETTID
    | CLONE_CHILD_CLEARTID
    | libc::CLONE_SYSVSEM
    | libc::CLONE_DETACHED;

const MAX_THREADS: usize = 1_000;

const ARCH_SET_FS: u64 = 0x1002;
const ARCH_GET_FS: u64 = 0x1003;
const ARCH_SET_GS: u64 = 0x1001;

impl Guest {
    pub(super) fn clone_task(&mut self, arguments: [u64; 5]) -> SyscallResult {
        let [flags, stack, parent_tid, child_tid, tls] = arguments;
        let has = |flag: i32| int(flags) & flag == flag;
        if let Some(child) = self.thread().call.child {
            return Ok(child.into());
        }
        let kind = [THREAD_FLAGS, VFORK, FORK].into_iter().find(|kind| has(*kind));
        let Some(kind) = kind else {
            return Err(SyscallError::UnsupportedFlags(int(flags) & !0xff));
        };
        check_flags(int(flags), kind | OPTIONAL)?;
        // The limit counts all threads of the user, and there is only one user.
        if let Some(&[soft, _]) = self.process.limits.get(&(libc::RLIMIT_NPROC as _))
            && (self.threads.len() + self.zombies.len()) as u64 >= soft
        {
            return fail(libc::EAGAIN);
        }
        if self.threads.len() >= MAX_THREADS {
            return Err(Termination::Failed("it exceeded the limit of 1,000 threads".into()).into());
        }
        let tid = self.next_tid();
        let parent = self.thread();
        let pid = if kind == THREAD_FLAGS { parent.pid } else { tid };
        let mut child = Thread::new(pid, parent.registers, parent.name.clone());
        child.extended = self.tracee.extended_state()?;
        child.signals = parent.signals.inherited(pid == tid);
        child.settings = parent.settings.clone();
        child.registers.rax = 0;
        if stack != 0 {
            child.registers.rsp = stack;
        }
        if has(CLONE_SETTLS) {
            child.registers.fs_base = segment_base(tls)?;
        }
        if has(CLONE_CHILD_CLEARTID) {
            child.exit_futex = child_tid;
        }
        self.process.memory.borrow_mut().traps.pauses.has_threads |= kind == THREAD_FLAGS;
        let process = match kind {
            FORK => {
                let process = self.process.fork(&mut self.machine, pid)?;
                process.memory.borrow_mut().traps.pauses.has_threads = false;
                Some(process)
            }
            VFORK => Some(self.process.vfork(&mut self.machine, pid)),
            _ => None,
        };
        if has(CLONE_PARENT_SETTID) {
            self.tracee.put(parent_tid, CStructBuilder::default().u32(tid))?;
        }
        if has(CLONE_CHILD_SETTID) {
            process
                .as_ref()
                .unwrap_or(&self.process)
                .tracee
                .put(child_tid, CStructBuilder::default().u32(tid))?;
        }
        self.other_processes.extend(process.map(|process| (pid, process)));
        self.threads.insert(tid, child);
        self.thread_mut().call.child = Some(tid);
        self.report_new_thread(tid);
        self.require_pause_sites()?;
        if kind == VFORK {
            Err(SyscallError::Wait(WaitCondition::Vfork(pid)))
        } else {
            Ok(tid.into())
        }
    }

    pub(super) fn exit_thread(&mut self, code: u8) -> SyscallResult {
        let others = self.threads.values().filter(|it| it.pid == self.process.pid).count() - 1;
        if others == 0 {
            return Err(Termination::Exited(code).into());
        }
        self.process.memory.borrow_mut().traps.pauses.has_threads = others > 1;
        self.release_robust_mutexes(self.current);
        // Ignore a failure to clear the futex. A detached thread may already have unmapped that memory along with its
        // stack.
        let futex = self.thread().exit_futex;
        if futex != 0 && self.put_zeros(futex, 4).is_ok() {
            self.wake(futex, ANY, 1, None);
        }
        Err(SyscallError::ThreadExit)
    }

    pub(super) fn set_exit_futex(&mut self, address: u64) -> SyscallResult {
        self.thread_mut().exit_futex = address;
        Ok(self.current.into())
    }

    pub(super) fn arch_prctl(&mut self, operation: u64, address: u64) -> SyscallResult {
        match operation {
            ARCH_SET_FS => self.thread_mut().registers.fs_base = segment_base(address)?,
            ARCH_SET_GS => self.thread_mut().registers.gs_base = segment_base(address)?,
            ARCH_GET_FS => {
                self.tracee
                    .put(address, CStructBuilder::default().u64(self.thread().registers.fs_base))?;
            }
            // The remaining operations probe for features that the simulated processor lacks, such as shadow stacks.
            _ => return fail(libc::EINVAL),
        }
        Ok(0)
    }

    pub(super) fn execve(&mut self, path: u64, arguments: u64, environment: u64) -> SyscallResult {
        let (_, path) = self.path(libc::AT_FDCWD as u64, path)?;
        self.execute(&path, self.strings(arguments)?, &self.strings(environment)?)?;
        // The registers were reset when the new program was loaded. Restore the system call number so that the trace
        // shows this call as `execve`.
        self.thread_mut().registers.orig_rax = libc::SYS_execve as u64;
        Ok(0)
    }

    /// Reads a null-terminated array of string pointers, such as `argv`, from the program's memory.
    fn strings(&self, mut array: u64) -> SyscallResult<Vec<String>> {
        let mut strings = Vec::new();
        while array != 0
            && let [address @ 1..=u64::MAX] = self.tracee.read_words(array)?
        {
            strings.push(self.tracee.read_string(address)?);
            array += 8;
        }
        Ok(strings)
    }
}

const fn segment_base(address: u64) -> SyscallResult {
    if address < HIGH_ADDRESSES.end { Ok(address) } else { fail(libc::EPERM) }
}
