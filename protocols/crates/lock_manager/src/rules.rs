//! The rules on which the locks rest. Each begins with its reason and the correct line; the flaws that break it follow.

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::wire::{Locks, Owner, Record, Timer};
use super::{LockManager, Manager, Store};

impl Manager {
    /// A repeated request does not prolong the lease: the worker may receive nothing, and ask for ever.
    #[track_caller]
    pub(super) fn hear_again(&self, cx: &mut Context<LockManager>, owner: Owner) {
        if self.flaw == Some(Flaw::WaitsForTheDeaf) {
            cx.set_timer(Timer::Lease(owner), self.config.lease);
        }
    }

    /// An owner that would wait for itself gives way: the owners of a circle wait for each other for ever.
    pub(super) fn gives_way(&self, is_circle: bool) -> bool {
        is_circle && self.flaw != Some(Flaw::NoCircleCheck)
    }

    /// The first request is served first, so that each is served in the end.
    pub(super) fn queue_up(queue: &mut VecDeque<Owner>, owner: Owner, flaw: Option<Flaw>) {
        queue.push_back(owner);
        if flaw == Some(Flaw::NewcomersFirst) {
            queue.rotate_right(1);
        }
    }

    /// A grant is on disk before the worker hears of it: after a crash, no token may be used again.
    #[track_caller]
    pub(super) fn persist(&self, cx: &mut Context<LockManager>, granted: Record) {
        cx.write(granted);
        if self.flaw != Some(Flaw::GrantNotDurable) {
            cx.flush();
        }
    }

    /// The locks of a worker that is silent for a whole lease are free again: it may have crashed for good.
    #[track_caller]
    pub(super) fn reclaim(&mut self, cx: &mut Context<LockManager>, owner: Owner) {
        if self.flaw != Some(Flaw::WaitsForTheDead) {
            self.release_all(cx, owner);
        }
    }
}

impl Store {
    /// A read makes older tokens stale, as a write does: the worker will write what follows from it.
    #[track_caller]
    pub(super) fn fence_read(&mut self, cx: &mut Context<LockManager>, locks: &Locks) {
        let is_news = locks.iter().any(|(key, token)| self.fences.get(key) != Some(token));
        if is_news && self.flaw != Some(Flaw::ReadsDoNotFence) {
            self.fence(cx, locks);
            cx.flush();
        }
    }

    /// Remembers tokens, also after a crash, which makes older ones stale.
    #[track_caller]
    pub(super) fn fence(&mut self, cx: &mut Context<LockManager>, locks: &Locks) {
        if self.flaw != Some(Flaw::FencesInMemory) {
            cx.write(Record::Fenced(locks.clone()));
        }
        self.fences.extend(locks.iter().copied());
    }

    /// A transaction is executed once, through whichever workers its client retries it.
    pub(super) fn is_done(&self, id: RequestId) -> bool {
        self.done.is_past(id) && self.flaw != Some(Flaw::DoesItTwice)
    }

    /// The store rejects stale tokens: the lease of such a worker is over, and another one has its locks.
    pub(super) fn rejects(&self, is_stale: bool) -> bool {
        is_stale && self.flaw != Some(Flaw::NoFencing)
    }
}
