use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::{Client, Context, Node, NodeId};

#[derive(Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub enum Request {
    Propose { slot: u32, value: u64 },
}

#[derive(Serialize, Deserialize)]
pub enum Message {
    // BEGIN SOLUTION: the messages between nodes
    Prepare { slot: u32, ballot: Ballot },
    Promise { slot: u32, ballot: Ballot, accepted: Option<(Ballot, u64)> },
    Accept { slot: u32, ballot: Ballot, value: u64 },
    Accepted { slot: u32, ballot: Ballot },
    Outbid { by: Ballot },
}

/// A round, and the node that owns it.
type Ballot = (u64, NodeId);

#[derive(Default, Serialize, Deserialize)]
struct Durable {
    /// The highest round that this node has used or seen.
    round: u64,
    acceptors: BTreeMap<u32, Acceptor>,
}

#[derive(Default, Serialize, Deserialize)]
struct Acceptor {
    promised: Ballot,
    accepted: Option<(Ballot, u64)>,
}

#[derive(Default)]
struct Proposal {
    clients: Vec<Client>,
    value: u64,
    ballot: Ballot,
    highest: Option<(Ballot, u64)>,
    promises: BTreeSet<NodeId>,
    acceptances: BTreeSet<NodeId>,
}

fn send_to_all(cx: &mut Context, message: Message) {
    for node in 0..cx.nodes {
        cx.send(node, &message);
    }
    // END SOLUTION
}

#[derive(Default)]
pub struct Solution {
    // BEGIN SOLUTION: the state of the acceptor, and of the proposer, for each slot
    durable: Durable,
    proposals: BTreeMap<u32, Proposal>,
}

impl Solution {
    fn prepare(&mut self, cx: &mut Context, slot: u32) {
        self.durable.round += 1;
        cx.save(&self.durable);
        let ballot = (self.durable.round, cx.me);
        let proposal = self.proposals.get_mut(&slot).unwrap();
        (proposal.ballot, proposal.highest) = (ballot, None);
        proposal.promises.clear();
        proposal.acceptances.clear();
        send_to_all(cx, Message::Prepare { slot, ballot });
        // Proposers that retry after equal delays can outbid each other forever.
        cx.set_timer("retry", cx.random(200..500));
    }

    /// The proposal that a reply belongs to, unless it has since moved to another ballot.
    fn current(&mut self, slot: u32, ballot: Ballot) -> Option<&mut Proposal> {
        self.proposals.get_mut(&slot).filter(|proposal| proposal.ballot == ballot)
    }
    // END SOLUTION
}

impl Node for Solution {
    type Request = Request;
    type Message = Message;

    fn start(cx: &mut Context) -> Self {
        let mut node = Self::default();
        // BEGIN SOLUTION
        node.durable = cx.load().unwrap_or_default();
        // END SOLUTION
        node
    }

    fn on_request(&mut self, cx: &mut Context, client: Client, request: Request) {
        let Request::Propose { slot, value } = request;
        // BEGIN SOLUTION: finish with `cx.reply(&client, json!({ "value": … }))`
        let proposal = self.proposals.entry(slot).or_default();
        proposal.clients.push(client);
        if proposal.clients.len() == 1 {
            proposal.value = value;
            self.prepare(cx, slot);
        }
        // END SOLUTION
    }

    fn on_message(&mut self, cx: &mut Context, from: NodeId, message: Message) {
        // BEGIN SOLUTION
        match message {
            Message::Prepare { slot, ballot } => {
                self.durable.round = self.durable.round.max(ballot.0);
                let acceptor = self.durable.acceptors.entry(slot).or_default();
                if ballot < acceptor.promised {
                    return cx.send(from, &Message::Outbid { by: acceptor.promised });
                }
                acceptor.promised = ballot;
                let promise = Message::Promise { slot, ballot, accepted: acceptor.accepted };
                cx.save(&self.durable);
                cx.send(from, &promise);
            }
            Message::Promise { slot, ballot, accepted } => {
                let Some(proposal) = self.current(slot, ballot) else { return };
                // The value of a ballot is fixed once it is sent.
                if proposal.promises.len() >= cx.majority() {
                    return;
                }
                proposal.promises.insert(from);
                proposal.highest = proposal.highest.max(accepted);
                if proposal.promises.len() == cx.majority() {
                    proposal.value = proposal.highest.map_or(proposal.value, |(_, value)| value);
                    send_to_all(cx, Message::Accept { slot, ballot, value: proposal.value });
                }
            }
            Message::Accept { slot, ballot, value } => {
                let acceptor = self.durable.acceptors.entry(slot).or_default();
                if acceptor.promised > ballot {
                    return cx.send(from, &Message::Outbid { by: acceptor.promised });
                }
                *acceptor = Acceptor { promised: ballot, accepted: Some((ballot, value)) };
                cx.save(&self.durable);
                cx.send(from, &Message::Accepted { slot, ballot });
            }
            Message::Accepted { slot, ballot } => {
                let Some(proposal) = self.current(slot, ballot) else { return };
                proposal.acceptances.insert(from);
                if proposal.acceptances.len() == cx.majority() {
                    for client in &proposal.clients {
                        cx.reply(client, json!({ "value": proposal.value }));
                    }
                    self.proposals.remove(&slot);
                }
            }
            Message::Outbid { by } => self.durable.round = self.durable.round.max(by.0),
        }
        // END SOLUTION
    }

    fn on_timer(&mut self, cx: &mut Context, timer: &str) {
        // BEGIN SOLUTION
        for slot in Vec::from_iter(self.proposals.keys().copied()) {
            self.prepare(cx, slot);
        }
        // END SOLUTION
    }
}
