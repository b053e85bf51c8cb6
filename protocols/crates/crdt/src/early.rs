//! Tells the [generic invariant checkers](sim_protocol_parts::early) which state must survive a crash.

use sim_protocol_parts::early::{DurableProtocol, DurableStateCollector};

use super::Replica;

impl DurableProtocol for Replica {
    fn must_survive(&self, state: &mut DurableStateCollector) {
        state.part("state", &self.state);
        state.part("client sessions", &self.done);
    }
}
