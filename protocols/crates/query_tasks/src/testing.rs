//! Helpers for the tests of the query engine.

use std::num::NonZeroU16;

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::{Attempt, Config, ExecutionId};

pub(super) use super::Node;
pub(super) use sim_protocol_parts::testing::TestNode;

/// The coordinator (node 0), the exchange (node 1) or one of two workers. A query has two tasks.
pub(super) fn node(me: u32, flaw: Option<Flaw>) -> TestNode<Node> {
    let tasks = NonZeroU16::new(2).expect("2 is not zero");
    TestNode::flawed(me, 4, Config { tasks, ..Config::default() }, flaw.map(|flaw| flaw.name()))
}

/// An execution of the first client's query.
pub(super) const fn run(number: u64) -> ExecutionId {
    ExecutionId { client: ClientId(0), number }
}

/// A task attempt in the first client's first execution.
pub(super) const fn attempt(task: u32, number: u32) -> Attempt {
    Attempt { run: run(1), task, number }
}
