//! The stopped processes from which a worker forks programs that have already started.
//!
//! They belong to the worker's thread, because no other may control them. Like all tracees, they are killed by the host
//! when that thread ends, however it ends.

use std::cell::RefCell;
use std::collections::VecDeque;
use std::rc::Rc;

use nix::sched::{sched_getaffinity, sched_setaffinity};

use super::Tracee;
use super::pinning::THIS_THREAD;
use super::recording::Exchange;
use super::watchdog::{Watchdog, resident_pages};
use crate::abi::PAGE;

/// The limits for each worker. The bytes include the recordings.
const MAX_SNAPSHOTS: usize = 32;
const MAX_BYTES: usize = 256 << 20;
const MAX_SEEN_KEYS: usize = 256;

thread_local! {
    /// The most recently used snapshot is first.
    static SNAPSHOTS: RefCell<Vec<Rc<Snapshot>>> = const { RefCell::new(Vec::new()) };
    /// The most recently seen key is first.
    static SEEN_KEYS: RefCell<VecDeque<u64>> = const { RefCell::new(VecDeque::new()) };
}

/// A process at the end of its start, and the exchanges that led there.
pub(super) struct Snapshot {
    pub(super) key: u64,
    pub(super) exchanges: Vec<Exchange>,
    process: Tracee,
    size: usize,
}

impl Snapshot {
    /// Notes a key, and returns whether this worker has seen it lately.
    pub(super) fn is_repeated(key: u64) -> bool {
        SEEN_KEYS.with_borrow_mut(|keys| {
            let is_repeated = keys.contains(&key);
            keys.push_front(key);
            keys.truncate(MAX_SEEN_KEYS);
            is_repeated
        })
    }

    pub(super) fn find(key: u64) -> Option<Rc<Self>> {
        SNAPSHOTS.with_borrow_mut(|all| {
            let position = all.iter().position(|it| it.key == key)?;
            all[..=position].rotate_right(1);
            Some(all[0].clone())
        })
    }

    /// Keeps a fork of `tracee`, if the host and the limits allow that.
    pub(super) fn keep(key: u64, exchanges: Vec<Exchange>, tracee: &Tracee) {
        let Ok(mut process) = tracee.fork() else { return };
        // A snapshot never runs the program, so it needs neither a core nor a watchdog.
        (process.core, process.is_snapshot) = (None, true);
        process.watchdog.replace(Some(Watchdog::idle())).and_then(Watchdog::stop);
        let Some(pages) = resident_pages(process.host_pid.get()) else { return };
        let size = (pages * PAGE) as usize + exchanges.iter().map(Exchange::size).sum::<usize>();
        SNAPSHOTS.with_borrow_mut(|all| {
            all.retain(|it| it.key != key);
            all.insert(0, Rc::new(Self { key, exchanges, process, size }));
            let mut room = MAX_BYTES;
            all.retain(|it| room.checked_sub(it.size).inspect(|rest| room = *rest).is_some());
            all.truncate(MAX_SNAPSHOTS);
        });
    }

    /// Replaces the real process of `tracee` with a fork of the snapshot. Returns `false` if that is not possible, for
    /// example because the host has killed the snapshot to free memory.
    pub(super) fn restore(&self, tracee: &Tracee) -> bool {
        let Some(Ok(fork)) = self.process.is_alive().then(|| self.process.fork()) else {
            SNAPSHOTS.with_borrow_mut(|all| all.retain(|it| it.key != self.key));
            return false;
        };
        // The worker may have moved to another core. A process that fails to follow it is only slower.
        let _ = sched_getaffinity(THIS_THREAD)
            .and_then(|cores| sched_setaffinity(fork.host_pid.get(), &cores));
        tracee.host_pid.swap(&fork.host_pid);
        tracee.watchdog.swap(&fork.watchdog);
        tracee.known_registers.set(None);
        true
    }
}
