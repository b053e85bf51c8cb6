//! Helpers for the tests of the hash ring.

use sim_protocol_parts::kv::Command;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::testing::TestNode;

use super::flaw::Flaw;
use super::{Config, HashRingNode, Request, Ring, RingChange};

/// Creates node `me` of a four-node cluster. Node 0 manages the membership, and the others are servers.
pub(super) fn node(me: u32, flaw: Option<Flaw>) -> TestNode<HashRingNode> {
    TestNode::new(me, 4, Config { flaw, ..Config::default() })
}

fn of_members(number: u64, members: &[u32]) -> Ring {
    let members = members.iter().copied().map(NodeId).collect();
    Ring { number, members, places: Config::default().virtual_nodes }
}

/// Builds a membership change in which the old ring consists of n1 and n2, and the new ring consists of `members`.
pub(super) fn ring<const N: usize>(number: u64, members: [u32; N]) -> RingChange {
    RingChange { before: of_members(number - 1, &[1, 2]), now: of_members(number, &members) }
}

/// Returns whether `node` owns `key` on a ring with the given members.
pub(super) fn owns(node: u32, members: &[u32], key: Key) -> bool {
    of_members(1, members).owner(key) == Some(NodeId(node))
}

pub(super) fn put(key: Key) -> Request<Command> {
    Request::Command(Command::Put { key, value: 7 })
}
