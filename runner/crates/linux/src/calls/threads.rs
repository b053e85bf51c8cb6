//! Creating and ending threads, and futexes.

use libc::{CLONE_CHILD_CLEARTID, CLONE_CHILD_SETTID, CLONE_PARENT_SETTID, CLONE_SETTLS};

use super::check_flags;
use crate::abi::{Struct, int};
use crate::end::{Abort, End, Reply, fail, unsupported};
use crate::guest::Guest;
use crate::thread::{Thread, Wait};
use crate::tracee::GUEST_END;

pub(super) const SUBPROCESS: &str = "to start another process";

/// The flags of `clone` that make a thread.
const SHARES_EVERYTHING: i32 =
    libc::CLONE_VM | libc::CLONE_FS | libc::CLONE_FILES | libc::CLONE_SIGHAND | libc::CLONE_THREAD;

const OPTIONAL: i32 = CLONE_SETTLS
    | CLONE_PARENT_SETTID
    | CLONE_CHILD_SETTID
    | CLONE_CHILD_CLEARTID
    | libc::CLONE_SYSVSEM
    | libc::CLONE_DETACHED;

const MOST_THREADS: usize = 1_000;

const ARCH_SET_FS: u64 = 0x1002;
const ARCH_GET_FS: u64 = 0x1003;
const ARCH_SET_GS: u64 = 0x1001;

/// `FUTEX_BITSET_MATCH_ANY`.
const ANY: u32 = u32::MAX;

impl Guest {
    pub(super) fn clone_thread(&mut self, arguments: [u64; 5]) -> Reply {
        let [flags, stack, parent_tid, child_tid, tls] = arguments;
        let has = |flag: i32| int(flags) & flag == flag;
        if !has(SHARES_EVERYTHING) {
            return unsupported(SUBPROCESS);
        }
        check_flags(int(flags), SHARES_EVERYTHING | OPTIONAL)?;
        if self.threads.len() >= MOST_THREADS {
            return Err(End::Failed("it exceeded the limit of 1,000 threads".into()).into());
        }
        self.last_tid += 1;
        let parent = self.thread();
        let mut child = Thread::new(parent.registers, parent.name.clone());
        child.extended = self.tracee.extended_state()?;
        child.signals.mask = parent.signals.mask;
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
        for (flag, address) in [(CLONE_PARENT_SETTID, parent_tid), (CLONE_CHILD_SETTID, child_tid)]
        {
            if has(flag) {
                self.tracee.put(address, Struct::default().u32(self.last_tid))?;
            }
        }
        self.threads.insert(self.last_tid, child);
        Ok(self.last_tid.into())
    }

    pub(super) fn exit_thread(&mut self, code: u8) -> Reply {
        if self.threads.len() == 1 {
            return Err(End::Exited(code).into());
        }
        // A detached thread may already have unmapped the futex with its stack.
        let futex = self.thread().exit_futex;
        if futex != 0 && self.put_zeros(futex, 4).is_ok() {
            self.wake(futex, ANY, 1, None);
        }
        Err(Abort::ThreadExit)
    }

    pub(super) fn set_exit_futex(&mut self, address: u64) -> Reply {
        self.thread_mut().exit_futex = address;
        Ok(self.current.into())
    }

    pub(super) fn arch_prctl(&mut self, operation: u64, address: u64) -> Reply {
        match operation {
            ARCH_SET_FS => self.thread_mut().registers.fs_base = segment_base(address)?,
            ARCH_SET_GS => self.thread_mut().registers.gs_base = segment_base(address)?,
            ARCH_GET_FS => {
                self.tracee.put(address, Struct::default().u64(self.thread().registers.fs_base))?;
            }
            // The others probe for features, such as shadow stacks, that our processor lacks.
            _ => return fail(libc::EINVAL),
        }
        Ok(0)
    }

