//! Helpers for the tests of the database.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::testing::{Alone, request};

use super::flaw::Flaw;
use super::{
    Ask, Config, Entry, Epoch, Message, Part, Request, Server, Shard, Update, Updated, Version,
    Write,
};

pub(super) type Node = Alone<Server>;

/// A row of the first shard, and one of the second.
pub(super) const X: Key = Key(0);
pub(super) const Y: Key = Key(1);

/// One of three nodes, each in a region of its own. The first is the home of `x`, the second that of `y`.
pub(super) fn node(me: u32, flaw: Option<Flaw>) -> Node {
    let mut node = Node::flawed(me, 3, Config::default(), flaw.map(|flaw| flaw.name()));
    node.starts();
    node
}

/// The home of a shard, after another replica has accepted its first entry.
pub(super) fn home(me: u32, flaw: Option<Flaw>) -> Node {
    let mut node = node(me, flaw);
    node.hears(2, has(Shard(me), 1));
    node
}

/// A replica has so many entries.
pub(super) const fn has(shard: Shard, length: u64) -> Message {
    let (sent, clock) = (Time::ZERO, Time::ZERO);
    Message::Updated(shard, Updated { epoch: Epoch(1), length, sent, clock })
}

pub(super) fn ask(ask: Ask) -> Request {
    Request { ask, seen: Version::default() }
}

/// An entry that writes `x`, by the request of this number.
pub(super) const fn put(epoch: u64, number: u32) -> Entry {
    Entry { epoch: Epoch(epoch), write: Write::Put(request(number), X, 7) }
}

/// The log of a home, from the beginning.
pub(super) fn log(epoch: u64, entries: &[Entry]) -> Part {
    Part { epoch: Epoch(epoch), from: 0, entries: entries.to_vec() }
}

/// The home of `x` sends its log.
pub(super) fn update(part: Part, committed: u64) -> Message {
    let (sent, fresh) = (Time::ZERO, Time::ZERO);
    Message::Update(Shard(0), Rc::new(Update { part, committed, sent, fresh }))
}
