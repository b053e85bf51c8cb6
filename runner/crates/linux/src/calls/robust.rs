//! Robust mutexes, which the kernel marks as abandoned when their owner ends; see set_robust_list(2).

use bytemuck::{Pod, Zeroable};

use super::futex::ANY;
use crate::abi::GuestPtr;
use crate::guest::Guest;
use crate::termination::{SyscallResult, fail};
use crate::thread::Tid;

/// `ROBUST_LIST_LIMIT`, which protects against a circular list.
const LONGEST_LIST: usize = 2_048;

/// `struct robust_list_head`.
#[derive(Clone, Copy, Pod, Zeroable)]
#[repr(C)]
pub(super) struct ListHead {
    first: u64,
    futex_offset: i64,
    /// The entry that is being added or removed, or 0.
    pending: u64,
}

impl Guest {
    pub(super) fn set_robust_list(
        &mut self,
        head: GuestPtr<ListHead>,
        size: usize,
    ) -> SyscallResult {
        if size != size_of::<ListHead>() {
            return fail(libc::EINVAL);
        }
        self.thread_mut().robust_list = head.address;
        Ok(0)
    }

    pub(crate) fn release_robust_mutexes_of_process(&mut self) {
        let own = self.threads.iter().filter(|(_, thread)| thread.pid == self.process.pid);
        for tid in own.map(|(tid, _)| *tid).collect::<Vec<_>>() {
            self.release_robust_mutexes(tid);
        }
    }

    /// Releases the mutexes of a thread of the current process. Like Linux, this stops silently at an invalid pointer.
    pub(super) fn release_robust_mutexes(&mut self, tid: Tid) {
        let address = self.threads[&tid].robust_list;
        let Ok(head) = self.tracee.load::<ListHead>(address.into()) else { return };
        // The lowest bit of each pointer is a flag.
        let entries = std::iter::successors(Some(head.first), |entry| {
            self.tracee.load((entry & !1).into()).ok()
        });
        let entries: Vec<u64> =
            entries.take_while(|entry| *entry != address).take(LONGEST_LIST).collect();
        for entry in entries.into_iter().chain([head.pending]).filter(|entry| *entry != 0) {
            if self
                .abandon((entry & !1).wrapping_add_signed(head.futex_offset).into(), tid)
                .is_err()
            {
                return;
            }
        }
    }

    fn abandon(&mut self, futex: GuestPtr<u32>, owner: Tid) -> SyscallResult<()> {
        let value = self.tracee.load(futex)?;
        let is_held = value & libc::FUTEX_TID_MASK == owner;
        if is_held {
            self.tracee.store(futex, value & libc::FUTEX_WAITERS | libc::FUTEX_OWNER_DIED)?;
        }
        // The value is 0 if the owner ended between unlocking the mutex and waking a waiter.
        if is_held || value == 0 {
            self.wake(futex.address, ANY, 1, None);
        }
        Ok(())
    }
}
