//! Tells the [generic invariants](sim_protocol_parts::early) which state must survive a restart and
//! how replies count towards a quorum.

use sim_protocol_parts::early::{Durable, DurableState, Exchange, Quorums, Tally};
use sim_protocol_parts::prelude::*;

use super::{Epoch, Message, Server};

impl Durable for Server {
    fn must_survive(&self, state: &mut DurableState) {
        for (shard, replica) in &self.replicas {
            state.part("promised epoch", &(shard, replica.promised));
            state.part("log", &(shard, replica.version(), replica.log.last()));
        }
    }
}

impl Quorums for Server {
    type Round = Epoch;

    fn exchange(message: &Message) -> Option<Exchange<Self::Round>> {
        match *message {
            Message::Claim(_, claim) => Some(Exchange::Request(claim.epoch)),
            Message::Promise(..) => Some(Exchange::Reply),
            _ => None,
        }
    }

    fn tally(&self, _: NodeId, reply: &Message) -> Option<Tally<Self::Round>> {
        let Message::Promise(shard, ..) = reply else { return None };
        let (claim, promises) = self.replicas.get(shard)?.claim.as_ref()?;
        Some(Tally::new(claim.epoch, promises.len()))
    }
}
