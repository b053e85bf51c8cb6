//! Helpers for the unit tests.

use sim_protocol_parts::kv::Command;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::testing::TestNode;

use super::wire::{ItemKey, Request, Version, VersionedItems, VersionedValue};
use super::{Config, Flaw, GossipNode};

pub(super) type Node = TestNode<GossipNode>;

pub(super) const X: ItemKey = ItemKey::Key(Key(0));

/// Returns node `me` of a six-node cluster.
pub(super) fn node(me: u32, flaw: Option<Flaw>) -> Node {
    with(me, Config { flaw, ..Config::default() })
}

pub(super) fn with(me: u32, config: Config) -> Node {
    Node::new(me, 6, config)
}

pub(super) const fn put(value: u64) -> Request {
    Request::Command(Command::Put { key: Key(0), value })
}

pub(super) const DELETE: Request = Request::Command(Command::Delete { key: Key(0) });

pub(super) const fn stored(counter: u64, by: u32, value: Option<u64>) -> VersionedValue {
    VersionedValue { version: Version { counter, by: NodeId(by) }, value }
}

/// Returns a message payload with a single entry, which maps the key `x` to `stored`.
pub(super) fn copies(stored: VersionedValue) -> VersionedItems {
    [(X, stored)].into()
}
