//! Describes this protocol to the generic [early-warning checks](sim_protocol_parts::early).

use sim_protocol_parts::early::{Durable, DurableState, Timers};

use super::coordinator::Phase;
use super::{Outcome, Record, Timer, TwoPhaseCommit};

impl Durable for TwoPhaseCommit {
    fn must_survive(&self, state: &mut DurableState) {
        match self {
            Self::Coordinator(coordinator) => {
                for (id, phase) in &coordinator.transactions {
                    if let Phase::Committed { .. } = phase {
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

    /// Losing these records is safe: the coordinator resends a commit, and presumes an abort.
    fn may_lose(&self, record: &Record) -> bool {
        matches!(record, Record::Ended(_) | Record::Settled { outcome: Outcome::Aborted, .. })
    }
}

impl Timers for TwoPhaseCommit {
    fn needed_timers(&self, needs: &mut dyn FnMut(Timer)) {
        match self {
            Self::Coordinator(coordinator) => {
                for (&id, phase) in &coordinator.transactions {
                    needs(match phase {
                        Phase::Voting { .. } => Timer::Votes(id),
                        Phase::Committed { .. } => Timer::Acknowledgements(id),
                    });
                }
            }
            Self::Participant(participant) => {
                participant.in_doubt.iter().for_each(|id| needs(Timer::Doubt(*id)))
            }
        }
    }
}
