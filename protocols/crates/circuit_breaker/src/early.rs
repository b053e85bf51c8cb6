//! What the [early warnings](sim_protocol_parts::early) must know about this protocol.

use sim_protocol_parts::early::{Durable, Survey};

use super::Shielded;

impl Durable for Shielded {
    fn must_survive(&self, state: &mut Survey) {
        if let Self::Service(service) = self {
            state.part("payments", &service.paid);
        }
    }
}
