//! Tells the [generic invariants](sim_protocol_parts::early) which state must survive a restart.

use sim_protocol_parts::early::{DurableProtocol, DurableStateCollector};

use super::{Node, Record};

impl DurableProtocol for Node {
    fn must_survive(&self, state: &mut DurableStateCollector) {
        if let Self::Exchange(exchange) = self {
            state.part("outputs", &exchange.outputs);
        }
    }

    /// Allows a crash to lose the record of a deletion. The deleted outputs then reappear after the restart, which
    /// wastes space but is otherwise harmless.
    fn may_lose(&self, record: &Record) -> bool {
        matches!(record, Record::Forgotten(_))
    }
}
