//! Orders the inputs that are waiting for a process at the end of a pause.

use super::Simulation;
use crate::contract::client::Client;
use crate::contract::protocol::Protocol;
use crate::run::node::Input;
use crate::values::hash::content;
use crate::values::id::{Endpoint, MachineId};
use crate::values::rng::RngKey;

/// Something that a process polls for inputs.
#[derive(Hash)]
enum Source {
    Timers,
    Disk,
    Connection(Endpoint),
}

impl<P: Protocol, C: Client<P>> Simulation<P, C> {
    /// Groups the queued inputs of a process by their source, and puts the sources in a random order.
    #[cold]
    pub(super) fn shuffle_sources(&mut self, machine: MachineId) {
        let key = self.state.keys.ties.about_both(machine.0.into(), self.state.now.as_nanos());
        let waiting = &mut self.nodes[machine.index()].waiting;
        let source_of = |position: usize| {
            Some(match &waiting[position] {
                // A process starts before it does anything else, and `None` sorts first.
                Input::Start => return None,
                Input::Timer { .. } => Source::Timers,
                Input::Disk { .. } => Source::Disk,
                Input::Message { from, .. } => Source::Connection(Endpoint::Machine(*from)),
                Input::Request { id, .. } => Source::Connection(Endpoint::Client(id.client)),
            })
        };
        let order = shuffled_order(key, waiting.len(), &source_of);
        let mut inputs: Vec<_> = waiting.drain(..).map(Some).collect();
        waiting.extend(order.into_iter().filter_map(|position| inputs[position].take()));
    }
}

/// Returns the positions of `count` inputs in their new order. This is not generic, so the sort is compiled only once.
fn shuffled_order(
    key: RngKey,
    count: usize,
    source_of: &dyn Fn(usize) -> Option<Source>,
) -> Vec<usize> {
    let mut order: Vec<usize> = (0..count).collect();
    order.sort_by_cached_key(|position| {
        Some(key.about(content(&source_of(*position)?)).draw().word())
    });
    order
}
