//! Tells a thread that waits for a lock from one that waits for work, by the way in which its library uses the futex.
//!
//! This needs no symbols, except for an unusual build of `parking_lot`.

use std::ops::RangeInclusive;

use super::mutexes::{ABSOLUTE_WAIT, CONTENDED};
use super::parking_lot;
use crate::abi::int;
use crate::address_space::MemoryLocation;
use crate::guest::Guest;
use crate::thread::{Thread, Tid, WaitCondition};
use crate::tracee::{Registers, Tracee};

/// `FUTEX_WAITERS` with a thread's ID, a number of readers or `EBUSY`. Robust mutexes and the locks of musl have these values.
const HELD_WITH_WAITERS: RangeInclusive<u32> = 0x8000_0001..=0x803f_ffff;

/// The plausible numbers of threads that hold or await one lock.
const THREAD_COUNTS: RangeInclusive<u32> = 1..=1_024;

/// The parts of the state of Rust's `RwLock`; see `std/src/sys/sync/rwlock/futex.rs`.
const WRITE_LOCKED: u32 = (1 << 30) - 1;
const READERS_WAITING: u32 = 1 << 30;
const WRITERS_WAITING: u32 = 1 << 31;

/// A thread that waits on a futex without a timeout.
#[derive(Clone, Copy)]
pub(super) struct FutexWait<'a> {
    pub(super) tid: Tid,
    pub(super) thread: &'a Thread,
    pub(super) futex: MemoryLocation,
}

impl<'a> FutexWait<'a> {
    pub(super) const fn of(tid: Tid, thread: &'a Thread) -> Option<Self> {
        match (thread.call.wait, thread.call.deadline) {
            (Some(WaitCondition::Futex { location, .. }), None) => {
                Some(Self { tid, thread, futex: location })
            }
            _ => None,
        }
    }
}

impl Guest {
    /// Call this for each `FUTEX_WAKE`. Rust's `Condvar` counts its notifications in its futex, so after the second it looks
    /// like a contended `Mutex`. But a mutex is unlocked when it wakes a thread.
    pub(crate) fn classify_woken_futex(&mut self, address: u64) {
        let futex = self.location_of(address);
        if self.tracee.read_u32(address).is_ok_and(|value| value == CONTENDED) {
            self.lock_watch.condition_variables.insert(futex);
        } else {
            self.lock_watch.condition_variables.remove(&futex);
        }
    }

    /// Whether `wait`, which is one of `all` the waits of its process, is for a mutex or a read-write lock.
    pub(super) fn is_for_lock(
        &self,
        wait: &FutexWait<'_>,
        all: &[FutexWait<'_>],
        tracee: &Tracee,
    ) -> bool {
        let Registers { rdi: address, rsi: operation, rdx: expected, .. } = wait.thread.registers;
        match (int(operation) & !libc::FUTEX_PRIVATE_FLAG, expected as u32) {
            _ if self.owner_of_awaited_mutex(wait.thread).is_some() => true,
            (libc::FUTEX_WAIT | ABSOLUTE_WAIT, value) if HELD_WITH_WAITERS.contains(&value) => true,
            (ABSOLUTE_WAIT, CONTENDED) => awaits_glibc_readers(tracee, address),
            (libc::FUTEX_WAIT, u32::MAX) => awaits_musl_writer(tracee, address, int(operation)),
            (libc::FUTEX_WAIT, 1) => parking_lot::awaits_lock(tracee, wait.thread),
            // The remaining cases are those of Rust's standard library, where this value means a parked thread.
            (libc::FUTEX_WAIT_BITSET, u32::MAX) => false,
            (libc::FUTEX_WAIT_BITSET, value) => {
                value == CONTENDED && !self.lock_watch.condition_variables.contains(&wait.futex)
                    || value == WRITE_LOCKED | READERS_WAITING
                    || is_rust_writer(tracee, address, all)
            }
            _ => false,
        }
    }
}

/// Whether the futex is `__wrphase_futex` of a lock that readers hold. `<bits/struct_rwlock.h>` has the layout.
fn awaits_glibc_readers(tracee: &Tracee, futex: u64) -> bool {
    const WRITER_IN_READ_PHASE: u64 = 2;
    const READER_SHIFT: u32 = 3;
    let Ok([readers, futexes, 0, _, 0, 0]) = tracee.read_words(futex.wrapping_sub(8)) else {
        return false;
    };
    readers & 3 == WRITER_IN_READ_PHASE
        && THREAD_COUNTS.contains(&(readers as u32 >> READER_SHIFT))
        && matches!(futexes >> 32, 1 | 3)
}

/// In musl, the number of waiters follows the futex. The next field tells a read-write lock from a semaphore: a lock
/// stores 128 there if processes share it, whereas a semaphore stores 128 if they do not.
fn awaits_musl_writer(tracee: &Tracee, futex: u64, operation: i32) -> bool {
    tracee.read_words(futex + 4).is_ok_and(|[fields]| {
        THREAD_COUNTS.contains(&(fields as u32))
            && (fields >> 32) as i32 == !operation & libc::FUTEX_PRIVATE_FLAG
    })
}

/// A writer waits on a counter that follows the state of the lock.
fn is_rust_writer(tracee: &Tracee, futex: u64, all: &[FutexWait<'_>]) -> bool {
    let address = futex.wrapping_sub(4);
    tracee.read_u32(address).is_ok_and(|state| {
        let holders = state & WRITE_LOCKED;
        state & WRITERS_WAITING != 0
            && (holders == WRITE_LOCKED || THREAD_COUNTS.contains(&holders))
            && (state & READERS_WAITING == 0
                || all.iter().any(|it| it.thread.registers.rdi == address))
    })
}
