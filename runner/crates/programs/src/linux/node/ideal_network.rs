//! Connects hosts outside the engine, with a network and disks that never fail.

use std::collections::BTreeMap;

use sim_core::{Duration, NodeId, Time};

use super::host::{HostInput, HostOutput};

/// The simulated latency of a packet or a sync.
const LATENCY: Duration = Duration::from_micros(500);

#[derive(Default)]
pub(super) struct IdealNetwork {
    pub(super) now: Time,
    /// The number of inputs that have been scheduled.
    pub(super) sent: u32,
    /// The scheduled inputs and their target nodes, ordered by time and sequence number.
    pending: BTreeMap<(Time, u32), (usize, HostInput)>,
}

impl IdealNetwork {
    pub(super) fn send(&mut self, node: usize, delay: Duration, input: HostInput) {
        self.sent += 1;
        self.pending.insert((self.now + delay, self.sent), (node, input));
    }

    /// Schedules the delivery of a packet or the end of a sync. Returns any other output.
    pub(super) fn carry(&mut self, node: usize, output: HostOutput) -> Option<HostOutput> {
        match output {
            HostOutput::Send(to, packet) => {
                self.send(to.index(), LATENCY, HostInput::Packet(NodeId(node as u32), packet))
            }
            HostOutput::Sync(ticket) => {
                self.send(node, LATENCY, HostInput::Synced { ticket, is_durable: true })
            }
            other => return Some(other),
        }
        None
    }

    /// Advances to the next input or timer if that is due before `end`, and returns it with its node.
    pub(super) fn next(
        &mut self,
        deadlines: impl Iterator<Item = Option<Time>>,
        end: Time,
    ) -> Option<(usize, HostInput)> {
        let timer = deadlines.enumerate().filter_map(|(node, at)| Some((at?, node))).min();
        let first = self
            .pending
            .first_entry()
            .filter(|first| timer.is_none_or(|(at, _)| first.key().0 <= at));
        let (at, next) = match first {
            Some(first) => (first.key().0, first.remove()),
            None => timer.map(|(at, node)| (at, (node, HostInput::Timer)))?,
        };
        (at < end).then(|| {
            self.now = self.now.max(at);
            next
        })
    }

    /// Returns the packets and syncs that are still under way, as outputs of the nodes that they came from.
    pub(super) fn into_unfinished(self) -> impl Iterator<Item = (usize, HostOutput)> {
        self.pending.into_values().filter_map(|(node, input)| match input {
            HostInput::Packet(from, packet) => {
                Some((from.index(), HostOutput::Send(NodeId(node as u32), packet)))
            }
            HostInput::Synced { ticket, .. } => Some((node, HostOutput::Sync(ticket))),
            _ => None,
        })
    }
}
