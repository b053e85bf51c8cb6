//! The start-up handshake. A program is sent `init`, then `topology`, and then client requests. Each stage begins only
//! after the program has replied to the previous message. Maelstrom programs rely on this ordering, because Maelstrom's
//! Go library handles incoming messages concurrently.

use std::collections::VecDeque;

use serde_json::{Map, Value, json};
use sim_core::{Duration, Time};

use crate::maelstrom::config::Topology;

/// The client that sends the handshake messages.
pub(crate) const CLIENT: &str = "c0";

/// The timeout for each handshake reply.
const REPLY_TIMEOUT: Duration = Duration::from_secs(5);

/// The state of the start-up handshake. Holds the handshake messages that the program has not answered yet, and the
/// client requests that must wait until it has.
#[derive(Default, Debug)]
pub(crate) struct Handshake {
    unanswered: VecDeque<Value>,
    /// The time at which the first message in `unanswered` was sent, or `None` if it has not been sent yet.
    sent: Option<Time>,
    /// The queued requests, as `(client, body)` pairs.
    queued: Vec<(String, String)>,
}

impl Handshake {
    pub(crate) fn new(me: &str, nodes: &[&String], topology: Option<Topology>) -> Self {
        let init = json!({ "type": "init", "msg_id": 1, "node_id": me, "node_ids": nodes });
        let topology = topology.map(|topology| {
            let neighbours = |node: usize| {
                let beside = topology.neighbours(node, nodes.len());
                (nodes[node].clone(), beside.into_iter().map(|other| json!(nodes[other])).collect())
            };
            let map: Map<String, Value> = (0..nodes.len()).map(neighbours).collect();
            json!({ "type": "topology", "msg_id": 2, "topology": map })
        });
        Self { unanswered: [init].into_iter().chain(topology).collect(), ..Self::default() }
    }

    /// Returns the messages that can now be delivered to the program, as `(sender, body)` pairs.
    pub(crate) fn next(&mut self, now: Time) -> Vec<(String, String)> {
        match self.unanswered.front() {
            Some(_) if self.sent.is_some() => Vec::new(),
            Some(body) => {
                self.sent = Some(now);
                vec![(CLIENT.into(), body.to_string())]
            }
            None => std::mem::take(&mut self.queued),
        }
    }

    /// If the handshake is complete, returns the client request so that the caller can deliver it. Otherwise, queues
    /// the request and returns `None`.
    pub(crate) fn admit(&mut self, client: String, body: String) -> Option<(String, String)> {
        if self.unanswered.is_empty() {
            return Some((client, body));
        }
        self.queued.push((client, body));
        None
    }

    /// Handles a message from the program to [`CLIENT`]. Anything except the expected reply is ignored.
    pub(crate) fn on_reply(&mut self, body: &str) -> Result<(), String> {
        let reply: Value = serde_json::from_str(body).unwrap_or_default();
        let is_due = |request: &&Value| request["msg_id"] == reply["in_reply_to"];
        let Some(request) = self.unanswered.front().filter(is_due) else { return Ok(()) };
        let kind = request["type"].as_str().unwrap_or_default();
        if reply["type"] != format!("{kind}_ok") {
            return Err(format!("replied to `{kind}` with a type other than `{kind}_ok`: {body}"));
        }
        self.unanswered.pop_front();
        self.sent = None;
        Ok(())
    }

    /// Returns the type of the next message that the program must answer, or `None` if the handshake is complete.
    pub(crate) fn awaited(&self) -> Option<&str> {
        self.unanswered.front()?["type"].as_str()
    }

    /// Returns the time by which the program must reply to the current handshake message, or `None` if no reply is
    /// outstanding.
    pub(crate) fn deadline(&self) -> Option<Time> {
        self.sent.map(|sent| sent + REPLY_TIMEOUT)
    }

    /// Returns an error message if a reply is overdue.
    pub(crate) fn overdue(&self, now: Time) -> Option<String> {
        let request =
            self.unanswered.front().filter(|_| self.deadline().is_some_and(|due| due <= now))?;
        let (kind, id) = (request["type"].as_str().unwrap_or_default(), &request["msg_id"]);
        Some(format!(
            "did not reply to `{kind}` within {REPLY_TIMEOUT}; send {CLIENT} a line with the type `{kind}_ok` and `in_reply_to` \
             {id}, and flush standard output"
        ))
    }
}
