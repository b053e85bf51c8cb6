//! Tells the [generic invariants](sim_protocol_parts::early) which state must survive a restart and
//! which timers must be running.

use sim_protocol_parts::early::{DurableProtocol, DurableStateCollector, TimerRequirements};
use sim_protocol_parts::machine::StateMachine;

use super::{PrimaryBackupNode, Timer};

impl<M: StateMachine> DurableProtocol for PrimaryBackupNode<M> {
    fn must_survive(&self, state: &mut DurableStateCollector) {
        match self {
            Self::ViewService(service) => state.part("view", &service.view),
            Self::Server(server) => {
                state.part("view", &server.view);
                state.part("state", &server.state);
            }
        }
    }
}

impl<M: StateMachine> TimerRequirements for PrimaryBackupNode<M> {
    fn needed_timers(&self, needs: &mut dyn FnMut(Timer)) {
        match self {
            Self::ViewService(service) => service.alive.iter().map(Timer::Silence).for_each(needs),
            Self::Server(_) => needs(Timer::Ping),
        }
    }
}
