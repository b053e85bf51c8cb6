//! Tells the [generic invariant checkers](sim_protocol_parts::early) which state must survive a crash.

use sim_protocol_parts::early::{DurableProtocol, DurableStateCollector};

use super::ClockNode;

impl DurableProtocol for ClockNode {
    fn must_survive(&self, state: &mut DurableStateCollector) {
        state.part("clocks", &self.clocks);
        state.part("number of events", &self.journal.len());
        state.part("client sessions", &self.answered);
    }
}
