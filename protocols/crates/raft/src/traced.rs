//! Traces of other implementations: the events that a node logs, and what each says of its state.
//!
//! Only terms, votes, logs and commit indexes are told. The invariants about leases, members,
//! clients and the content of snapshots need more.

use serde::Serialize;
use sim_core::engine::TracedNodes;
use sim_protocol_parts::kv::{Command, Kv};
use sim_protocol_parts::prelude::*;

use super::log::{Action, Entry, EntryId, Index, Log, Term};
use super::progress::Leadership;
use super::{Config, Raft, Role};

/// An event of a node.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(tag = "event", rename_all = "snake_case")]
pub(super) enum Event {
    /// It restarts with the term, the vote and the log on its disk.
    Restart,
    /// It is a follower or a candidate of this term.
    Follower { term: Term },
    /// It votes in this term, perhaps for itself.
    Vote {
        term: Term,
        #[serde(rename = "for")]
        candidate: String,
    },
    /// It is the leader of this term.
    Leader { term: Term },
    /// Its log has this entry. Another one at this index is gone, and all after it.
    Append {
        index: Index,
        term: Term,
        /// Its command, or a hash of that.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        value: Option<String>,
    },
    /// Its log loses this entry and all after it.
    Truncate { index: Index },
    /// All entries up to this one are committed.
    Commit { index: Index },
    /// A snapshot replaces all entries up to this one.
    Snapshot { index: Index, term: Term },
}

/// The nodes that a trace tells of.
#[derive(Default)]
pub(super) struct Nodes {
    /// Each node, and how often it has restarted.
    nodes: Vec<(Raft<Kv>, u32)>,
    /// For each entry, the digest of the first log that ended with it, and whether that is made up
    /// because the log begins with a snapshot.
    digests: BTreeMap<EntryId, (u64, bool)>,
}

impl TracedNodes<Raft<Kv>> for Nodes {
    type Event = Event;

    const JUDGES: &'static [[&'static str; 2]] = &[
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
        event: Event,
        named: &mut dyn FnMut(&str) -> NodeId,
    ) -> Result<(&Raft<Kv>, u32), String> {
        self.add(node);
        let (state, restarts) = &mut self.nodes[node.index()];
        match event {
            Event::Restart => {
                *restarts += 1;
                state.role = Role::Follower;
                state.commit = Index(0);
            }
            Event::Follower { term } => {
                state.enter(term);
                state.role = Role::Follower;
            }
            Event::Vote { term, candidate } => {
                state.enter(term);
                state.vote = Some(named(&candidate));
            }
            Event::Leader { term } => {
                state.enter(term);
                let last = state.log.last().index;
                state.role = Role::Leader(Leadership::new(&state.members, last));
            }
            Event::Append { index, term, value } => {
                let (base, last) = (state.log.base().index, state.log.last().index);
                if index == Index(0) || index > last.next() {
                    return Err(format!(
                        "entry {index} cannot follow entry {last}: a log that does not \
                         start at entry 1 must start with a `snapshot` event"
                    ));
                }
                // Only the leader of a term makes entries of it.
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
                        state.log.equate(*digest);
                    }
                }
            }
            Event::Truncate { index } => {
                state.log.truncate(index.max(state.log.base().index.next()))
            }
            Event::Commit { index } => state.commit = index,
            Event::Snapshot { index, term } => {
                let last = EntryId { term, index };
                if state.log.contains(last) {
                    state.log.discard(index);
                } else if index == Index(0) {
                    state.log = Log::new();
                } else {
                    let made_up = (content(&last), true);
                    let (digest, _) = *self.digests.entry(last).or_insert(made_up);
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
        state: &Raft<Kv>,
        has_restarted: bool,
        name: &dyn Fn(NodeId) -> String,
    ) -> Vec<Event> {
        self.add(node);
        let before = std::mem::replace(&mut self.nodes[node.index()].0, state.clone());
        let mut events = Vec::new();
        let (mut led, mut committed) = (before.is_leader(), before.commit);
        if has_restarted {
            events.push(Event::Restart);
            (led, committed) = (false, Index(0));
        }
        let term = state.term;
        let is_new = term != before.term;
        match state.vote {
            Some(vote) if is_new || before.vote != Some(vote) => {
                events.push(Event::Vote { term, candidate: name(vote) });
            }
            _ if is_new || led && !state.is_leader() => events.push(Event::Follower { term }),
            _ => {}
        }
        if state.is_leader() && (is_new || !led) {
            events.push(Event::Leader { term });
        }
        events.extend(changes(&before.log, &state.log));
        if state.commit != committed {
            events.push(Event::Commit { index: state.commit });
        }
        events
    }
}

impl Nodes {
    /// Makes room for a node.
    fn add(&mut self, node: NodeId) {
        while self.nodes.len() <= node.index() {
            let cluster = Cluster::new(vec![Config::default()]);
            self.nodes.push((Raft::new(NodeId(0), &cluster), 0));
        }
    }
}

impl Raft<Kv> {
    /// Enters a term, as a follower that has not voted.
    fn enter(&mut self, term: Term) {
        if term != self.term {
            (self.term, self.vote, self.role) = (term, None, Role::Follower);
        }
    }
}

/// An entry whose command is known by its text.
fn entry(term: Term, value: Option<&str>) -> Entry<Command> {
    let action = value.map_or(Action::Noop, |value| {
        let id = RequestId { client: ClientId(0), number: 0 };
        Action::Command { id, command: Command::Put { key: Key(0), value: content(&value) } }
    });
    Entry::new(term, action)
}

/// The events that lead from one log to another.
fn changes(before: &Log<Command>, now: &Log<Command>) -> Vec<Event> {
    let mut events = Vec::new();
    if before.digest() == now.digest() && before.base() == now.base() {
        return events;
    }
    let EntryId { term, index } = now.base();
    if now.base() != before.base() {
        events.push(Event::Snapshot { index, term });
    }
    // The last entry up to which they are equal.
    let mut same = before.last().index.min(now.last().index).max(index);
    while same > index && before.digest_at(same) != now.digest_at(same) {
        same = same.previous();
    }
    if before.last().index > same && now.last().index == same && before.contains(now.base()) {
        events.push(Event::Truncate { index: same.next() });
    }
    let new = now.entries_after(same).zip(1..).map(|(entry, place)| {
        let value = match &entry.action {
            Action::Noop => None,
            action => Some(format!("{action:?}")),
        };
        Event::Append { index: same.plus(place), term: entry.term, value }
    });
    events.extend(new);
    events
}
