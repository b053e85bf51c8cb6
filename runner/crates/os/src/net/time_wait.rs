//! The ports that closed connections still occupy: the states `FIN_WAIT2` and `TIME_WAIT` of the end that closed first.
//!
//! Packets carry a connection ID, so the stack itself needs no such state. It only matters to a later `bind`.

use std::collections::BTreeMap;
use std::net::SocketAddr;

use sim_core::{Duration, Time};

use super::connection::ConnectionKey;
use super::packet::PacketType;
use super::{NetworkStack, Packet, StreamId};

/// Linux's `TCP_TIMEWAIT_LEN`, which is also its default for the wait for the peer's FIN.
const LIFETIME: Duration = Duration::from_secs(60);

/// The address of a socket, with the options that let another socket bind it too.
#[derive(Clone, Copy, Debug)]
pub struct AddressClaim {
    /// The socket's local address.
    pub address: SocketAddr,
    /// `SO_REUSEADDR`.
    pub reuses_address: bool,
    /// `SO_REUSEPORT`.
    pub reuses_port: bool,
}

struct Entry {
    claim: AddressClaim,
    /// The sequence number that the connection expected next when it was closed.
    next: u64,
    until: Time,
}

/// The closed connections of a machine. They belong to its kernel, so they outlast its processes.
#[derive(Default)]
pub struct TimeWaitTable {
    entries: BTreeMap<(ConnectionKey, u32), Entry>,
    /// The number of entries after the expired ones were last removed.
    swept_length: usize,
}

impl TimeWaitTable {
    /// Follows `tcp_timewait_state_process` in Linux's net/ipv4/tcp_minisocks.c.
    #[inline]
    pub(super) fn on_packet(&mut self, route: ConnectionKey, packet: &Packet, now: Time) {
        let key = (route, packet.connection);
        let Some(entry) = self.entries.get_mut(&key).filter(|it| now < it.until) else { return };
        match packet.packet_type {
            PacketType::Fin => entry.until = now + LIFETIME,
            PacketType::Data if packet.at < entry.next => {}
            // New data for a closed socket is answered with a reset.
            PacketType::Data | PacketType::Reset => entry.until = now,
            _ => {}
        }
    }
}

impl NetworkStack {
    /// Call this just before closing a stream. If this end is the first to close, its address then stays occupied.
    pub fn hold_address(&mut self, stream: StreamId, claim: AddressClaim) {
        let (connection, now) = (&self.connections[stream.0], self.interface.now);
        let Some(start) = connection.time_wait_start(now) else { return };
        let TimeWaitTable { entries, swept_length } = &mut self.time_wait;
        if entries.len() > 2 * *swept_length {
            entries.retain(|_, entry| now < entry.until);
            *swept_length = entries.len();
        }
        let entry = Entry { claim, next: connection.next_expected(), until: start + LIFETIME };
        entries.insert((connection.route, connection.number), entry);
    }

    /// Iterates over the addresses with this port that closed connections still occupy.
    pub fn held_addresses(&self, port: u16) -> impl Iterator<Item = AddressClaim> {
        let entries = self.time_wait.entries.values();
        entries
            .filter(move |it| it.claim.address.port() == port && self.interface.now < it.until)
            .map(|it| it.claim)
    }

    /// Replaces the closed connections, and returns the previous ones.
    pub const fn replace_time_wait(&mut self, table: TimeWaitTable) -> TimeWaitTable {
        std::mem::replace(&mut self.time_wait, table)
    }
}
