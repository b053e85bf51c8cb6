//! Messages that a Byzantine node can forge.

use sim_protocol_parts::prelude::*;

use super::BrachaNode;
use super::subject::BrachaSubject;
use super::wire::{BroadcastId, Message, Value};

/// The kinds of message forgery that a scenario can assign to Byzantine nodes.
pub(super) const FORGERIES: &[MessageForgery<BrachaSubject>] = &[
    MessageForgery {
        name: "another_value",
        about: "replaces the value of every broadcast with one fixed, different value",
        forge: another_value,
    },
    MessageForgery {
        name: "in_anothers_name",
        about: "sends its own broadcasts under the name of the next node",
        forge: in_anothers_name,
    },
    MessageForgery {
        name: "ready_at_once",
        about: "sends `Ready` instead of `Echo`, without waiting for echoes",
        forge: ready_at_once,
    },
];

/// Forges a message by flipping the lowest bit of its value. All Byzantine nodes therefore send the same wrong value,
/// which has the same effect as collusion.
#[expect(clippy::unnecessary_wraps, reason = "every forgery must return an `Option`")]
fn another_value(_: &mut Context<BrachaNode>, message: &Message) -> Option<Message> {
    let other = |value: Value| Value(value.0 ^ 1);
    Some(match *message {
        Message::Initial { id, value } => Message::Initial { id, value: other(value) },
        Message::Echo { id, value } => Message::Echo { id, value: other(value) },
        Message::Ready { id, value } => Message::Ready { id, value: other(value) },
    })
}

fn in_anothers_name(cx: &mut Context<BrachaNode>, message: &Message) -> Option<Message> {
    let next = cx.peers().into_iter().find(|node| *node > cx.me());
    let other = next.or_else(|| cx.peers().into_iter().next())?;
    let name = |id: BroadcastId, origin: NodeId| BroadcastId { origin, ..id };
    match *message {
        Message::Initial { id, value } => Some(Message::Initial { id: name(id, other), value }),
        Message::Echo { id, value } if id.origin == cx.me() => {
            Some(Message::Echo { id: name(id, other), value })
        }
        _ => None,
    }
}

const fn ready_at_once(_: &mut Context<BrachaNode>, message: &Message) -> Option<Message> {
    match *message {
        Message::Echo { id, value } => Some(Message::Ready { id, value }),
        _ => None,
    }
}
