//! Helpers for the tests.

use sim_protocol_parts::dots::Dots;
use sim_protocol_parts::kv::Command;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::testing::Alone;

use super::{Ask, Config, Dynamo, Flaw, Level, Membership, Message, Placement, Request};

pub(super) type Node = Alone<Dynamo>;

pub(super) const X: Key = Key(0);

pub(super) fn membership(epoch: u64, members: &[u32], next: Option<&[u32]>) -> Membership {
    let places = |nodes: &[u32]| -> BTreeMap<NodeId, u32> {
        nodes.iter().map(|node| (NodeId(*node), 10)).collect()
    };
    let (members, next) = (places(members), next.map(places));
    Membership { epoch, members, next, ..Membership::default() }
}

/// The keeper announces a ring.
pub(super) fn ring(epoch: u64, members: &[u32], next: Option<&[u32]>) -> Message {
    let membership = Rc::new(membership(epoch, members, next));
    Message::Ring(Rc::new(Placement::new(super::KEEPER, membership, &Config::default())))
}

/// A node of three, all of which have every key.
pub(super) fn node(me: u32, flaw: Option<Flaw>) -> Node {
    let mut node = Node::new(me, 3, Config { flaw, ..Config::default() });
    node.hears(0, ring(1, &[0, 1, 2], None));
    node
}

pub(super) fn asks(command: Command, level: Level, seen: &Dots) -> Request {
    Request { ask: Ask::Command { command, level }, seen: seen.clone() }
}

/// A write of key `x` by a client that has seen no other.
pub(super) fn put(value: u64, level: Level) -> Request {
    asks(Command::Put { key: X, value }, level, &Dots::default())
}

pub(super) fn get(level: Level) -> Request {
    asks(Command::Get { key: X }, level, &Dots::default())
}
