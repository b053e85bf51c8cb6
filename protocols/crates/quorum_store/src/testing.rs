//! Helpers for the tests of the quorum store.

use sim_protocol_parts::kv::Command;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::testing::TestNode;

use super::flaw::Flaw;
use super::wire::{Version, VersionedValue};
use super::{Config, QuorumStore};

pub(super) type Node = TestNode<QuorumStore>;

pub(super) const X: Key = Key(0);
pub(super) const PUT: Command = Command::Put { key: X, value: 1 };
pub(super) const GET: Command = Command::Get { key: X };

/// Creates one node of a three-node cluster.
pub(super) fn node(me: u32, flaw: Option<Flaw>) -> Node {
    Node::new(me, 3, Config { flaw, ..Config::default() })
}

pub(super) const fn stored(number: u64, by: u32, value: u64) -> VersionedValue {
    VersionedValue { version: Version { number, by: NodeId(by) }, value: Some(value) }
}
