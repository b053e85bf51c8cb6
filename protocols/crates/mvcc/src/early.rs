//! Tells the [generic invariant checkers](sim_protocol_parts::early) which state must survive a crash and which timers
//! must be running.

use sim_protocol_parts::early::{DurableProtocol, DurableStateCollector, TimerRequirements};

use super::{MvccNode, Timer};

impl DurableProtocol for MvccNode {
    fn must_survive(&self, state: &mut DurableStateCollector) {
        match self {
            Self::Primary(primary) => {
                state.part("last commit", &primary.log.last());
                state.part("timestamp", &primary.versions.latest);
            }
            Self::Replica(replica) => state.part("timestamp", &replica.versions.latest),
        }
    }

    /// Allows a replica to lose commits in a crash, because it can fetch them from the primary again.
    fn may_lose(&self, _: &Self::Record) -> bool {
        matches!(self, Self::Replica(_))
    }
}

impl TimerRequirements for MvccNode {
    fn needed_timers(&self, needs: &mut dyn FnMut(Timer)) {
        match self {
            Self::Primary(primary) => {
                primary.open.keys().for_each(|client| needs(Timer::Age(*client)))
            }
            Self::Replica(_) => needs(Timer::Pull),
        }
    }
}
