use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::{Client, Context, Node, NodeId};

#[derive(Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub enum Request {
    Broadcast { message: u64 },
    Read,
}

#[derive(Serialize, Deserialize)]
pub enum Message {
    Data { number: usize, message: u64 },
    Ack { number: usize },
}

pub struct Solution {
    messages: Vec<u64>,
    /// The messages from this node's clients, numbered from 1.
    own: Vec<u64>,
    /// For each peer, the highest number that it has acknowledged to us, and the highest that we
    /// have acknowledged to it.
    acknowledged: Vec<usize>,
    received: Vec<usize>,
}

impl Node for Solution {
    type Request = Request;
    type Message = Message;

    fn start(cx: &mut Context) -> Self {
        cx.set_timer("repeat", 300);
        let zeros = vec![0; cx.nodes];
        Self { messages: Vec::new(), own: Vec::new(), acknowledged: zeros.clone(), received: zeros }
    }

    fn on_request(&mut self, cx: &mut Context, client: Client, request: Request) {
        match request {
            Request::Broadcast { message } => {
                self.messages.push(message);
                self.own.push(message);
                for peer in cx.peers() {
                    cx.send(peer, &Message::Data { number: self.own.len(), message });
                }
                cx.reply(&client, json!({}));
            }
            Request::Read => cx.reply(&client, json!({ "messages": self.messages })),
        }
    }

    fn on_message(&mut self, cx: &mut Context, from: NodeId, message: Message) {
        match message {
            Message::Data { number, message } => {
                if !self.messages.contains(&message) {
                    self.messages.push(message);
                }
                if number == self.received[from] + 1 {
                    self.received[from] = number;
                }
                cx.send(from, &Message::Ack { number: self.received[from] });
            }
            Message::Ack { number } => {
                self.acknowledged[from] = self.acknowledged[from].max(number);
            }
        }
    }

    fn on_timer(&mut self, cx: &mut Context, _: &str) {
        for peer in cx.peers() {
            for number in self.acknowledged[peer] + 1..=self.own.len() {
                cx.send(peer, &Message::Data { number, message: self.own[number - 1] });
            }
        }
        cx.set_timer("repeat", 300);
    }
}
