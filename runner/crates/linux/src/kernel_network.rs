//! What a guest's network stack does without any of its processes.

use sim_core::internal::fault::ConnectionBreak;
use sim_core::{NodeId, Time};
use sim_os::net::Packet;

use crate::guest::Guest;

impl Guest {
    /// Takes the place of [`run`](Self::run) while all processes are frozen.
    ///
    /// `SIGSTOP` and `docker pause` only stop tasks (`containerPause` in Moby's daemon/pause.go). Linux handles packets
    /// and TCP's timers outside any task, so it still acknowledges and buffers data, retransmits, and completes
    /// handshakes until the backlog is full (`sk_acceptq_is_full` in include/net/sock.h).
    pub fn run_network(&mut self) {
        self.sockets.settle(&mut self.machine, Time::from_nanos(self.clock.now));
        self.sockets.network.plan_timer();
    }

    /// Takes the place of [`deadline`](Self::deadline) while all processes are frozen.
    #[must_use]
    pub fn network_deadline(&self) -> Option<Time> {
        Some(self.sockets.network.timer()?.max(Time::from_nanos(self.clock.now)))
    }

    /// Reports that one of the [outgoing packets](Self::take_packets) was dropped, because no machine has its address.
    pub fn on_missing_peer(&mut self, to: NodeId, packet: &Packet) {
        self.sockets.network.on_missing_peer(to, packet);
    }

    /// Whether the machine has any TCP or UDP socket, including a closed one that is still sending to its peer.
    #[must_use]
    pub fn has_sockets(&self) -> bool {
        self.sockets.network.has_sockets()
    }

    /// Breaks the established connections to other machines. The next run sends the resets, and wakes the programs.
    pub fn break_connections(&mut self, how: ConnectionBreak) {
        self.sockets.network.break_connections(how);
    }
}
