//! Tells the [generic invariants](sim_protocol_parts::early) which state must survive a restart,
//! how replies count towards a quorum, and which timers must be running.

use sim_protocol_parts::early::{Durable, DurableState, Exchange, Quorums, Tally, Timers};
use sim_protocol_parts::prelude::*;

use super::{Ballot, Message, Paxos, Timer};

impl Durable for Paxos {
    fn must_survive(&self, state: &mut DurableState) {
        state.part("promise", &self.promised);
        state.part("accepted proposal", &self.accepted);
        state.part("last round", &self.last_round_used);
    }
}

impl Quorums for Paxos {
    type Round = Ballot;

    fn exchange(message: &Message) -> Option<Exchange<Self::Round>> {
        match *message {
            Message::Prepare { ballot } => Some(Exchange::Request(ballot)),
            Message::Promise { .. } => Some(Exchange::Reply),
            _ => None,
        }
    }

    fn tally(&self, _: NodeId, _: &Message) -> Option<Tally<Self::Round>> {
        self.attempt.as_ref().map(|attempt| Tally::new(attempt.ballot, attempt.promises.len()))
    }
}

impl Timers for Paxos {
    fn needed_timers(&self, needs: &mut dyn FnMut(Timer)) {
        if self.attempt.is_some() && self.config.last_round.is_none() {
            needs(Timer::Retry);
        }
    }
}
