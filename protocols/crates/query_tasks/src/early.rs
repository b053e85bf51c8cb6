//! Tells the [generic invariants](sim_protocol_parts::early) which state must survive a restart.

use sim_protocol_parts::early::{DurableProtocol, DurableState};

use super::{Node, Record};

impl DurableProtocol for Node {
    fn must_survive(&self, state: &mut DurableState) {
        if let Self::Exchange(exchange) = self {
            state.part("outputs", &exchange.outputs);
        }
    }

    /// Losing a deletion is safe: the recovered outputs only take up space.
    fn may_lose(&self, record: &Record) -> bool {
        matches!(record, Record::Forgotten(_))
    }
}
