//! What the [early warnings](sim_protocol_parts::early) must know about this protocol.

use sim_protocol_parts::early::{Durable, Exchange, Quorums, Survey, Tally};
use sim_protocol_parts::prelude::*;

use super::Dynamo;
use super::wire::{Message, Record};

impl Durable for Dynamo {
    fn must_survive(&self, state: &mut Survey) {
        state.part("ring", &self.placement.epoch());
        state.part("copies", &self.copies);
        state.part("version counters", &self.given);
    }

    /// A copy that comes back is handed over again.
    fn may_lose(&self, record: &Record) -> bool {
        matches!(record, Record::Dropped(_))
    }
}

impl Quorums for Dynamo {
    /// The epoch of a ring: on another ring, other nodes make a quorum.
    type Round = u64;

    fn exchange(message: &Message) -> Option<Exchange<Self::Round>> {
        match *message {
            Message::Read { epoch, .. } => Some(Exchange::Request(epoch)),
            Message::Value { .. } => Some(Exchange::Reply),
            _ => None,
        }
    }

    fn tally(&self, _: NodeId, reply: &Message) -> Option<Tally<Self::Round>> {
        let Message::Value { id, .. } = reply else { return None };
        Some(Tally::new(self.placement.epoch(), self.open.get(id)?.reported()?))
    }
}
