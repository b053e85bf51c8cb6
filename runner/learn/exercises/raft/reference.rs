use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::{Client, Context, Node, NodeId};

#[derive(Clone, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub enum Request {
    Read { key: u32 },
    Write { key: u32, value: u64 },
}

/// A log entry. Log indexes start at 1.
#[derive(Clone, Serialize, Deserialize)]
pub struct Entry {
    term: u64,
    client: Client,
    request: Request,
}

#[derive(Serialize, Deserialize)]
pub enum Message {
    RequestVote {
        term: u64,
        last_index: usize,
        last_term: u64,
    },
    Vote {
        term: u64,
        granted: bool,
    },
    AppendEntries {
        term: u64,
        prev_index: usize,
        prev_term: u64,
        entries: Vec<Entry>,
        commit: usize,
    },
    /// If `success` is true, the follower's log matches up to `index`. Otherwise, the leader should
    /// send the entries after `index`.
    Appended {
        term: u64,
        success: bool,
        index: usize,
    },
    Forward {
        client: Client,
        request: Request,
    },
}

#[derive(Clone, Copy, PartialEq, Default, Serialize)]
#[serde(rename_all = "snake_case")]
enum Role {
    #[default]
    Follower,
    Candidate,
    Leader,
}

#[derive(Default)]
pub struct Solution {
    term: u64,
    voted_for: Option<NodeId>,
    log: Vec<Entry>,
    role: Role,
    /// The leader of this term, if it is known.
    leader: Option<NodeId>,
    votes: BTreeSet<NodeId>,
    commit_index: usize,
    last_applied: usize,
    next_index: Vec<usize>,
    match_index: Vec<usize>,
    store: BTreeMap<u32, u64>,
}

impl Node for Solution {
    type Request = Request;
    type Message = Message;

    fn start(cx: &mut Context) -> Self {
        let mut node = Self::default();
        // BEGIN SOLUTION: steps 1 and 4
        (node.term, node.voted_for, node.log) = cx.load().unwrap_or_default();
        node.wait_for_leader(cx);
        // END SOLUTION
        node
    }

    fn on_request(&mut self, cx: &mut Context, client: Client, request: Request) {
        match self.leader {
            _ if self.role == Role::Leader => self.append(cx, client, request),
            Some(leader) => cx.send(leader, &Message::Forward { client, request }),
            None => cx.refuse(&client),
        }
    }

    fn on_message(&mut self, cx: &mut Context, from: NodeId, message: Message) {
        self.handle(cx, from, message);
        self.apply(cx);
    }

    fn on_timer(&mut self, cx: &mut Context, timer: &str) {
        // BEGIN SOLUTION: step 1
        if self.role == Role::Leader {
            return self.replicate(cx);
        }
        self.term += 1;
        (self.role, self.leader, self.voted_for) = (Role::Candidate, None, Some(cx.me));
        self.save(cx);
        self.wait_for_leader(cx);
        let (last_index, last_term) = (self.log.len(), self.term_at(self.log.len()));
        for peer in cx.peers() {
            cx.send(peer, &Message::RequestVote { term: self.term, last_index, last_term });
        }
        self.votes.clear();
        self.count_vote(cx, cx.me);
        // END SOLUTION
    }

    /// The fields that the scenarios check. The last eight committed entries are enough.
    fn state(&self, cx: &Context) -> Value {
        let vote = BTreeMap::from([(format!("n{} in term {}", cx.me, self.term), self.voted_for)]);
        let indexes = self.commit_index.saturating_sub(8) + 1..=self.commit_index;
        let entry = |index: usize| (index, self.log.get(index - 1).map(|entry| &entry.client));
        json!({
            "role": self.role,
            "term": self.term,
            "vote": vote,
            "commit_index": self.commit_index,
            "committed": BTreeMap::from_iter(indexes.map(entry)),
        })
    }
}

