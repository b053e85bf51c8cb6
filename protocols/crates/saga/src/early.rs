//! Tells the [generic invariants](sim_protocol_parts::early) which state must survive a restart and
//! which timers must be running.

use sim_protocol_parts::early::{DurableProtocol, DurableStateCollector, TimerRequirements};

use super::{SagaNode, Timer};

impl DurableProtocol for SagaNode {
    fn must_survive(&self, state: &mut DurableStateCollector) {
        match self {
            Self::Coordinator(coordinator) => {
                for (id, trip) in &coordinator.trips {
                    state.part("open trips", &(id, trip.day, trip.failed));
                }
                state.part("outcomes", &coordinator.ended);
                state.part("definitions", &coordinator.definitions);
                state.part("steps of the trips", &coordinator.trip_steps);
            }
            Self::Service(service) => {
                state.part("seats", &service.seats);
                state.part("cancellations", &service.undone);
            }
        }
    }
}

impl TimerRequirements for SagaNode {
    fn needed_timers(&self, needs: &mut dyn FnMut(Timer)) {
        if let Self::Coordinator(coordinator) = self {
            coordinator.trips.keys().for_each(|id| needs(Timer::Silence(*id)));
        }
    }
}
