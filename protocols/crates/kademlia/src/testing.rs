//! Helpers for the tests of the hash table.

use std::num::NonZeroU32;

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::testing::TestNode;

use super::flaw::Flaw;
use super::{
    Config, Contact, KademliaId, KademliaNode, LookupPurpose, Message, OperationId, RoutingTable,
};

pub(super) type Node = TestNode<KademliaNode>;

/// Returns node 0 of an eight-node cluster with `k` = 2.
pub(super) fn node(flaw: Option<Flaw>) -> Node {
    let k = NonZeroU32::new(2).expect("2 is not zero");
    Node::new(0, 8, Config { k, flaw, ..Config::default() })
}

/// Returns node 0 after it has joined and seen every other node.
pub(super) fn joined(flaw: Option<Flaw>) -> Node {
    let mut node = node(flaw);
    (1..8).for_each(|other| drop(node.deliver_message(other, Message::Pong)));
    node.is_joined = true;
    node
}

/// Returns a contact whose Kademlia ID equals its node number. Its distance from ID zero is therefore that number too.
pub(super) const fn near(node: u32) -> Contact {
    Contact { node: NodeId(node), id: KademliaId(node as u64) }
}

/// Creates a node whose ID is far from zero and whose contacts are `known`, and starts a lookup of ID zero on it.
/// Returns the node and the resulting effects.
pub(super) fn start_lookup(flaw: Option<Flaw>, known: &[u32]) -> (Node, Vec<String>) {
    let mut node = node(flaw);
    node.me.id = KademliaId(1 << 63);
    node.table = RoutingTable::new(node.me.id, node.config);
    for other in known {
        node.table.record_contact(near(*other), Time::ZERO);
    }
    let effects =
        node.call_handler(|node, cx| node.look_up(cx, KademliaId(0), LookupPurpose::Refresh));
    (node, effects)
}

/// Returns a `Nodes` reply that lists the given nodes.
pub(super) fn nodes_reply(nodes: &[u32]) -> Message {
    Message::Nodes(OperationId(1), nodes.iter().map(|node| near(*node)).collect())
}
