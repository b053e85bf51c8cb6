//! Finds threads that wait forever for glibc's mutexes, even while other threads keep running.
//!
//! A futex does not say who will wake it, but these mutexes record their owner beside it. So does a read-write lock
//! while a writer holds it, which then counts as a mutex here.

use std::collections::{BTreeMap, BTreeSet};

use sim_probe::programs::{MutexDeadlock, MutexDeadlockKind};

use crate::abi::int;
use crate::address_space::MemoryBacking;
use crate::guest::Guest;
use crate::thread::{Thread, Tid, WaitCondition};
use crate::tracee::Registers;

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

impl Guest {
    /// Returns threads that can never get the mutex that they are waiting for, or that waited for each other when they ended.
    #[must_use]
    pub fn find_mutex_deadlock(&self) -> Option<MutexDeadlock> {
        self.earlier_deadlock.clone().or_else(|| self.current_mutex_deadlock())
    }

    /// Call this before a process ends. Only a cycle counts, because a program may block its other threads while it shuts down.
    pub(crate) fn remember_mutex_deadlock(&mut self) {
        self.earlier_deadlock =
            self.find_mutex_deadlock().filter(|it| it.kind == MutexDeadlockKind::Cycle);
    }

    fn current_mutex_deadlock(&self) -> Option<MutexDeadlock> {
        // POSIX does not define the use of a mutex as a semaphore, but it works, and then the owner means nothing.
        let relockers = self.threads.values().filter(|it| it.has_relocked_mutex);
        let exempt_processes = BTreeSet::from_iter(relockers.map(|it| it.pid));
        let (mut waits, mut single) = (BTreeMap::new(), None);
        for (&tid, thread) in self.threads.iter().filter(|(_, it)| it.call.deadline.is_none()) {
            let Some(WaitCondition::Futex { location, .. }) = thread.call.wait else { continue };
            let is_private = matches!(location.backing, MemoryBacking::Private(_));
            // After `fork`, a copy of a mutex can name a thread of the parent.
            let can_unlock = |owner: &Thread| !is_private || owner.pid == thread.pid;
            match self.owner_of_awaited_mutex(thread) {
                Some(_) if exempt_processes.contains(&thread.pid) => {}
                Some(owner) if owner == tid => single = Some((MutexDeadlockKind::Relocked, tid)),
                Some(owner) if self.threads.get(&owner).is_some_and(can_unlock) => {
                    waits.insert(tid, owner);
                    waits.extend(self.joined_by(owner).map(|joined| (owner, joined)));
                }
                Some(_) => single = Some((MutexDeadlockKind::Abandoned, tid)),
                None => {}
            }
        }
        let cycle = find_cycle(waits).map(|threads| (MutexDeadlockKind::Cycle, threads));
        let (kind, threads) = cycle.or_else(|| single.map(|(kind, tid)| (kind, vec![tid])))?;
        Some(MutexDeadlock::new(kind, self.stacks_of_threads(&threads)))
    }

    /// Given a thread that is in the call `futex`, returns the owner of the mutex that it is trying to lock.
    pub(crate) fn owner_of_awaited_mutex(&self, thread: &Thread) -> Option<Tid> {
        const ABSOLUTE_WAIT: i32 = libc::FUTEX_WAIT_BITSET | libc::FUTEX_CLOCK_REALTIME;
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

    /// Returns the thread whose end `waiter` is awaiting without a timeout.
    fn joined_by(&self, waiter: Tid) -> Option<Tid> {
        let call = &self.threads[&waiter].call;
        let (Some(WaitCondition::Futex { location, .. }), None) = (call.wait, call.deadline) else {
            return None;
        };
        self.threads.iter().find(|(_, it)| it.wakes_on_exit(location)).map(|(tid, _)| *tid)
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
