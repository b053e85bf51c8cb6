//! What the [early warnings](sim_protocol_parts::early) must know about this protocol.

use sim_protocol_parts::early::{Durable, Survey};

use super::Clocks;

impl Durable for Clocks {
    fn must_survive(&self, state: &mut Survey) {
        state.part("clocks", &self.clocks);
        state.part("number of events", &self.journal.len());
        state.part("client sessions", &self.answered);
    }
}
