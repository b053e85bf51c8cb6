//! Helpers for the tests of Multi-Paxos.

use sim_paxos::Ballot;
use sim_protocol_parts::kv::{Command, Kv};
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::testing::{TestNode, request};

use super::flaw::Flaw;
use super::{Config, Entry, Message, MultiPaxos, Proposal, Slot};

pub(super) type Node = TestNode<MultiPaxos<Kv>>;

/// Returns node 0 of a three-node cluster.
pub(super) fn node(flaw: Option<Flaw>) -> Node {
    Node::new(0, 3, Config { flaw, ..Config::default() })
}

/// Returns node 0 after it has been elected leader with its first ballot.
pub(super) fn leader() -> Node {
    let mut node = node(None);
    node.call_handler(|node, cx| node.campaign(cx));
    let (ballot, accepted, from) = (ballot(1, 0), [].into(), Slot(1));
    node.deliver_message(1, Message::Promise { ballot, accepted, from });
    node
}

pub(super) const fn ballot(round: u32, proposer: u32) -> Ballot {
    Ballot { round, proposer: NodeId(proposer) }
}

/// Returns the log entry for request `number`.
pub(super) const fn entry(number: u32) -> Entry<Command> {
    Entry::Command { id: request(number), command: PUT }
}

/// Returns an accepted proposal for request `number`. The proposal's ballot belongs to node 1 and has the given round.
pub(super) const fn accepted(round: u32, number: u32) -> Option<Proposal<Command>> {
    Some(Proposal { ballot: ballot(round, 1), entry: entry(number) })
}

/// The command that every test request uses.
pub(super) const PUT: Command = Command::Put { key: Key(0), value: 1 };
