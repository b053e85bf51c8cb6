//! The `futex` system call. Futexes in shared memory work across processes.

use crate::abi::int;
use crate::guest::Guest;
use crate::names;
use crate::termination::{SyscallResult, fail, unsupported};
use crate::thread::{Tid, WaitCondition};

/// The bit set that matches every waiter (`FUTEX_BITSET_MATCH_ANY`).
pub(super) const ANY: u32 = u32::MAX;

impl Guest {
    pub(super) fn futex(&mut self, arguments: [u64; 6]) -> SyscallResult {
        let [address, operation, value, timeout, other, third] = arguments;
        let clock = match int(operation) & libc::FUTEX_CLOCK_REALTIME {
            0 => libc::CLOCK_MONOTONIC,
            _ => libc::CLOCK_REALTIME,
        };
        let count = |argument: u64| usize::try_from(int(argument)).unwrap_or(0);
        // `FUTEX_PRIVATE_FLAG` is ignored, because it is only an optimisation that lets the kernel skip looking up the
        // mapping.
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
                let end = self.tracee.read_time(timeout, 1)?;
                let timeout = end.map(|end| self.timeout_at(clock, end)).transpose()?;
                self.futex_wait(address, value as u32, third as u32, timeout)
            }
            // Linux wakes one waiter even if the requested count is 0.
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
            operation => unsupported(names::FUTEX.with(operation)),
        }
    }

    fn futex_wait(
        &mut self,
        address: u64,
        expected: u32,
        bits: u32,
        timeout: Option<u64>,
    ) -> SyscallResult {
        if self.tracee.read_u32(address)? != expected {
            return fail(libc::EAGAIN);
        }
        self.scheduler.futex_waits += 1;
        let wait = WaitCondition::Futex {
            location: self.location_of(address),
            bits,
            arrival: self.scheduler.futex_waits,
        };
        if timeout.is_none() {
            self.thread_mut().call.awaits_own_mutex =
                self.owner_of_awaited_mutex(self.thread()) == Some(self.current);
            return Err(self.block(wait));
        }
        self.sleep(wait, timeout).and(fail(libc::ETIMEDOUT))
    }

    fn continue_futex_wait(&mut self) -> SyscallResult {
        let call = &self.thread().call;
        match (call.wait, call.deadline) {
            (Some(wait @ WaitCondition::Futex { .. }), None) => Err(self.block(wait)),
            (Some(wait @ WaitCondition::Futex { .. }), Some(_)) => {
                self.sleep(wait, None).and(fail(libc::ETIMEDOUT))
            }
            _ => {
                let thread = self.thread_mut();
                thread.has_relocked_mutex |= thread.call.awaits_own_mutex;
                Ok(0)
            }
        }
    }

    /// Wakes threads that are waiting on a futex, or requeues them on another futex. The threads that have waited
    /// longest go first.
    pub(super) fn wake(
        &mut self,
        futex: u64,
        wanted: u32,
        max_waiters: usize,
        move_to: Option<u64>,
    ) -> u64 {
        let (futex, move_to) = (self.location_of(futex), move_to.map(|it| self.location_of(it)));
        let is_wanted = |tid: &Tid| matches!(self.threads[tid].call.wait, Some(WaitCondition::Futex { bits, .. }) if bits & wanted != 0);
        let waiters: Vec<Tid> =
            self.run_queue().futex_waiters(futex).filter(is_wanted).take(max_waiters).collect();
        for tid in &waiters {
            let thread = self.threads.get_mut(tid).expect("a waiting thread exists");
            match (&mut thread.call.wait, move_to) {
                (Some(WaitCondition::Futex { location, .. }), Some(target)) => *location = target,
                (wait, _) => *wait = Some(WaitCondition::Woken),
            }
        }
        waiters.len() as u64
    }
}
