//! Hashing, formatting and classification of `omnipaxos` messages.

use std::fmt;
use std::hash::{Hash, Hasher};
use std::rc::Rc;

use ::omnipaxos::messages::Message;
use ::omnipaxos::messages::ballot_leader_election::HeartbeatMsg;
use ::omnipaxos::messages::sequence_paxos::PaxosMsg;
use sim_core::protocol::MessageKindId;

use super::disk::Proposal;
use crate::hashed::hash_debug_output;

/// A reference-counted `omnipaxos` message, with the `Hash` and `Debug` implementations that the simulator needs.
#[derive(Clone)]
pub(crate) struct SharedMessage(pub(super) Rc<Message<Proposal>>);

impl fmt::Debug for SharedMessage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &*self.0 {
            Message::SequencePaxos(message) => write!(f, "{:?}", message.msg),
            Message::BLE(message) => write!(f, "{:?}", message.msg),
        }
    }
}

impl Hash for SharedMessage {
    fn hash<H: Hasher>(&self, state: &mut H) {
        hash_debug_output(self, state);
    }
}

/// The names of the message types, indexed by the value that [`kind`] returns. `Heard` is the acknowledgement sent by
/// the connection layer.
pub(super) const MESSAGES: &[&str] = &[
    "Heard",
    "Request",
    "Reply",
    "PrepareReq",
    "Prepare",
    "Promise",
    "AcceptSync",
    "AcceptDecide",
    "Accepted",
    "NotAccepted",
    "Decide",
    "Other",
];

pub(super) fn kind(message: &Message<Proposal>) -> MessageKindId {
    MessageKindId(match message {
        Message::BLE(message) => match message.msg {
            HeartbeatMsg::Request(_) => 1,
            HeartbeatMsg::Reply(_) => 2,
        },
        Message::SequencePaxos(message) => match message.msg {
            PaxosMsg::PrepareReq(_) => 3,
            PaxosMsg::Prepare(_) => 4,
            PaxosMsg::Promise(_) => 5,
            PaxosMsg::AcceptSync(_) => 6,
            PaxosMsg::AcceptDecide(_) => 7,
            PaxosMsg::Accepted(_) => 8,
            PaxosMsg::NotAccepted(_) => 9,
            PaxosMsg::Decide(_) => 10,
            _ => 11,
        },
    })
}
