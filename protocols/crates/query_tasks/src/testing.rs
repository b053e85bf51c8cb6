//! Helpers for the tests of the query engine.

use std::num::NonZeroU16;

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::{Attempt, Config, Run};

pub(super) use super::Node;
pub(super) use sim_protocol_parts::testing::Alone;

/// The coordinator (node 0), the exchange (node 1) or one of two workers. A query has two tasks.
pub(super) fn node(me: u32, flaw: Option<Flaw>) -> Alone<Node> {
    let tasks = NonZeroU16::new(2).expect("two");
    Alone::flawed(me, 4, Config { tasks, ..Config::default() }, flaw.map(|flaw| flaw.name()))
}

/// A run of the first client.
pub(super) const fn run(number: u64) -> Run {
    Run { client: ClientId(0), number }
}

/// An attempt in its first run.
pub(super) const fn attempt(task: u32, number: u32) -> Attempt {
    Attempt { run: run(1), task, number }
}
