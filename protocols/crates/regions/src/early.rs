//! Tells the [generic invariants](sim_protocol_parts::early) which state must survive a restart and
//! how replies count towards a quorum.

use sim_protocol_parts::early::{
    DurableProtocol, DurableStateCollector, QuorumProtocol, ReplyTally, RoundMessageKind,
};
use sim_protocol_parts::prelude::*;

use super::{Epoch, Message, Server};

impl DurableProtocol for Server {
    fn must_survive(&self, state: &mut DurableStateCollector) {
        for (shard, replica) in &self.replicas {
            state.part("promised epoch", &(shard, replica.promised));
            state.part("log", &(shard, replica.version(), replica.log.last()));
        }
    }
}

impl QuorumProtocol for Server {
    type Round = Epoch;

    fn exchange(message: &Message) -> Option<RoundMessageKind<Self::Round>> {
        match *message {
            Message::Claim(_, claim) => Some(RoundMessageKind::Request(claim.epoch)),
            Message::Promise(..) => Some(RoundMessageKind::Reply),
            _ => None,
        }
    }

    fn tally(&self, _: NodeId, reply: &Message) -> Option<ReplyTally<Self::Round>> {
        let Message::Promise(shard, ..) = reply else { return None };
        let (claim, promises) = self.replicas.get(shard)?.claim.as_ref()?;
        Some(ReplyTally::new(claim.epoch, promises.len()))
    }
}
