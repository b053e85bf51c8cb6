//! Follows the threads that wait for a lock, to find those that never get it.
//!
//! Most locks do not record their owner, so no single moment proves a deadlock. The run has to continue instead, until each
//! of the locks has been released.

use std::collections::{BTreeMap, BTreeSet};
use std::io;

use sim_core::Duration;
use sim_probe::programs::{MutexDeadlock, MutexDeadlockKind};

use super::futex_locks::FutexWait;
use super::goroutines::{self, WaitingGoroutine};
use super::python;
use crate::address_space::{MemoryBacking, MemoryLocation};
use crate::debug::StackOwner;
use crate::guest::Guest;
use crate::process::Process;
use crate::thread::Tid;

/// A thread that is waiting when its process ends may have been about to get its lock. It is only suspected after half of the
/// run so far, within these limits.
const MIN_LONG_WAIT: Duration = Duration::from_millis(100);
const MAX_LONG_WAIT: Duration = Duration::from_secs(1);

/// Decides whether a thread may wait forever, given either its name or the function that takes the lock.
pub type LockWaitFilter<'a> = &'a dyn Fn(&str) -> bool;

/// What a machine has observed of its programs' locks.
#[derive(Default)]
pub(crate) struct LockWatch {
    /// The waits by their process, and by the ID of their thread or the address of their goroutine.
    waits: BTreeMap<(Tid, u64), LockWait>,
    /// The futexes that are known to be condition variables, although they have the value of a contended mutex.
    pub(super) condition_variables: BTreeSet<MemoryLocation>,
    /// A finding that does not depend on the current threads.
    finding: Option<MutexDeadlock>,
}

struct LockWait {
    pid: Tid,
    waiter: Waiter,
    lock: MemoryLocation,
    stack: StackOwner,
    first_seen: u64,
    is_allowed: bool,
}

enum Waiter {
    Thread { tid: Tid, wake_ups: u64 },
    Goroutine(WaitingGoroutine),
}

impl Waiter {
    fn id(&self) -> u64 {
        match self {
            Self::Thread { tid, .. } => u64::from(*tid),
            Self::Goroutine(goroutine) => goroutine.address,
        }
    }
}

impl Guest {
    /// Begins to follow the threads that are now waiting for a lock without a timeout, except those that `allowed` accepts.
    pub fn watch_lock_waits(&mut self, allowed: Option<LockWaitFilter<'_>>) {
        self.forget_ended_waits();
        let checks_goroutines = !allowed.is_some_and(|accepts| accepts(goroutines::LABEL));
        let found = self.processes().map(|process| self.lock_waits_of(process, checks_goroutines));
        let found = found.collect::<io::Result<Vec<_>>>().unwrap_or_else(|error| {
            let finding = MutexDeadlock::new(MutexDeadlockKind::Unreadable, format!("\n{error}"));
            self.lock_watch.finding.get_or_insert(finding);
            Vec::new()
        });
        for mut wait in found.into_iter().flatten() {
            let key = (wait.pid, wait.waiter.id());
            if !self.lock_watch.waits.contains_key(&key) {
                wait.is_allowed = allowed.is_some_and(|accepts| {
                    self.names_of_waiter(&wait.stack).iter().any(|it| accepts(it))
                });
                self.lock_watch.waits.insert(key, wait);
            }
        }
    }

    /// Returns whether a thread that is being [followed](Self::watch_lock_waits) is still waiting.
    pub fn has_lock_waits(&mut self) -> bool {
        self.forget_ended_waits();
        self.lock_watch.waits.values().any(|it| !it.is_allowed)
    }

    /// Stops following all threads.
    pub fn forget_lock_waits(&mut self) {
        self.lock_watch.waits.clear();
    }

    /// Returns threads that wait for each other, or that did not get their lock before their process exited.
    #[must_use]
    pub fn find_mutex_deadlock(&self) -> Option<MutexDeadlock> {
        self.find_mutex_cycle().or_else(|| self.lock_watch.finding.clone())
    }

    /// Returns the stacks of the threads that are being followed, as lines to append to a message.
    #[must_use]
    pub fn stacks_of_lock_waits(&self) -> String {
        let waits = self.lock_watch.waits.values().filter(|it| !it.is_allowed);
        self.stacks_of(waits.map(|it| &it.stack))
    }

