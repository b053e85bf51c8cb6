//! Examines the programs that are still running when a run is over.

use std::cell::RefCell;
use std::ops::Deref;

use sim_core::{NodeId, RequestId};
use sim_probe::programs::{MutexDeadlock, RunningMachine};
use tracing::Dispatch;

use super::Host;

/// A host that its node shares with the start-up of the cluster, and with the code that checks the run.
pub(in crate::servers::node) struct SharedHost(RefCell<Host>);

impl From<Host> for SharedHost {
    fn from(host: Host) -> Self {
        Self(host.into())
    }
}

impl Deref for SharedHost {
    type Target = RefCell<Host>;

    fn deref(&self) -> &RefCell<Host> {
        &self.0
    }
}

impl RunningMachine for SharedHost {
    fn stacks(&self) -> String {
        let host = self.borrow();
        let job = host.crash_test.job().or_else(|| host.phase.job());
        job.map(|job| host.guest.stacks(job)).unwrap_or_default()
    }

    fn is_pending(&self, request: RequestId) -> bool {
        self.borrow().pending_requests.contains(&request)
    }

    fn has_abandoned_request(&self) -> bool {
        self.borrow().guest.has_abandoned_request()
    }

    fn forget_replies_to(&self, peer: NodeId) {
        self.borrow_mut().guest.forget_replies_to(peer);
    }

    fn detect_dead_connections(&self) {
        self.borrow_mut().guest.detect_dead_connections();
    }

    fn watch_lock_waits(&self) {
        let mut host = self.borrow_mut();
        host.next_lock_sample = None;
        host.watch_lock_waits();
    }

    fn has_lock_waits(&self) -> bool {
        let mut host = self.borrow_mut();
        host.next_lock_sample.is_none() && host.guest.has_lock_waits()
    }

    fn stacks_of_lock_waits(&self) -> String {
        self.borrow().guest.stacks_of_lock_waits()
    }

    fn find_mutex_deadlock(&self) -> Option<MutexDeadlock> {
        self.borrow().guest.find_mutex_deadlock()
    }

    fn find_unflushed_line(&self) -> Option<String> {
        // What the programs do now is not part of the run, so it must not appear in its log.
        tracing::dispatcher::with_default(&Dispatch::none(), || {
            self.borrow_mut().find_unflushed_line()
        })
    }
}
