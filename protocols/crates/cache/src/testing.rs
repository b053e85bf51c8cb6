//! Helpers for the tests of the cache.

use sim_protocol_parts::kv::Command;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::testing::TestNode;

use super::flaw::Flaw;
use super::{CacheClusterNode, Config, Row};

pub(super) type Node = TestNode<CacheClusterNode>;

pub(super) const X: Key = Key(0);
pub(super) const GET: Command = Command::Get { key: X };
pub(super) const PUT: Command = Command::Put { key: X, value: 7 };

/// Creates node `me` of a four-node cluster. Node 0 is the database. The other three nodes are caches, and each of them
/// handles every key.
pub(super) fn node(me: u32, flaw: Option<Flaw>) -> Node {
    Node::new(me, 4, Config { flaw, ..Config::default() })
}

pub(super) const fn row(version: u64, value: u64) -> Row {
    Row { version, value: Some(value) }
}
