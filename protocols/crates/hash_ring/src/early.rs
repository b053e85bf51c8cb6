//! Describes this protocol to the generic [early-warning checks](sim_protocol_parts::early).

use sim_protocol_parts::early::{Durable, DurableState};

use super::HashRing;

impl Durable for HashRing {
    fn must_survive(&self, state: &mut DurableState) {
        match self {
            Self::Keeper(keeper) => state.part("ring", &keeper.change),
            Self::Server(server) => {
                state.part("ring", &server.place.change);
                state.part("awaited transfers", &server.place.awaited);
                state.part("owed transfers", &server.owed);
                state.part("entries", &server.entries);
            }
        }
    }
}