    pub(super) fn futex(&mut self, arguments: [u64; 6]) -> Reply {
        let [address, operation, value, timeout, other, third] = arguments;
        let clock = match int(operation) & libc::FUTEX_CLOCK_REALTIME {
            0 => libc::CLOCK_MONOTONIC,
            _ => libc::CLOCK_REALTIME,
        };
        let count = |argument: u64| usize::try_from(int(argument)).unwrap_or(0);
        // With one process, private and shared futexes are the same.
        match int(operation) & !(libc::FUTEX_PRIVATE_FLAG | libc::FUTEX_CLOCK_REALTIME) {
            _ if !address.is_multiple_of(4) => fail(libc::EINVAL),
            libc::FUTEX_WAIT_BITSET | libc::FUTEX_WAKE_BITSET if third as u32 == 0 => {
                fail(libc::EINVAL)
            }
            libc::FUTEX_WAIT | libc::FUTEX_WAIT_BITSET if self.thread().call.wait.is_some() => {
                self.continue_futex_wait()
            }
            libc::FUTEX_WAIT => {
                self.futex_wait(address, value as u32, ANY, self.tracee.read_time(timeout, 1)?)
            }
            libc::FUTEX_WAIT_BITSET => {
                let now = self.clock.read(clock)?;
                let timeout = self.tracee.read_time(timeout, 1)?.map(|end| end.saturating_sub(now));
                self.futex_wait(address, value as u32, third as u32, timeout)
            }
            // Linux wakes one waiter even if it is asked for none.
            libc::FUTEX_WAKE => Ok(self.wake(address, ANY, count(value).max(1), None)),
            libc::FUTEX_WAKE_BITSET => {
                Ok(self.wake(address, third as u32, count(value).max(1), None))
            }
            libc::FUTEX_CMP_REQUEUE if self.tracee.read_u32(address)? != third as u32 => {
                fail(libc::EAGAIN)
            }
            libc::FUTEX_REQUEUE | libc::FUTEX_CMP_REQUEUE => {
                let woken = self.wake(address, ANY, count(value), None);
                Ok(woken + self.wake(address, ANY, count(timeout), Some(other)))
            }
            operation => unsupported(format!("with the operation {operation}")),
        }
    }

    fn futex_wait(
        &mut self,
        address: u64,
        expected: u32,
        bits: u32,
        timeout: Option<u64>,
    ) -> Reply {
        if self.tracee.read_u32(address)? != expected {
            return fail(libc::EAGAIN);
        }
        self.scheduler.futex_waits += 1;
        let wait = Wait::Futex { address, bits, arrival: self.scheduler.futex_waits };
        if timeout.is_none() {
            return Err(self.block(wait));
        }
        self.sleep(wait, timeout).and(fail(libc::ETIMEDOUT))
    }

    fn continue_futex_wait(&mut self) -> Reply {
        let call = &self.thread().call;
        match (call.wait, call.deadline) {
            (Some(wait @ Wait::Futex { .. }), None) => Err(self.block(wait)),
            (Some(wait @ Wait::Futex { .. }), Some(_)) => {
                self.sleep(wait, None).and(fail(libc::ETIMEDOUT))
            }
            _ => Ok(0),
        }
    }

    /// Wakes the threads that have waited longest for a futex, or moves them to another futex.
    fn wake(&mut self, futex: u64, wanted: u32, most: usize, move_to: Option<u64>) -> u64 {
        let waits = self.threads.values_mut().filter_map(|thread| thread.call.wait.as_mut());
        let matching = waits.filter_map(|wait| match *wait {
            Wait::Futex { address, bits, arrival } if address == futex && bits & wanted != 0 => {
                Some((arrival, bits, wait))
            }
            _ => None,
        });
        let mut waiters: Vec<_> = matching.collect();
        waiters.sort_unstable_by_key(|(arrival, ..)| *arrival);
        waiters.truncate(most);
        let count = waiters.len() as u64;
        for (arrival, bits, wait) in waiters {
            *wait = move_to.map_or(Wait::Woken, |address| Wait::Futex { address, bits, arrival });
        }
        count
    }

    pub(super) fn execve(&mut self, path: u64, arguments: u64, environment: u64) -> Reply {
        let (_, path) = self.path(libc::AT_FDCWD as u64, path)?;
        self.execute(&path, self.strings(arguments)?, &self.strings(environment)?)?;
        // The registers are new, but the trace should still name this call.
        self.thread_mut().registers.orig_rax = libc::SYS_execve as u64;
        Ok(0)
    }

    /// Reads an array of strings that ends with a null pointer.
    fn strings(&self, mut array: u64) -> Reply<Vec<String>> {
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

const fn segment_base(address: u64) -> Reply {
    if address < GUEST_END { Ok(address) } else { fail(libc::EPERM) }
}
