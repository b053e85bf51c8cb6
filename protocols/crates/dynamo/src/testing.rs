//! Helpers for the tests.

use sim_protocol_parts::dots::DotSet;
use sim_protocol_parts::kv::Command;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::testing::TestNode;

use super::{
    ClientOperation, Config, ConsistencyLevel, DynamoNode, Flaw, Membership, Message,
    ReplicaPlacement, Request,
};

pub(super) type Node = TestNode<DynamoNode>;

pub(super) const X: Key = Key(0);

pub(super) fn membership(epoch: u64, members: &[u32], next: Option<&[u32]>) -> Membership {
    let places = |nodes: &[u32]| -> BTreeMap<NodeId, u32> {
        nodes.iter().map(|node| (NodeId(*node), 10)).collect()
    };
    let (members, next) = (places(members), next.map(places));
    Membership { epoch, members, next, ..Membership::default() }
}

/// Builds a message that announces a ring with the given members.
pub(super) fn ring(epoch: u64, members: &[u32], next: Option<&[u32]>) -> Message {
    let membership = Rc::new(membership(epoch, members, next));
    Message::Ring(Rc::new(ReplicaPlacement::new(super::KEEPER, membership, &Config::default())))
}

/// Creates one node of a three-node ring, in which every node replicates every key.
pub(super) fn node(me: u32, flaw: Option<Flaw>) -> Node {
    let mut node = Node::new(me, 3, Config { flaw, ..Config::default() });
    node.deliver_message(0, ring(1, &[0, 1, 2], None));
    node
}

pub(super) fn request_for(command: Command, level: ConsistencyLevel, seen: &DotSet) -> Request {
    Request { ask: ClientOperation::Command { command, level }, seen: seen.clone() }
}

/// Builds a write to key `x` with an empty causal context.
pub(super) fn put(value: u64, level: ConsistencyLevel) -> Request {
    request_for(Command::Put { key: X, value }, level, &DotSet::default())
}

pub(super) fn get(level: ConsistencyLevel) -> Request {
    request_for(Command::Get { key: X }, level, &DotSet::default())
}
