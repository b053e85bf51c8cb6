//! Helpers for the tests of the table.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::testing::{TestNode, request};

use super::flaw::Flaw;
use super::{Attempt, Config, Node};

/// The catalogue (node 0), the store (node 1) or a query engine.
pub(super) fn node(me: u32, flaw: Option<Flaw>) -> TestNode<Node> {
    TestNode::flawed(me, 4, Config::default(), flaw.map(|flaw| flaw.name()))
}

/// An attempt by the first engine.
pub(super) const fn attempt(number: u64) -> Attempt {
    Attempt { id: request(1), by: NodeId(2), number }
}
