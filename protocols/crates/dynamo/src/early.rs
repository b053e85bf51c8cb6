//! Tells the [generic invariant checkers](sim_protocol_parts::early) which state must survive a crash and how replies
//! are counted towards a quorum.

use sim_protocol_parts::early::{
    DurableProtocol, DurableStateCollector, QuorumProtocol, ReplyTally, RoundMessageKind,
};
use sim_protocol_parts::prelude::*;

use super::DynamoNode;
use super::wire::{Message, Record};

impl DurableProtocol for DynamoNode {
    fn must_survive(&self, state: &mut DurableStateCollector) {
        state.part("ring", &self.placement.epoch());
        state.part("copies", &self.copies);
        state.part("version counters", &self.assigned_versions);
    }

    /// Allows a `Dropped` record to be lost in a crash. If the dropped key reappears as a result, the node simply hands
    /// it off to its new owners again.
    fn may_lose(&self, record: &Record) -> bool {
        matches!(record, Record::Dropped(_))
    }
}

impl QuorumProtocol for DynamoNode {
    /// The ring's epoch, which determines the nodes that form a quorum.
    type Round = u64;

    fn exchange(message: &Message) -> Option<RoundMessageKind<Self::Round>> {
        match *message {
            Message::Read { epoch, .. } => Some(RoundMessageKind::Request(epoch)),
            Message::Value { .. } => Some(RoundMessageKind::Reply),
            _ => None,
        }
    }

    fn tally(&self, _: NodeId, reply: &Message) -> Option<ReplyTally<Self::Round>> {
        let Message::Value { id, .. } = reply else { return None };
        Some(ReplyTally::new(self.placement.epoch(), self.open.get(id)?.reported()?))
    }
}
