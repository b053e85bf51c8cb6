//! Tells the [generic invariant checkers](sim_protocol_parts::early) which state must survive a crash.

use sim_protocol_parts::early::{DurableProtocol, DurableStateCollector};

use super::CausalStore;

impl DurableProtocol for CausalStore {
    fn must_survive(&self, state: &mut DurableStateCollector) {
        state.part("copies", &self.copies);
        state.part("client sessions", &self.written);
    }
}
