//! Tells the [generic invariant checkers](sim_protocol_parts::early) which state must survive a crash.

use sim_protocol_parts::early::{DurableProtocol, DurableStateCollector};

use super::PaymentNode;

impl DurableProtocol for PaymentNode {
    fn must_survive(&self, state: &mut DurableStateCollector) {
        if let Self::Service(service) = self {
            state.part("payments", &service.paid);
        }
    }
}
