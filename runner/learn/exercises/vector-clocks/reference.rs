use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::{Client, Context, Node, NodeId};

/// A counter for each node. Change it if you need a different kind of context.
type Clock = Vec<u64>;

#[derive(Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub enum Request {
    Get { key: u32 },
    Put { key: u32, value: u64, context: Option<Clock> },
}

#[derive(Serialize, Deserialize)]
pub enum Message {
    // BEGIN SOLUTION: the messages between nodes
    Gossip(BTreeMap<u32, Item>),
    // END SOLUTION
}

#[derive(Default)]
pub struct Solution {
    // BEGIN SOLUTION: the state of a node
    items: BTreeMap<u32, Item>,
}

/// The values of a key.
#[derive(Clone, Serialize, Deserialize)]
pub struct Item {
    /// Covers every put that this node knows about: the siblings and everything they supersede.
    clock: Clock,
    siblings: Vec<Sibling>,
}

/// A value with its dot: the node that accepted the put, and that node's counter for it.
#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
struct Sibling(NodeId, u64, u64);

fn covers(clock: &Clock, &Sibling(node, count, _): &Sibling) -> bool {
    count <= clock[node]
}

impl Item {
    /// If the other side has seen a sibling but no longer has it, it was superseded there.
    fn merge(&mut self, other: &Item) {
        self.siblings.retain(|own| other.siblings.contains(own) || !covers(&other.clock, own));
        self.siblings.extend(other.siblings.iter().filter(|new| !covers(&self.clock, new)));
        for (own, other) in self.clock.iter_mut().zip(&other.clock) {
            *own = *other.max(own);
        }
    }
}

impl Solution {
    fn item(&mut self, cx: &Context, key: u32) -> &mut Item {
        self.items.entry(key).or_insert(Item { clock: vec![0; cx.nodes], siblings: Vec::new() })
    }
    // END SOLUTION
}

impl Node for Solution {
    type Request = Request;
    type Message = Message;

    fn start(cx: &mut Context) -> Self {
        let mut node = Self::default();
        // BEGIN SOLUTION
        node.items = cx.load().unwrap_or_default();
        cx.set_timer("gossip", 250);
        // END SOLUTION
        node
    }

    fn on_request(&mut self, cx: &mut Context, client: Client, request: Request) {
        match request {
            Request::Get { key } => {
                let (mut values, mut context) = (Vec::<u64>::new(), Clock::new());
                // BEGIN SOLUTION
                let item = self.item(cx, key);
                values.extend(item.siblings.iter().map(|sibling| sibling.2));
                context = item.clock.clone();
                // END SOLUTION
                cx.reply(&client, json!({ "values": values, "context": context }));
            }
            Request::Put { key, value, context } => {
                // BEGIN SOLUTION
                let item = self.item(cx, key);
                if let Some(clock) = context {
                    item.merge(&Item { clock, siblings: Vec::new() });
                }
                item.clock[cx.me] += 1;
                item.siblings.push(Sibling(cx.me, item.clock[cx.me], value));
                cx.save(&self.items);
                // END SOLUTION
                cx.reply(&client, json!({}));
            }
        }
    }

    fn on_message(&mut self, cx: &mut Context, from: NodeId, message: Message) {
        // BEGIN SOLUTION
        let Message::Gossip(items) = message;
        for (key, other) in items {
            self.item(cx, key).merge(&other);
        }
        // END SOLUTION
    }

    fn on_timer(&mut self, cx: &mut Context, timer: &str) {
        // BEGIN SOLUTION
        for peer in cx.peers() {
            cx.send(peer, &Message::Gossip(self.items.clone()));
        }
        cx.set_timer("gossip", 250);
        // END SOLUTION
    }
}
