//! Test helpers that construct nodes directly in states that would otherwise take many steps to reach.

use sim_protocol_parts::kv::{Command, Kv};
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::testing::request;

use super::flaw::Flaw;
use super::log::{Entry, EntryId, EntryPayload, Index, Term};
use super::progress::LeaderState;
use super::{Config, Message, Raft, Request, Role, Timer};

/// Returns node 0 of a three-node cluster. `terms` gives the term of each entry in its log, and the last of these is
/// also the node's current term.
pub(super) fn node(terms: &[u64]) -> Raft<Kv> {
    let mut node = Raft::new(NodeId(0), &Cluster::new(vec![Config::default(); 3]));
    for &term in terms {
        node.log.append(Entry::new(Term(term), EntryPayload::Noop));
    }
    node.term = node.log.last().term;
    node
}

/// Like `node`, but the returned node is the leader in the given term.
pub(super) fn leader(term: u64, terms: &[u64]) -> Raft<Kv> {
    let mut node = in_term(term, node(terms));
    node.role = Role::Leader(LeaderState::new(&node.members, node.log.last().index));
    node.vote = Some(NodeId(0));
    node.leader = Some(NodeId(0));
    node
}

pub(super) fn in_term(term: u64, mut node: Raft<Kv>) -> Raft<Kv> {
    node.term = Term(term);
    node
}

pub(super) fn committed(commit: u64, mut node: Raft<Kv>) -> Raft<Kv> {
    node.commit = Index(commit);
    node.applied = Index(commit);
    node
}

pub(super) fn flawed(flaw: Flaw, mut node: Raft<Kv>) -> Raft<Kv> {
    node.flaw = Some(flaw);
    node
}

/// Returns an `InstallSnapshot` message for term 1 that covers `entries` entries.
pub(super) fn snapshot_of(entries: u32) -> Message<Kv> {
    let mut node = in_term(1, node(&[]));
    for number in 1..=entries {
        node.log.append(client_entry(1, number));
    }
    node.commit = node.log.last().index;
    node.apply_committed(&mut cx());
    node.on_timer(&mut cx(), Timer::Snapshot);
    node.install_snapshot()
}

/// Returns a context for node 0 of a three-node cluster.
pub(super) fn cx() -> Context<Raft<Kv>> {
    Context::bare(NodeId(0), 3)
}

/// Returns a log entry for request `number` of the first client.
pub(super) fn client_entry(term: u64, number: u32) -> Entry<Command> {
    Entry::new(Term(term), EntryPayload::Command { id: request(number), command: PUT })
}

pub(super) const fn id(term: u64, index: u64) -> EntryId {
    EntryId { term: Term(term), index: Index(index) }
}

pub(super) const REQUEST: Request<Command> = Request::Command(PUT);

/// The command used by all test requests.
pub(super) const PUT: Command = Command::Put { key: Key(0), value: 1 };
