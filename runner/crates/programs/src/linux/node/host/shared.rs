//! Shares a host with the start-up of its cluster and with the ending of its run.

use std::cell::RefCell;
use std::ops::Deref;

use sim_core::{NodeId, RequestId};
use sim_probe::programs::RunningMachine;

use super::Host;

/// A host that its node shares with the start-up of the cluster, and with the code that checks the run.
pub(in crate::linux::node) struct SharedHost(RefCell<Host>);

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
        let mut host = self.borrow_mut();
        let peer = host.peer_of(peer);
        host.guest.forget_replies_to(peer);
    }

    fn detect_dead_connections(&self) {
        self.borrow_mut().guest.detect_dead_connections();
    }

    fn find_lock_cycle(&self) -> Option<String> {
        self.borrow().guest.find_lock_cycle()
    }

    fn find_cut_off_line(&self) -> Option<String> {
        self.borrow_mut().find_cut_off_line()
    }
}
