use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::{Client, Context, Node, NodeId};

#[derive(Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub enum Request {
    Read { key: u32 },
    Write { key: u32, value: u64 },
}

#[derive(Serialize, Deserialize)]
pub enum Message {
    // BEGIN SOLUTION: the messages between nodes; they may include a `Client`
    Query { client: Client, key: u32 },
    Found { client: Client, copy: Stamped },
    Store { client: Client, key: u32, copy: Stamped },
    Stored { client: Client },
}

/// A counter and a value. If concurrent writes choose the same counter, the values break the tie.
type Stamped = (u64, u64);

/// A request that this node coordinates.
struct Operation {
    key: u32,
    /// The value to write, if this is a write.
    writes: Option<u64>,
    newest: Stamped,
    is_storing: bool,
    /// The replicas that have replied in this phase.
    replied: BTreeSet<NodeId>,
}

fn send_to_all(cx: &mut Context, message: Message) {
    for node in 0..cx.nodes {
        cx.send(node, &message);
    }
    // END SOLUTION
}

#[derive(Default)]
pub struct Solution {
    // BEGIN SOLUTION: the state of a replica, and of the requests that it coordinates
    copies: BTreeMap<u32, Stamped>,
    open: BTreeMap<Client, Operation>,
    // END SOLUTION
}

impl Node for Solution {
    type Request = Request;
    type Message = Message;

    fn start(cx: &mut Context) -> Self {
        let mut node = Self::default();
        // BEGIN SOLUTION
        node.copies = cx.load().unwrap_or_default();
        // END SOLUTION
        node
    }

    fn on_request(&mut self, cx: &mut Context, client: Client, request: Request) {
        // BEGIN SOLUTION: finish with `cx.reply(&client, json!({ "value": … }))` or `json!({})`
        let (key, writes) = match request {
            Request::Read { key } => (key, None),
            Request::Write { key, value } => (key, Some(value)),
        };
        let (newest, replied) = Default::default();
        let operation = Operation { key, writes, newest, is_storing: false, replied };
        self.open.insert(client.clone(), operation);
        send_to_all(cx, Message::Query { client, key });
        // END SOLUTION
    }

    fn on_message(&mut self, cx: &mut Context, from: NodeId, message: Message) {
        // BEGIN SOLUTION
        match message {
            Message::Query { client, key } => {
                let copy = self.copies.get(&key).copied().unwrap_or_default();
                cx.send(from, &Message::Found { client, copy });
            }
            Message::Found { client, copy } => {
                let Some(open) = self.open.get_mut(&client) else { return };
                if open.is_storing {
                    return;
                }
                open.newest = open.newest.max(copy);
                open.replied.insert(from);
                if open.replied.len() >= cx.majority() {
                    if let Some(value) = open.writes {
                        open.newest = (open.newest.0 + 1, value);
                    }
                    // A read also writes its result back, so that every later read sees it.
                    (open.is_storing, open.replied) = (true, BTreeSet::new());
                    send_to_all(cx, Message::Store { client, key: open.key, copy: open.newest });
                }
            }
            Message::Store { client, key, copy } => {
                let own = self.copies.entry(key).or_default();
                if copy > *own {
                    *own = copy;
                    cx.save(&self.copies);
                }
                cx.send(from, &Message::Stored { client });
            }
            Message::Stored { client } => {
                let Some(open) = self.open.get_mut(&client) else { return };
                if open.replied.insert(from) && open.replied.len() == cx.majority() {
                    let read = json!({ "value": open.newest.1 });
                    cx.reply(&client, if open.writes.is_some() { json!({}) } else { read });
                    self.open.remove(&client);
                }
            }
        }
        // END SOLUTION
    }
}
