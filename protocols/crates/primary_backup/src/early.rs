//! Tells the [generic invariants](sim_protocol_parts::early) which state must survive a restart and
//! which timers must be running.

use sim_protocol_parts::early::{DurableProtocol, DurableState, RequiredTimers};
use sim_protocol_parts::machine::Machine;

use super::{PrimaryBackup, Timer};

impl<M: Machine> DurableProtocol for PrimaryBackup<M> {
    fn must_survive(&self, state: &mut DurableState) {
        match self {
            Self::ViewService(service) => state.part("view", &service.view),
            Self::Server(server) => {
                state.part("view", &server.view);
                state.part("state", &server.state);
            }
        }
    }
}

impl<M: Machine> RequiredTimers for PrimaryBackup<M> {
    fn needed_timers(&self, needs: &mut dyn FnMut(Timer)) {
        match self {
            Self::ViewService(service) => service.alive.iter().map(Timer::Silence).for_each(needs),
            Self::Server(_) => needs(Timer::Ping),
        }
    }
}
