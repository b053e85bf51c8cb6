//! Helpers for the tests of the database.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::testing::{TestNode, request};

use super::flaw::Flaw;
use super::{
    ClientOperation, Config, Entry, Epoch, LogSuffix, LogUpdate, Message, Request, Server,
    ShardCommand, ShardId, UpdateAck, Version,
};

pub(super) type Node = TestNode<Server>;

/// `X` is a row in the first shard, and `Y` is a row in the second.
pub(super) const X: Key = Key(0);
pub(super) const Y: Key = Key(1);

/// Starts one of three nodes, each in its own region. Node 0 holds the lease for `x`, and node 1 for `y`.
pub(super) fn node(me: u32, flaw: Option<Flaw>) -> Node {
    let mut node = Node::new(me, 3, Config { flaw, ..Config::default() });
    node.boot();
    node
}

/// Returns a leaseholder whose first log entry has been committed.
pub(super) fn leaseholder(me: u32, flaw: Option<Flaw>) -> Node {
    let mut node = node(me, flaw);
    node.deliver_message(2, ack(ShardId(me), 1));
    node
}

/// Builds a message that acknowledges the first `length` entries of a shard's log.
pub(super) const fn ack(shard: ShardId, length: u64) -> Message {
    let (sent, clock) = (Time::ZERO, Time::ZERO);
    Message::Updated(shard, UpdateAck { epoch: Epoch(1), length, sent, clock })
}

pub(super) fn ask(ask: ClientOperation) -> Request {
    Request { ask, seen: Version::default() }
}

/// A log entry in which request `number` writes `x`.
pub(super) const fn put(epoch: u64, number: u32) -> Entry {
    Entry { epoch: Epoch(epoch), write: ShardCommand::Put(request(number), X, 7) }
}

/// Builds a `LogSuffix` that holds a whole log, as the leaseholder in `epoch` would send it.
pub(super) fn log(epoch: u64, entries: &[Entry]) -> LogSuffix {
    LogSuffix { epoch: Epoch(epoch), from: 0, entries: entries.to_vec() }
}

/// Builds a log update message from the leaseholder of the shard that contains row `x`.
pub(super) fn update(part: LogSuffix, committed: u64) -> Message {
    let (sent, fresh) = (Time::ZERO, Time::ZERO);
    Message::Update(ShardId(0), Rc::new(LogUpdate { part, committed, sent, fresh }))
}
