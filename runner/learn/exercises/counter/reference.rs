use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::{Client, Context, Node, NodeId};

#[derive(Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub enum Request {
    Add { delta: i64 },
    Read,
}

#[derive(Serialize, Deserialize)]
pub enum Message {
    // BEGIN SOLUTION: the messages between nodes
    Gossip(Vec<(i64, i64)>),
    // END SOLUTION
}

#[derive(Default)]
pub struct Solution {
    // BEGIN SOLUTION: the state of a node
    /// For each node, the total added and the total subtracted there. Both only grow.
    totals: Vec<(i64, i64)>,
    // END SOLUTION
}

impl Node for Solution {
    type Request = Request;
    type Message = Message;

    fn start(cx: &mut Context) -> Self {
        let mut node = Self::default();
        // BEGIN SOLUTION
        node.totals = cx.load().unwrap_or(vec![(0, 0); cx.nodes]);
        cx.set_timer("gossip", 250);
        // END SOLUTION
        node
    }

    fn on_request(&mut self, cx: &mut Context, client: Client, request: Request) {
        match request {
            Request::Add { delta } => {
                // BEGIN SOLUTION
                let (added, subtracted) = &mut self.totals[cx.me];
                *(if delta > 0 { added } else { subtracted }) += delta.abs();
                cx.save(&self.totals);
                // END SOLUTION
                cx.reply(&client, json!({}));
            }
            Request::Read => {
                let mut value: i64 = 0;
                // BEGIN SOLUTION
                for (added, subtracted) in &self.totals {
                    value += added - subtracted;
                }
                // END SOLUTION
                cx.reply(&client, json!({ "value": value }));
            }
        }
    }

    fn on_message(&mut self, cx: &mut Context, from: NodeId, message: Message) {
        // BEGIN SOLUTION
        let Message::Gossip(totals) = message;
        // The larger total is the newer one, so duplicated and delayed messages change nothing.
        for (own, other) in self.totals.iter_mut().zip(totals) {
            *own = (own.0.max(other.0), own.1.max(other.1));
        }
        // END SOLUTION
    }

    fn on_timer(&mut self, cx: &mut Context, timer: &str) {
        // BEGIN SOLUTION
        for peer in cx.peers() {
            cx.send(peer, &Message::Gossip(self.totals.clone()));
        }
        cx.set_timer("gossip", 250);
        // END SOLUTION
    }
}
