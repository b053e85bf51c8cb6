//! What a connection does when no machine has its peer's address.
//!
//! Linux holds the packet, and asks for the address three times, a second apart (`neigh_timer_handler` in
//! net/core/neighbour.c). It then reports "host unreachable". That ends a handshake, whereas an established connection only
//! keeps it as the error for its timeout (`tcp_v4_err` in net/ipv4/tcp_ipv4.c).

use sim_core::Duration;

use super::timers::INITIAL_TIMEOUT;
use super::{Connection, ConnectionContext};
use crate::Errno;

const LOOKUPS: u32 = 3;
const LOOKUP_INTERVAL: Duration = Duration::from_secs(1);

/// The failed attempts to find the peer.
#[derive(Default)]
pub(super) struct AddressLookups {
    /// How many packets in a row have found no machine.
    failures: u32,
    /// Whether the latest packet is one of them.
    is_failing: bool,
}

impl AddressLookups {
    /// Call this for each packet that the connection sends.
    pub(super) const fn on_send(&mut self) {
        if !std::mem::replace(&mut self.is_failing, false) {
            self.failures = 0;
        }
    }

    /// Whether a handshake must fail instead of being repeated.
    pub(super) const fn are_exhausted(&self) -> bool {
        self.is_failing && self.failures >= LOOKUPS
    }

    /// The error with which the connection ends if it times out now.
    pub(super) const fn timeout_error(&self) -> Errno {
        if self.are_exhausted() { Errno::HostUnreach } else { Errno::TimedOut }
    }
}

impl Connection {
    /// Whether the program has closed the connection, and its peer is gone too.
    pub(in crate::net) const fn is_stranded(&self) -> bool {
        self.is_closed && self.lookups.is_failing
    }

    pub(in crate::net) fn on_missing_peer(&mut self, interface: &ConnectionContext) {
        self.lookups.failures = self.lookups.failures.saturating_add(1);
        self.lookups.is_failing = true;
        if !self.is_open {
            // Repeating the segment with each lookup has the same effect as holding it.
            self.outgoing.timeout = INITIAL_TIMEOUT;
            self.outgoing.retransmit_at = Some(interface.now + LOOKUP_INTERVAL);
        }
    }
}
