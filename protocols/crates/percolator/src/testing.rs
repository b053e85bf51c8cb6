//! Nodes and requests for the tests.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::testing::{Alone, request};
use sim_protocol_parts::transactions::{Found, List};

use super::flaw::Flaw;
use super::locks::Lock;
use super::wire::{Request, Timer, Timestamp};
use super::{Config, Percolator};

pub(super) type Node = Alone<Percolator>;

/// A node of two. The first one stores `x`, the other one `y`.
pub(super) fn node(me: u32, flaw: Option<Flaw>) -> Node {
    Node::flawed(me, 2, Config::default(), flaw.map(|flaw| flaw.name()))
}

/// The timer for the transaction with this start expires.
pub(super) fn doubts(node: &mut Node, start: u64) -> Vec<String> {
    node.rings(Timer::Doubt(Timestamp(start)))
}

/// A prewrite of a key with the primary key `x`. The new list has these requests of the first
/// client.
pub(super) fn prewrite(start: u64, key: Key, numbers: &[u32]) -> Request {
    let list = List(numbers.iter().map(|number| request(*number)).collect());
    let lock = Lock { primary: Key(0), values: Found(vec![(key, list)]) };
    Request::Prewrite { start: Timestamp(start), lock }
}

pub(super) const fn commit(start: u64, end: u64) -> Request {
    Request::Commit { start: Timestamp(start), end: Timestamp(end) }
}
