//! Orders the inputs that are waiting for a process at the end of a pause.

use super::Simulation;
use crate::contract::client::Client;
use crate::contract::protocol::Protocol;
use crate::run::node::Input;
use crate::values::hash::content;
use crate::values::id::{Endpoint, MachineId};

/// Something that a process polls for inputs.
#[derive(Hash)]
enum Source {
    Timers,
    Disk,
    Connection(Endpoint),
}

impl<P: Protocol, C: Client<P>> Simulation<P, C> {
    /// Lets the seed decide in which order a process polls its timers, its disk and each of its connections after a
    /// pause. The inputs from each of these stay in order. By default, all inputs are handled in order of arrival.
    ///
    /// A real process cannot tell what became ready first, so it may serve a request before it notices that the timer
    /// of its lease is overdue.
    pub const fn resume_in_seeded_order(&mut self) {
        self.state.seeded_resume = true;
    }

    /// Groups the queued inputs of a process by their source, and puts the sources in a random order.
    #[cold]
    pub(super) fn shuffle_sources(&mut self, seat: MachineId) {
        let key = self.state.keys.ties.about_both(seat.0.into(), self.state.now.as_nanos());
        self.nodes[seat.index()].waiting.make_contiguous().sort_by_cached_key(|input| {
            let source = match input {
                // A process starts before it does anything else, and `None` sorts first.
                Input::Start => return None,
                Input::Timer { .. } => Source::Timers,
                Input::Disk { .. } => Source::Disk,
                Input::Message { from, .. } => Source::Connection(Endpoint::Seat(*from)),
                Input::Request { id, .. } => Source::Connection(Endpoint::Client(id.client)),
            };
            Some(key.about(content(&source)).draw().word())
        });
    }
}
