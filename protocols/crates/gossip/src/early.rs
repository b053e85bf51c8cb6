//! Tells the [generic invariant checkers](sim_protocol_parts::early) which state must survive a crash.

use sim_protocol_parts::early::{DurableProtocol, DurableStateCollector};

use super::GossipNode;

impl DurableProtocol for GossipNode {
    fn must_survive(&self, state: &mut DurableStateCollector) {
        state.part("clock", &self.clock);
        state.part("client sessions", &self.written);
        // Leave tombstones out of the comparison. An expired tombstone is removed from memory but not from disk, so it
        // reappears after a restart.
        for (item, copy) in self.map.copies.iter().filter(|(_, copy)| copy.stored.value.is_some()) {
            state.part("copies", &(item, copy.stored));
        }
    }
}