impl Solution {
    fn handle(&mut self, cx: &mut Context, from: NodeId, message: Message) {
        // BEGIN SOLUTION: step 1, the rule for all messages with a term
        if let Message::RequestVote { term, .. }
        | Message::Vote { term, .. }
        | Message::AppendEntries { term, .. }
        | Message::Appended { term, .. } = message
        {
            self.see_term(cx, term);
        }
        // END SOLUTION
        match message {
            Message::RequestVote { term, last_index, last_term } => {
                // BEGIN SOLUTION: steps 1 and 3
                let own = (self.term_at(self.log.len()), self.log.len());
                let is_up_to_date = (last_term, last_index) >= own;
                let is_free = self.voted_for.is_none_or(|voted| voted == from);
                let granted = term == self.term && is_free && is_up_to_date;
                if granted {
                    self.voted_for = Some(from);
                    self.save(cx);
                    self.wait_for_leader(cx);
                }
                cx.send(from, &Message::Vote { term: self.term, granted });
                // END SOLUTION
            }
            Message::Vote { term, granted } => {
                // BEGIN SOLUTION: step 1
                if granted && term == self.term && self.role == Role::Candidate {
                    self.count_vote(cx, from);
                }
                // END SOLUTION
            }
            Message::AppendEntries { term, prev_index, prev_term, entries, commit } => {
                // BEGIN SOLUTION: steps 1, 2 and 3
                if term < self.term {
                    return self.reject(cx, from, 0);
                }
                (self.role, self.leader) = (Role::Follower, Some(from));
                self.wait_for_leader(cx);
                if prev_index > self.log.len() || self.term_at(prev_index) != prev_term {
                    // Committed entries are in every leader's log.
                    return self.reject(cx, from, self.commit_index);
                }
                let index = prev_index + entries.len();
                // A delayed message must not truncate entries that a newer message appended.
                let known = (prev_index..).zip(&entries);
                let known = known.take_while(|(at, new)| self.term_at(at + 1) == new.term).count();
                if known < entries.len() {
                    self.log.truncate(prev_index + known);
                    self.log.extend_from_slice(&entries[known..]);
                    self.save(cx);
                }
                self.commit_index = self.commit_index.max(commit.min(index));
                cx.send(from, &Message::Appended { term, success: true, index });
                // END SOLUTION
            }
            Message::Appended { term, success, index } => {
                // BEGIN SOLUTION: steps 2 and 3
                if term != self.term || self.role != Role::Leader {
                    return;
                }
                if success {
                    self.match_index[from] = self.match_index[from].max(index);
                    self.next_index[from] = self.match_index[from] + 1;
                    self.advance_commit(cx);
                } else {
                    self.next_index[from] = self.match_index[from].max(index) + 1;
                }
                // END SOLUTION
            }
            Message::Forward { client, request } if self.role == Role::Leader => {
                self.append(cx, client, request);
            }
            Message::Forward { client, .. } => cx.refuse(&client),
        }
    }

    /// The term of the entry at an index; 0 if there is none.
    fn term_at(&self, index: usize) -> u64 {
        index.checked_sub(1).and_then(|at| self.log.get(at)).map_or(0, |entry| entry.term)
    }

    /// Applies the committed entries to the store. The leader replies to their clients.
    fn apply(&mut self, cx: &mut Context) {
        while self.last_applied < self.commit_index {
            let Entry { client, request, .. } = &self.log[self.last_applied];
            self.last_applied += 1;
            let reply = match *request {
                Request::Read { key } => json!({ "value": self.store.get(&key).unwrap_or(&0) }),
                Request::Write { key, value } => {
                    self.store.insert(key, value);
                    json!({})
                }
            };
            if self.role == Role::Leader {
                cx.reply(client, reply);
            }
        }
    }

    /// Called when the leader receives a request.
    fn append(&mut self, cx: &mut Context, client: Client, request: Request) {
        // BEGIN SOLUTION: step 2
        self.log.push(Entry { term: self.term, client, request });
        self.save(cx);
        self.replicate(cx);
    }

    fn save(&self, cx: &mut Context) {
        cx.save(&(self.term, self.voted_for, &self.log));
    }

    fn see_term(&mut self, cx: &mut Context, term: u64) {
        if term > self.term {
            if self.role == Role::Leader {
                self.wait_for_leader(cx);
            }
            (self.term, self.voted_for) = (term, None);
            (self.role, self.leader) = (Role::Follower, None);
            self.save(cx);
        }
    }

    fn count_vote(&mut self, cx: &mut Context, voter: NodeId) {
        self.votes.insert(voter);
        if self.votes.len() >= cx.majority() {
            (self.role, self.leader) = (Role::Leader, Some(cx.me));
            self.next_index = vec![self.log.len() + 1; cx.nodes];
            self.match_index = vec![0; cx.nodes];
            self.replicate(cx);
        }
    }

    fn replicate(&mut self, cx: &mut Context) {
        let (term, commit) = (self.term, self.commit_index);
        for peer in cx.peers() {
            let prev_index = self.next_index[peer] - 1;
            let (prev_term, entries) = (self.term_at(prev_index), self.log[prev_index..].to_vec());
            cx.send(peer, &Message::AppendEntries { term, prev_index, prev_term, entries, commit });
        }
        cx.set_timer("timeout", 100);
    }

    fn reject(&self, cx: &mut Context, leader: NodeId, index: usize) {
        cx.send(leader, &Message::Appended { term: self.term, success: false, index });
    }

    fn advance_commit(&mut self, cx: &Context) {
        let mut matched = self.match_index.clone();
        matched[cx.me] = self.log.len();
        matched.sort();
        let index = matched[cx.nodes - cx.majority()];
        // An entry from an earlier term can be overwritten even if a majority has it (Figure 8).
        if index > self.commit_index && self.term_at(index) == self.term {
            self.commit_index = index;
        }
    }

    /// The election timer doubles as the leader's heartbeat timer.
    fn wait_for_leader(&self, cx: &mut Context) {
        cx.set_timer("timeout", cx.random(300..600));
        // END SOLUTION
    }
}
