//! Helpers for the unit tests.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::testing::{TestNode, request};

use super::flaw::Flaw;
use super::{Config, PaymentNode};

pub(super) const ID: RequestId = request(1);

/// Creates node `me` of a three-node cluster.
pub(super) fn node(me: u32, flaw: Option<Flaw>) -> TestNode<PaymentNode> {
    TestNode::flawed(me, 3, Config::default(), flaw.map(|flaw| flaw.name()))
}
