//! Helpers for the unit tests.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::testing::{TestNode, request};

use super::flaw::Flaw;
use super::wire::LockOwner;
use super::{Config, LockManagerNode};

pub(super) type Node = TestNode<LockManagerNode>;

pub(super) const X: Key = Key(0);
pub(super) const Y: Key = Key(1);

/// Creates node `me` in a cluster of five.
pub(super) fn node(me: NodeId, flaw: Option<Flaw>) -> Node {
    Node::new(me.0, 5, Config { flaw, ..Config::default() })
}

/// Returns an owner whose node ID and request number are both `worker`.
pub(super) const fn owner(worker: u32) -> LockOwner {
    LockOwner { worker: NodeId(worker), id: request(worker) }
}
