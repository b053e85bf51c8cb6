//! Helpers for the unit tests.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::testing::TestNode;

use super::flaw::Flaw;
use super::wire::{Command, Edit, Message};
use super::{Config, SharedTextNode};

pub(super) type Node = TestNode<SharedTextNode>;

/// Creates node `me` of a three-node cluster.
pub(super) fn node(me: u32, flaw: Option<Flaw>) -> Node {
    Node::new(me, 3, Config { flaw, ..Config::default() })
}

/// Simulates a user typing `word` on `node`, and returns the message that the node would broadcast.
pub(super) fn typed(node: &mut Node, number: u32, word: &str, at: u32) -> Message {
    let known = node.edits.len();
    node.deliver_request(number, Command::Type { word: word.into(), at });
    let edits: Rc<[Edit]> = node.edits[known..].into();
    Message::Edits(edits)
}
