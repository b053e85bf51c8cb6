//! Describes this protocol to the [generic checkers](sim_protocol_parts::early).

use sim_protocol_parts::early::{Durable, DurableState};

use super::Clocks;

impl Durable for Clocks {
    fn must_survive(&self, state: &mut DurableState) {
        state.part("clocks", &self.clocks);
        state.part("number of events", &self.journal.len());
        state.part("client sessions", &self.answered);
    }
}
