//! Tells the [generic invariant checkers](sim_protocol_parts::early) which state must survive a crash.

use sim_protocol_parts::early::{DurableProtocol, DurableState};

use super::ClockNode;

impl DurableProtocol for ClockNode {
    fn must_survive(&self, state: &mut DurableState) {
        state.part("clocks", &self.clocks);
        state.part("number of events", &self.journal.len());
        state.part("client sessions", &self.answered);
    }
}
