//! What the [early warnings](sim_protocol_parts::early) must know about this protocol.

use sim_protocol_parts::early::{Durable, Survey, Timers};

use super::{Discovery, Timer};

impl Durable for Discovery {
    fn must_survive(&self, state: &mut Survey) {
        if let Self::Registry(registry) = self {
            state.part("list of services", &registry.list);
        }
    }
}

impl Timers for Discovery {
    fn needed_timers(&self, needs: &mut dyn FnMut(Timer)) {
        match self {
            Self::Registry(registry) => {
                registry.renewed().for_each(|(service, _)| needs(Timer::Lease(service)))
            }
            Self::Service(_) => needs(Timer::Renew),
        }
    }
}
