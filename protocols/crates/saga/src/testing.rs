//! Helpers for the unit tests.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::testing::{TestNode, request};

use super::flaw::Flaw;
use super::{Config, SagaNode};

pub(super) const ID: RequestId = request(1);
pub(super) const X: Key = Key(0);

/// Creates node `me` of a three-node cluster, in which node 0 is the coordinator.
pub(super) fn node(me: u32, flaw: Option<Flaw>) -> TestNode<SagaNode> {
    TestNode::new(me, 3, Config { flaw, ..Config::default() })
}
