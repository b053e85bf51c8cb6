//! Tells the [generic invariants](sim_protocol_parts::early) which state must survive a restart and
//! which timers must be running.

use sim_protocol_parts::early::{DurableProtocol, DurableStateCollector, TimerRequirements};

use super::{DiscoveryNode, Timer};

impl DurableProtocol for DiscoveryNode {
    fn must_survive(&self, state: &mut DurableStateCollector) {
        if let Self::Registry(registry) = self {
            state.part("list of services", registry.list());
        }
    }
}

impl TimerRequirements for DiscoveryNode {
    fn needed_timers(&self, needs: &mut dyn FnMut(Timer)) {
        match self {
            Self::Registry(registry) => {
                registry.renewed().for_each(|(service, _)| needs(Timer::Lease(service)))
            }
            Self::Service(_) => needs(Timer::Renew),
        }
    }
}
