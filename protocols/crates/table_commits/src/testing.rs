//! Helpers for testing the table commit protocol.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::testing::{TestNode, request};

use super::flaw::Flaw;
use super::{AttemptId, Config, Node};

/// Creates node `me` of a four-node cluster. Node 0 is the catalogue, node 1 is the object store, and the others are
/// query engines.
pub(super) fn node(me: u32, flaw: Option<Flaw>) -> TestNode<Node> {
    TestNode::new(me, 4, Config { flaw, ..Config::default() })
}

/// Returns the ID of an attempt by the first query engine (node 2) to execute the first client request. `number` is the
/// attempt number.
pub(super) const fn attempt(number: u64) -> AttemptId {
    AttemptId { id: request(1), by: NodeId(2), number }
}
