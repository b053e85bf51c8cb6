//! The decisions on which the protocol's correctness depends.
//!
//! Each function makes one decision, and its comment explains why that decision matters. The correct behaviour comes
//! first, followed by deliberately wrong variants (*flaws*) that a scenario can enable.

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::wire::{HeldLocks, LockOwner, Record, Timer};
use super::{LockManagerNode, Manager, Store};

impl Manager {
    /// Handles a repeated request from a worker that already holds the lock. The lease must not be renewed, because a
    /// worker that can send but not receive messages would keep retrying, and so hold the lock forever.
    #[track_caller]
    pub(super) fn on_repeated_request(&self, cx: &mut Context<LockManagerNode>, owner: LockOwner) {
        if self.config.flaw == Some(Flaw::RetryRenewsLease) {
            cx.set_timer(Timer::Lease(owner), self.config.lease);
        }
    }

    /// Returns whether to deny a lock request. A request that would create a cycle in the wait-for graph must be
    /// denied, or the workers would deadlock.
    pub(super) fn must_deny(&self, is_cycle: bool) -> bool {
        is_cycle && self.config.flaw != Some(Flaw::NoDeadlockDetection)
    }

    /// Adds `owner` to the back of a lock's wait queue. Granting locks in FIFO order ensures that no request starves.
    pub(super) fn enqueue(queue: &mut VecDeque<LockOwner>, owner: LockOwner, flaw: Option<Flaw>) {
        queue.push_back(owner);
        if flaw == Some(Flaw::LifoWaitQueue) {
            queue.rotate_right(1);
        }
    }

    /// Writes a lock grant to disk and flushes it. This must happen before the grant is sent, so that its fencing token
    /// cannot be reused after a crash.
    #[track_caller]
    pub(super) fn persist(&self, cx: &mut Context<LockManagerNode>, granted: Record) {
        cx.write(granted);
        if self.config.flaw != Some(Flaw::GrantNotDurable) {
            cx.flush();
        }
    }

    /// Frees the locks of a worker whose lease has expired, since it may never come back.
    #[track_caller]
    pub(super) fn reclaim(&mut self, cx: &mut Context<LockManagerNode>, owner: LockOwner) {
        if self.config.flaw != Some(Flaw::LeasesNeverExpire) {
            self.release_all(cx, owner);
        }
    }
}

impl Store {
    /// Records the fencing tokens that accompany a read, as is done for a write. Otherwise, a former lock holder could
    /// still modify a key after the new holder has read it, but before the new holder has written to it.
    #[track_caller]
    pub(super) fn fence_read(&mut self, cx: &mut Context<LockManagerNode>, locks: &HeldLocks) {
        let is_new = locks.iter().any(|(key, token)| self.fences.get(key) != Some(token));
        if is_new && self.flaw != Some(Flaw::ReadsDoNotFence) {
            self.fence(cx, locks);
            cx.flush();
        }
    }

    /// Records the fencing tokens of `locks` both in memory and on disk, so that the store rejects older tokens even
    /// after a crash.
    #[track_caller]
    pub(super) fn fence(&mut self, cx: &mut Context<LockManagerNode>, locks: &HeldLocks) {
        if self.flaw != Some(Flaw::FencingTokensNotDurable) {
            cx.write(Record::Fenced(locks.clone()));
        }
        self.fences.extend(locks.iter().copied());
    }

    /// Returns whether a transaction has already been executed. It must run only once, even if it is retried through
    /// another worker.
    pub(super) fn is_done(&self, id: RequestId) -> bool {
        self.done.is_past(id) && self.flaw != Some(Flaw::RetryNotDeduplicated)
    }

    /// Returns whether to reject a request because its fencing token is stale. A stale token means that the worker's
    /// lease has expired and another worker has acquired the lock.
    pub(super) fn rejects(&self, is_stale: bool) -> bool {
        is_stale && self.flaw != Some(Flaw::NoFencing)
    }
}
