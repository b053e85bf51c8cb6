//! Tells the [generic invariants](sim_protocol_parts::early) which state must survive a restart.

use sim_protocol_parts::early::{DurableProtocol, DurableStateCollector};

use super::PercolatorNode;

impl DurableProtocol for PercolatorNode {
    fn must_survive(&self, state: &mut DurableStateCollector) {
        state.part("timestamp limit", &self.oracle.limit);
        state.part("locks", &self.locks);
        state.part("transaction outcomes", &self.outcomes);
        state.part("versions", &self.keys);
    }
}
