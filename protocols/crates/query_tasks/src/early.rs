//! What the [early warnings](sim_protocol_parts::early) must know about this protocol.

use sim_protocol_parts::early::{Durable, Survey};

use super::{Node, Record};

impl Durable for Node {
    fn must_survive(&self, state: &mut Survey) {
        if let Self::Exchange(exchange) = self {
            state.part("outputs", &exchange.outputs);
        }
    }

    /// Outputs that come back only take up space.
    fn may_lose(&self, record: &Record) -> bool {
        matches!(record, Record::Forgotten(_))
    }
}
