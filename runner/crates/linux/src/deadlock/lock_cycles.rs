//! Finds threads that are deadlocked on glibc's mutexes, even while other threads keep running.
//!
//! A futex does not say who will wake it, but these mutexes record their owner beside it. So does a read-write lock
//! while a writer holds it, which then counts as a mutex here.

use std::collections::{BTreeMap, BTreeSet};

use crate::abi::int;
use crate::address_space::{MemoryBacking, MemoryLocation};
use crate::guest::Guest;
use crate::thread::{Thread, Tid, WaitCondition};
use crate::tracee::Registers;

/// The operation with which glibc waits for anything but an ordinary mutex.
const ABSOLUTE_WAIT: i32 = libc::FUTEX_WAIT_BITSET | libc::FUTEX_CLOCK_REALTIME;

/// The value of a mutex's futex while threads may be waiting for it.
const CONTENDED: u32 = 2;

/// The value of either futex of a read-write lock while threads wait for its writer.
const AWAITS_WRITER: u32 = 3;

/// The bits `PTHREAD_RWLOCK_WRPHASE` and `PTHREAD_RWLOCK_WRLOCKED` of `__readers`.
const WRITE_LOCKED: u64 = 3;

/// The bits of `__kind` for the type, sharing between processes, and lock elision. Any other bit means a robust mutex or a
/// priority protocol, which use their futex differently.
const ORDINARY_KINDS: u64 = 3 | 128 | 256 | 512;

/// Returns the owner of a contended mutex, or `None` if the words are anything else. `<bits/struct_mutex.h>` has the layout.
fn owner(words: [u64; 5]) -> Option<Tid> {
    let [lock_and_count, owner_and_users, kind_and_spins, 0, 0] = words else { return None };
    let is_mutex = lock_and_count as u32 == CONTENDED
        && owner_and_users >> 32 > 0
        && (kind_and_spins & !ORDINARY_KINDS) as u32 == 0;
    Some(owner_and_users as Tid).filter(|owner| is_mutex && *owner != 0)
}

/// Like [`owner`], for a read-write lock. `<bits/struct_rwlock.h>` has the layout.
fn writer(words: [u64; 6]) -> Option<Tid> {
    let [readers_and_writers, _futexes, 0, writer_and_shared, 0, 0] = words else { return None };
    let is_locked =
        readers_and_writers & WRITE_LOCKED == WRITE_LOCKED && writer_and_shared >> 32 <= 1;
    Some(writer_and_shared as Tid).filter(|writer| is_locked && *writer != 0)
}

/// Returns the members of a cycle, in a graph that maps each thread to the one that it waits for.
fn find_cycle(mut waits: BTreeMap<Tid, Tid>) -> Option<Vec<Tid>> {
    while let Some((first, mut next)) = waits.pop_first() {
        let mut path = vec![first];
        while let Some(after) = waits.remove(&next) {
            path.push(std::mem::replace(&mut next, after));
        }
        if let Some(start) = path.iter().position(|tid| *tid == next) {
            return Some(path.split_off(start));
        }
    }
    None
}

/// Returns the futex on which a thread waits without a timeout.
const fn awaited_futex(thread: &Thread) -> Option<MemoryLocation> {
    match (thread.call.wait, thread.call.deadline) {
        (Some(WaitCondition::Futex { location, .. }), None) => Some(location),
        _ => None,
    }
}

impl Guest {
    /// Returns the stacks of threads that wait for each other's locks, or did so when their process ended. They are lines to
    /// append to a message.
    #[must_use]
    pub fn find_lock_cycle(&self) -> Option<String> {
        self.current_lock_cycle().or_else(|| self.past_lock_cycle.clone())
    }

    /// Call this before a process ends or executes another program, which would destroy the evidence.
    pub(crate) fn remember_lock_cycle(&mut self) {
        if self.past_lock_cycle.is_none() {
            self.past_lock_cycle = self.current_lock_cycle();
        }
    }

    fn current_lock_cycle(&self) -> Option<String> {
        // POSIX does not define the use of a mutex as a semaphore, but it works, and then the owner means nothing.
        let relockers = self.threads.values().filter(|it| it.has_relocked_mutex);
        let exempt_processes = BTreeSet::from_iter(relockers.map(|it| it.pid));
        let mut waits = BTreeMap::new();
        let threads = self.threads.iter().filter(|(_, it)| !exempt_processes.contains(&it.pid));
        for (&tid, thread) in threads {
            let Some(futex) = awaited_futex(thread) else { continue };
            let is_private = matches!(futex.backing, MemoryBacking::Private(_));
            // After `fork`, the child's copy of a mutex can name a thread of the parent, which cannot unlock that copy.
            let can_unlock = |owner: &Thread| !is_private || owner.pid == thread.pid;
            if let Some(owner) = self.owner_of_awaited_mutex(thread).filter(|owner| *owner != tid)
                && self.threads.get(&owner).is_some_and(can_unlock)
            {
                waits.insert(tid, owner);
                waits.extend(self.joined_by(owner).map(|joined| (owner, joined)));
            }
        }
        Some(self.stacks_of(&find_cycle(waits)?))
    }

    /// Given a thread that is in the call `futex`, returns the owner of the mutex that it is trying to lock.
    pub(crate) fn owner_of_awaited_mutex(&self, thread: &Thread) -> Option<Tid> {
        let Registers { rdi: futex, rsi: operation, rdx: expected, .. } = thread.registers;
        let tracee = &self.find_process(thread.pid)?.tracee;
        match (int(operation) & !libc::FUTEX_PRIVATE_FLAG, expected as u32) {
            (libc::FUTEX_WAIT, CONTENDED) => owner(tracee.read_words(futex).ok()?),
            // Both futexes are in the second word.
            (ABSOLUTE_WAIT, AWAITS_WRITER) => {
                writer(tracee.read_words((futex & !7).checked_sub(8)?).ok()?)
            }
            _ => None,
        }
    }

    /// If `waiter` is in `pthread_join`, returns the thread that it is joining.
    fn joined_by(&self, waiter: Tid) -> Option<Tid> {
        let futex = awaited_futex(&self.threads[&waiter])?;
        self.threads.iter().find(|(_, it)| it.wakes_on_exit(futex)).map(|(tid, _)| *tid)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cycle_excludes_the_threads_that_only_wait_for_it() {
        assert_eq!(find_cycle([(1, 2), (2, 3), (4, 2)].into()), None);
        assert_eq!(find_cycle([(1, 2), (3, 5), (4, 5), (5, 4)].into()), Some(vec![5, 4]));
    }
}
