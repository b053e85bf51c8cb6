//! Tells the [generic invariants](sim_protocol_parts::early) which state must survive a restart and
//! which timers must be running.

use sim_protocol_parts::early::{DurableProtocol, DurableStateCollector, TimerRequirements};

use super::coordinator::TransactionPhase;
use super::{Outcome, Record, Timer, TwoPhaseCommitNode};

impl DurableProtocol for TwoPhaseCommitNode {
    fn must_survive(&self, state: &mut DurableStateCollector) {
        match self {
            Self::Coordinator(coordinator) => {
                for (id, phase) in &coordinator.transactions {
                    if let TransactionPhase::Committed { .. } = phase {
                        state.part("committed transactions", id);
                    }
                }
            }
            Self::Participant(participant) => {
                state.part("prepared transactions", &participant.in_doubt);
                state.part("outcomes", &participant.settled);
            }
        }
    }

    /// Allows a crash to lose two kinds of records. If the coordinator loses an `Ended` record, it just resends the
    /// commit. If a participant loses the record of an abort, it asks the coordinator again and gets the same answer.
    fn may_lose(&self, record: &Record) -> bool {
        matches!(record, Record::Ended(_) | Record::Settled { outcome: Outcome::Aborted, .. })
    }
}

impl TimerRequirements for TwoPhaseCommitNode {
    fn needed_timers(&self, needs: &mut dyn FnMut(Timer)) {
        match self {
            Self::Coordinator(coordinator) => {
                for (&id, phase) in &coordinator.transactions {
                    needs(match phase {
                        TransactionPhase::Voting { .. } => Timer::Votes(id),
                        TransactionPhase::Committed { .. } => Timer::Acknowledgements(id),
                    });
                }
            }
            Self::Participant(participant) => {
                participant.in_doubt.iter().for_each(|id| needs(Timer::Doubt(*id)))
            }
        }
    }
}
