//! Describes this protocol to the [generic checkers](sim_protocol_parts::early).

use sim_protocol_parts::early::{Durable, DurableState};

use super::Gossip;

impl Durable for Gossip {
    fn must_survive(&self, state: &mut DurableState) {
        state.part("clock", &self.clock);
        state.part("client sessions", &self.written);
        // Tombstones are left out: they are dropped from memory only.
        for (item, copy) in self.map.copies.iter().filter(|(_, copy)| copy.stored.value.is_some()) {
            state.part("copies", &(item, copy.stored));
        }
    }
}
