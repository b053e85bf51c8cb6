//! Reconstructs node states from the events logged by other Raft implementations, so that the invariants can check
//! them.
//!
//! Events cover only terms, votes, logs and commit indexes, which is not enough for the invariants about leases,
//! membership, clients and snapshot contents.

use serde::Serialize;
use sim_core::internal::engine::StateReconstructor;
use sim_protocol_parts::kv::Command;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::store::{self, Store};

use super::log::{Entry, EntryId, EntryPayload, Index, Log, Term};
use super::progress::LeaderState;
use super::{Config, Raft, Role};

/// A state change logged by a node.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(tag = "event", rename_all = "snake_case")]
pub(super) enum TraceEvent {
    /// The node restarted with its persisted term, vote and log.
    Restart,
    /// The node became a follower or candidate in `term`.
    Follower { term: Term },
    /// The node cast a vote in `term`, possibly for itself.
    Vote {
        term: Term,
        #[serde(rename = "for")]
        candidate: String,
    },
    /// The node became the leader of `term`.
    Leader { term: Term },
    /// The node stored an entry, removing any conflicting entry at `index` and all that followed it.
    Append {
        index: Index,
        term: Term,
        /// The entry's command, or a hash of it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        value: Option<String>,
    },
    /// The node removed the entries at and after `index`.
    Truncate { index: Index },
    /// The node set its commit index to `index`.
    Commit { index: Index },
    /// The node replaced the entries up to `index` with a snapshot.
    Snapshot { index: Index, term: Term },
}

/// The node states reconstructed from a trace.
#[derive(Default)]
pub(super) struct TracedCluster {
    /// Each node's state and restart count.
    nodes: Vec<(Raft<Store>, u32)>,
    /// Maps each entry to the digest of the first observed log that ended with it. The flag is true if the digest is
    /// synthetic, which happens when the entry was first seen in a snapshot.
    digests: BTreeMap<EntryId, (u64, bool)>,
}

impl StateReconstructor<Raft<Store>> for TracedCluster {
    type Event = TraceEvent;

    const CHECKS: &'static [[&'static str; 2]] = &[
        ["one_leader_per_term", "leader"],
        ["one_vote_per_term", "vote"],
        ["leader_append_only", "append"],
        ["log_matching", "append"],
        ["leader_completeness", "commit"],
        ["state_machine_safety", "commit"],
        ["commit_monotone", "commit"],
    ];

    fn apply(
        &mut self,
        node: NodeId,
        event: TraceEvent,
        named: &mut dyn FnMut(&str) -> NodeId,
    ) -> Result<(&Raft<Store>, u32), String> {
        self.add(node);
        let (state, restarts) = &mut self.nodes[node.index()];
        match event {
            TraceEvent::Restart => {
                *restarts += 1;
                state.role = Role::Follower;
                state.commit = Index(0);
            }
            TraceEvent::Follower { term } => {
                state.enter(term);
                state.role = Role::Follower;
            }
            TraceEvent::Vote { term, candidate } => {
                state.enter(term);
                state.vote = Some(named(&candidate));
            }
            TraceEvent::Leader { term } => {
                state.enter(term);
                let last = state.log.last().index;
                state.role = Role::Leader(LeaderState::new(&state.members, last));
            }
            TraceEvent::Append { index, term, value } => {
                let (base, last) = (state.log.base().index, state.log.last().index);
                if index == Index(0) || index > last.next() {
                    return Err(format!(
                        "entry {index} cannot follow entry {last}: a log that does not \
                         start at entry 1 must start with a `snapshot` event"
                    ));
                }
                // An entry from a later term implies that the node has entered that term.
                if term > state.term {
                    state.enter(term);
                }
                let entry = entry(term, value.as_deref());
                if index > base && state.log.entry(index) != Some(&entry) {
                    state.log.truncate(index);
                    state.log.append(entry);
                    let digest = state.log.digest();
                    let known = self.digests.entry(state.log.last()).or_insert((digest, false));
                    if let (digest, true) = known {
                        state.log.override_digest(*digest);
                    }
                }
            }
            TraceEvent::Truncate { index } => {
                state.log.truncate(index.max(state.log.base().index.next()))
            }
            TraceEvent::Commit { index } => state.commit = index,
            TraceEvent::Snapshot { index, term } => {
                let last = EntryId { term, index };
                if state.log.contains(last) {
                    state.log.discard(index);
                } else if index == Index(0) {
                    state.log = Log::new();
                } else {
                    let synthetic = (content(&last), true);
                    let (digest, _) = *self.digests.entry(last).or_insert(synthetic);
                    state.log = Log::behind(last, digest);
                }
                if term > state.term {
                    state.enter(term);
                }
                state.commit = state.commit.max(index);
            }
        }
        Ok((state, *restarts))
    }

    fn tell(
        &mut self,
        node: NodeId,
        state: &Raft<Store>,
        has_restarted: bool,
        name: &dyn Fn(NodeId) -> String,
    ) -> Vec<TraceEvent> {
        self.add(node);
        let before = &mut self.nodes[node.index()].0;
        let mut events = Vec::new();
        let (mut led, mut committed) = (before.is_leader(), before.commit);
        if has_restarted {
            events.push(TraceEvent::Restart);
            (led, committed) = (false, Index(0));
        }
        let term = state.term;
        let is_new = term != before.term;
        match state.vote {
            Some(vote) if is_new || before.vote != Some(vote) => {
                events.push(TraceEvent::Vote { term, candidate: name(vote) });
            }
            _ if is_new || led && !state.is_leader() => events.push(TraceEvent::Follower { term }),
            _ => {}
        }
        if state.is_leader() && (is_new || !led) {
            events.push(TraceEvent::Leader { term });
        }
        events.extend(changes(&before.log, &state.log));
        if state.commit != committed {
            events.push(TraceEvent::Commit { index: state.commit });
        }
        before.copy_logged_state(state);
        events
    }
}

