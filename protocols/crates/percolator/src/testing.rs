//! Helpers that create nodes and requests for the unit tests.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::testing::{TestNode, request};
use sim_protocol_parts::transactions::{List, ReadResults};

use super::flaw::Flaw;
use super::locks::Lock;
use super::wire::{Request, Timer, Timestamp};
use super::{Config, PercolatorNode};

pub(super) type Node = TestNode<PercolatorNode>;

/// Creates one of two nodes. Node 0 stores `x`, and node 1 stores `y`.
pub(super) fn node(me: u32, flaw: Option<Flaw>) -> Node {
    Node::new(me, 2, Config { flaw, ..Config::default() })
}

/// Fires the lock timer of the transaction that started at `start`.
pub(super) fn fire_lock_timer(node: &mut Node, start: u64) -> Vec<String> {
    node.fire_timer(Timer::Doubt(Timestamp(start)))
}

/// Builds a `Prewrite` request for `key`, in a transaction whose primary key is `x`. The value to write is a list of
/// request IDs, which all belong to the first client and have the given request `numbers`.
pub(super) fn prewrite(start: u64, key: Key, numbers: &[u32]) -> Request {
    let list = List(numbers.iter().map(|number| request(*number)).collect());
    let lock = Lock { primary: Key(0), values: ReadResults(vec![(key, list)]) };
    Request::Prewrite { start: Timestamp(start), lock }
}

pub(super) const fn commit(start: u64, end: u64) -> Request {
    Request::Commit { start: Timestamp(start), end: Timestamp(end) }
}
