//! Helpers for the tests of the causal store.

use sim_protocol_parts::kv::Command;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::testing::TestNode;

use super::flaw::Flaw;
use super::{CausalStore, Config, Request, VersionVector};

pub(super) type Node = TestNode<CausalStore>;

/// Creates one node of a three-node cluster.
pub(super) fn node(me: u32, flaw: Option<Flaw>) -> Node {
    Node::new(me, 3, Config { flaw, ..Config::default() })
}

pub(super) fn request_for(command: Command, seen: &VersionVector) -> Request {
    Request { command, seen: seen.clone() }
}

/// Builds a write to key `x`.
pub(super) fn put(value: u64, seen: &VersionVector) -> Request {
    request_for(Command::Put { key: Key(0), value }, seen)
}
