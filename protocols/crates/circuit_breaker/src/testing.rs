//! Helpers for the unit tests.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::testing::{TestNode, request};

use super::flaw::Flaw;
use super::{Config, PaymentNode};

pub(super) const ID: RequestId = request(1);

/// Creates node `me` of a three-node cluster.
pub(super) fn node(me: u32, flaw: Option<Flaw>) -> TestNode<PaymentNode> {
    TestNode::new(me, 3, Config { flaw, ..Config::default() })
}
