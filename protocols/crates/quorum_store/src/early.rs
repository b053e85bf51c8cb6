//! Tells the [generic invariants](sim_protocol_parts::early) which state must survive a restart and
//! how replies count towards a quorum.

use sim_protocol_parts::early::{
    DurableProtocol, DurableStateCollector, QuorumProtocol, ReplyTally, RoundMessageKind,
};
use sim_protocol_parts::prelude::*;

use super::QuorumStore;
use super::wire::Message;

impl DurableProtocol for QuorumStore {
    fn must_survive(&self, state: &mut DurableStateCollector) {
        state.part("copies", &self.copies);
    }
}

impl QuorumProtocol for QuorumStore {
    /// A round is identified by the number of the client request that it serves.
    type Round = u32;

    fn exchange(message: &Message) -> Option<RoundMessageKind<Self::Round>> {
        match *message {
            Message::Read { id, .. } | Message::Write { id, .. } => {
                Some(RoundMessageKind::Request(id.number))
            }
            Message::Value { .. } | Message::Written { .. } => Some(RoundMessageKind::Reply),
            _ => None,
        }
    }

    fn tally(&self, _: NodeId, reply: &Message) -> Option<ReplyTally<Self::Round>> {
        let (Message::Value { id, .. } | Message::Written { id, .. }) = reply else { return None };
        let operation = self.operations.get(&id.client)?;
        Some(ReplyTally::new(
            operation.id.number,
            operation.replied.len() + operation.holders.len(),
        ))
    }
}