    /// Records the deadlocks of the current process. Call this before it ends or executes another program.
    pub(crate) fn remember_deadlock(&mut self) {
        self.forget_ended_waits();
        let (pid, now) = (self.process.pid, self.clock.now);
        let own = self.lock_watch.waits.values().filter(|it| it.pid == pid && !it.is_allowed);
        let limit = (now / 2).clamp(MIN_LONG_WAIT.as_nanos(), MAX_LONG_WAIT.as_nanos());
        let long = Vec::from_iter(own.filter(|it| now.saturating_sub(it.first_seen) >= limit));
        if self.lock_watch.finding.is_none() {
            self.lock_watch.finding = self.find_mutex_cycle().or_else(|| {
                let stacks = self.stacks_of(long.iter().map(|it| &it.stack));
                (!long.is_empty()).then(|| MutexDeadlock::new(MutexDeadlockKind::Abandoned, stacks))
            });
        }
        self.lock_watch.waits.retain(|_, it| it.pid != pid);
    }

    /// A lock need not be fair, so once one thread has got it, the others of its process are not followed either.
    fn forget_ended_waits(&mut self) {
        let ended = self.lock_watch.waits.values().filter(|wait| !self.still_waits(wait));
        let released = BTreeSet::from_iter(ended.map(|wait| (wait.pid, wait.lock)));
        self.lock_watch.waits.retain(|_, wait| !released.contains(&(wait.pid, wait.lock)));
    }

    fn still_waits(&self, wait: &LockWait) -> bool {
        match &wait.waiter {
            Waiter::Thread { tid, wake_ups } => self.threads.get(tid).is_some_and(|thread| {
                // A signal can also end the wait, for example with an exception in Python.
                let has_other_wait = thread.call.wait.is_some()
                    && FutexWait::of(*tid, thread).is_none_or(|it| it.futex != wait.lock);
                thread.futex_wake_ups == *wake_ups && !has_other_wait
            }),
            Waiter::Goroutine(goroutine) => {
                self.find_process(wait.pid).is_some_and(|it| goroutine.still_waits(&it.tracee))
            }
        }
    }

    fn lock_waits_of(
        &self,
        process: &Process,
        checks_goroutines: bool,
    ) -> io::Result<Vec<LockWait>> {
        let threads = Vec::from_iter(self.threads.iter().filter(|(_, it)| it.pid == process.pid));
        let futex_waits =
            Vec::from_iter(threads.iter().filter_map(|(tid, it)| FutexWait::of(**tid, it)));
        // Go's runtime always has several threads.
        if futex_waits.is_empty() && threads.len() < 2 {
            return Ok(Vec::new());
        }
        let (tracee, mut found) = (&*process.tracee, Vec::new());
        let runs_python = process.memory.borrow().traps.has_cpython();
        if !futex_waits.is_empty() {
            python::require_known_objects(process)?;
        }
        for wait in &futex_waits {
            let FutexWait { tid, thread, futex } = *wait;
            let waiter = Waiter::Thread { tid, wake_ups: thread.futex_wake_ups };
            if runs_python && let Some(functions) = python::callers_of_lock(tracee, thread) {
                let label = thread.label(tid);
                found.push((waiter, futex, StackOwner::Runtime { label, functions }));
            } else if self.is_for_lock(wait, &futex_waits, tracee) {
                found.push((waiter, futex, StackOwner::Thread(tid)));
            }
        }
        let goroutines = if checks_goroutines {
            goroutines::waiting_for_locks(process, threads.iter().map(|(_, it)| *it))?
        } else {
            Vec::new()
        };
        for (goroutine, functions) in goroutines {
            let stack = StackOwner::Runtime { label: goroutines::LABEL.into(), functions };
            let lock = MemoryLocation {
                backing: MemoryBacking::Private(process.pid),
                offset: goroutine.semaphore,
            };
            found.push((Waiter::Goroutine(goroutine), lock, stack));
        }
        let (pid, first_seen) = (process.pid, self.clock.now);
        let wait = |(waiter, lock, stack)| LockWait {
            pid,
            waiter,
            lock,
            stack,
            first_seen,
            is_allowed: false,
        };
        Ok(found.into_iter().map(wait).collect())
    }
}
