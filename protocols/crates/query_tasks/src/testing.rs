//! Helpers for the tests of the query engine.

use std::num::NonZeroU16;

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::{Config, ExecutionId, TaskAttempt};

pub(super) use super::Node;
pub(super) use sim_protocol_parts::testing::TestNode;

/// Creates node `me` in a cluster that runs two tasks per query. Node 0 is the coordinator, node 1 is the exchange, and
/// nodes 2 and 3 are workers.
pub(super) fn node(me: u32, flaw: Option<Flaw>) -> TestNode<Node> {
    let tasks = NonZeroU16::new(2).expect("2 is not zero");
    TestNode::new(me, 4, Config { tasks, flaw, ..Config::default() })
}

/// Returns the ID of execution `number` of client 0's query.
pub(super) const fn run(number: u64) -> ExecutionId {
    ExecutionId { client: ClientId(0), number }
}

/// Returns the ID of attempt `number` at `task`, within the first execution of client 0's query.
pub(super) const fn attempt(task: u32, number: u32) -> TaskAttempt {
    TaskAttempt { run: run(1), task, number }
}
