//! Helpers for the tests of the hash table.

use std::num::NonZeroU32;

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::testing::Alone;

use super::flaw::Flaw;
use super::{Config, Contact, Id, Kademlia, Message, Number, Purpose, Table};

pub(super) type Node = Alone<Kademlia>;

/// The first of eight nodes, with two contacts in a bucket and two replicas of each document.
pub(super) fn node(flaw: Option<Flaw>) -> Node {
    let k = NonZeroU32::new(2).expect("two");
    Node::flawed(0, 8, Config { k, ..Config::default() }, flaw.map(|flaw| flaw.name()))
}

/// The same after it has joined: it knows all others that fit in its buckets.
pub(super) fn joined(flaw: Option<Flaw>) -> Node {
    let mut node = node(flaw);
    (1..8).for_each(|other| drop(node.hears(other, Message::Pong)));
    node.is_joined = true;
    node
}

/// A node whose identifier is its number, and so its distance to the identifier zero.
pub(super) const fn near(node: u32) -> Contact {
    Contact { node: NodeId(node), id: Id(node as u64) }
}

/// A node that is far away from zero, and knows these others. It has begun to look up zero.
pub(super) fn asking(flaw: Option<Flaw>, known: &[u32]) -> (Node, Vec<String>) {
    let mut node = node(flaw);
    node.me.id = Id(1 << 63);
    node.table = Table::new(node.me.id, node.config, flaw);
    for other in known {
        node.table.see(near(*other), Time::ZERO);
    }
    let told = node.does(|node, cx| node.look_up(cx, Id(0), Purpose::Refresh));
    (node, told)
}

/// The answer of a node that names these others.
pub(super) fn names(nodes: &[u32]) -> Message {
    Message::Nodes(Number(1), nodes.iter().map(|node| near(*node)).collect())
}