impl TracedCluster {
    /// Extends `nodes` to include `node`.
    fn add(&mut self, node: NodeId) {
        while self.nodes.len() <= node.index() {
            let cluster = Cluster::new(vec![Config::default()]);
            self.nodes.push((Raft::new(NodeId(0), &cluster), 0));
        }
    }
}

impl Raft<Store> {
    /// Copies what events describe. A clone of the whole log after every step would take quadratic time.
    fn copy_logged_state(&mut self, other: &Self) {
        (self.term, self.vote, self.commit) = (other.term, other.vote, other.commit);
        if self.is_leader() != other.is_leader() {
            self.role = other.role.clone();
        }
        let same = end_of_common_prefix(&self.log, &other.log);
        if self.log.base() != other.log.base()
            || self.log.digest_at(same) != other.log.digest_at(same)
        {
            self.log = other.log.clone();
            return;
        }
        self.log.truncate(same.next());
        for entry in other.log.entries_after(same) {
            self.log.append(entry.clone());
        }
    }

    /// If `term` differs from the current term, switches to it, clears the vote and becomes a follower.
    fn enter(&mut self, term: Term) {
        if term != self.term {
            (self.term, self.vote, self.role) = (term, None, Role::Follower);
        }
    }
}

/// Creates a placeholder entry whose command is a hash of `value`.
fn entry(term: Term, value: Option<&str>) -> Entry<store::Command> {
    let action = value.map_or(EntryPayload::Noop, |value| {
        let id = RequestId { client: ClientId(0), number: 0 };
        let command = Command::Put { key: Key(0), value: content(&value) };
        EntryPayload::Command { id, command: command.into() }
    });
    Entry::new(term, action)
}

/// Returns the last index up to which two logs agree, or the base of `now` if that is later.
fn end_of_common_prefix(before: &Log<store::Command>, now: &Log<store::Command>) -> Index {
    let base = now.base().index;
    let mut same = before.last().index.min(now.last().index).max(base);
    while same > base && before.digest_at(same) != now.digest_at(same) {
        same = same.previous();
    }
    same
}

/// Returns the events that turn the log `before` into `now`.
fn changes(before: &Log<store::Command>, now: &Log<store::Command>) -> Vec<TraceEvent> {
    let mut events = Vec::new();
    if before.digest() == now.digest() && before.base() == now.base() {
        return events;
    }
    let EntryId { term, index } = now.base();
    if now.base() != before.base() {
        events.push(TraceEvent::Snapshot { index, term });
    }
    let same = end_of_common_prefix(before, now);
    if before.last().index > same && now.last().index == same && before.contains(now.base()) {
        events.push(TraceEvent::Truncate { index: same.next() });
    }
    let new = now.entries_after(same).zip(1..).map(|(entry, place)| {
        let value = match &entry.action {
            EntryPayload::Noop => None,
            action => Some(format!("{action:?}")),
        };
        TraceEvent::Append { index: same.plus(place), term: entry.term, value }
    });
    events.extend(new);
    events
}
