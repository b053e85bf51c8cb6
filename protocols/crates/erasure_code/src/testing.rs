//! Helpers for the tests of the object store.

use sim_protocol_parts::kv::Command;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::testing::TestNode;

use super::flaw::Flaw;
use super::{Config, StorageNode, Version};

pub(super) const X: Key = Key(0);
pub(super) const GET: Command = Command::Get { key: X };
pub(super) const PUT: Command = Command::Put { key: X, value: 7 };

/// Creates the first node of a four-disk set with two data shards and two parity shards.
pub(super) fn node(flaw: Option<Flaw>) -> TestNode<StorageNode> {
    TestNode::new(0, 4, Config { flaw, ..Config::default() })
}

pub(super) const fn version(number: u64, by: u32) -> Version {
    Version { number, by: NodeId(by) }
}
