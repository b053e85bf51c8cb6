//! Tells the [generic invariant checkers](sim_protocol_parts::early) which state must survive a crash.

use sim_protocol_parts::early::{DurableProtocol, DurableStateCollector};

use super::CausalMemoryNode;

impl DurableProtocol for CausalMemoryNode {
    fn must_survive(&self, state: &mut DurableStateCollector) {
        state.part("version vector", &self.known);
        state.part("copies", &self.copies);
        state.part("client sessions", &self.written);
        state.part("clock", &self.clock);
        state.part("retirement", &self.retiring.contains(self.me));
    }
}
