//! Tells the [generic invariants](sim_protocol_parts::early) which state must survive a restart,
//! how replies count towards a quorum, and which timers must be running.

use sim_protocol_parts::early::{
    DurableProtocol, DurableStateCollector, QuorumProtocol, ReplyTally, RoundMessageKind,
    TimerRequirements,
};
use sim_protocol_parts::prelude::*;

use super::{Ballot, Message, Paxos, Timer};

impl DurableProtocol for Paxos {
    fn must_survive(&self, state: &mut DurableStateCollector) {
        state.part("promise", &self.promised);
        state.part("accepted proposal", &self.accepted);
        state.part("last round", &self.last_round_used);
    }
}

impl QuorumProtocol for Paxos {
    type Round = Ballot;

    fn exchange(message: &Message) -> Option<RoundMessageKind<Self::Round>> {
        match *message {
            Message::Prepare { ballot } => Some(RoundMessageKind::Request(ballot)),
            Message::Promise { .. } => Some(RoundMessageKind::Reply),
            _ => None,
        }
    }

    fn tally(&self, _: NodeId, _: &Message) -> Option<ReplyTally<Self::Round>> {
        self.attempt.as_ref().map(|attempt| ReplyTally::new(attempt.ballot, attempt.promises.len()))
    }
}

impl TimerRequirements for Paxos {
    fn needed_timers(&self, needs: &mut dyn FnMut(Timer)) {
        if self.attempt.is_some() && self.config.max_round.is_none() {
            needs(Timer::Retry);
        }
    }
}
