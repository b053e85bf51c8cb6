//! Tells the [generic invariant checkers](sim_protocol_parts::early) which state must survive a crash.

use sim_protocol_parts::early::{DurableProtocol, DurableStateCollector};

use super::HashRingNode;

impl DurableProtocol for HashRingNode {
    fn must_survive(&self, state: &mut DurableStateCollector) {
        match self {
            Self::Keeper(keeper) => state.part("ring", &keeper.change),
            Self::Server(server) => {
                state.part("ring", &server.place.change);
                state.part("awaited transfers", &server.place.awaited);
                state.part("owed transfers", &server.unacknowledged);
                state.part("entries", &server.entries);
            }
        }
    }
}
