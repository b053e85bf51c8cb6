//! Tells the [generic invariants](sim_protocol_parts::early) which state must survive a restart and
//! how replies count towards a quorum.

use sim_protocol_parts::early::{Durable, DurableState, Exchange, Quorums, Tally};
use sim_protocol_parts::prelude::*;

use super::QuorumStore;
use super::wire::Message;

impl Durable for QuorumStore {
    fn must_survive(&self, state: &mut DurableState) {
        state.part("copies", &self.copies);
    }
}

impl Quorums for QuorumStore {
    /// The number of a client's request.
    type Round = u32;

    fn exchange(message: &Message) -> Option<Exchange<Self::Round>> {
        match *message {
            Message::Read { id, .. } | Message::Write { id, .. } => {
                Some(Exchange::Request(id.number))
            }
            Message::Value { .. } | Message::Written { .. } => Some(Exchange::Reply),
            _ => None,
        }
    }

    fn tally(&self, _: NodeId, reply: &Message) -> Option<Tally<Self::Round>> {
        let (Message::Value { id, .. } | Message::Written { id, .. }) = reply else { return None };
        let operation = self.operations.get(&id.client)?;
        Some(Tally::new(operation.id.number, operation.replied.len() + operation.holders.len()))
    }
}
