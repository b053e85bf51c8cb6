//! The beginning of a process: `init` and `topology`, each after the reply to the last one, and only then the requests of
//! clients. Programs for Maelstrom rely on that order: Go's library handles the lines that it reads at once in any order.

use std::collections::VecDeque;

use serde_json::{Map, Value, json};
use sim_core::{Duration, Time};

use crate::config::Topology;

/// The client that sends these messages.
pub(crate) const CLIENT: &str = "c0";

/// The time that a program has for a reply.
const PATIENCE: Duration = Duration::from_secs(5);

/// The messages that a process has not yet answered, and the requests that wait for it.
#[derive(Default, Debug)]
pub(crate) struct Setup {
    open: VecDeque<Value>,
    /// When the first of these was sent, if it was.
    sent: Option<Time>,
    /// Each as its client and its body.
    held: Vec<(String, String)>,
}

impl Setup {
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
        Self { open: [init].into_iter().chain(topology).collect(), ..Self::default() }
    }

    /// The messages that the program gets now, each as its sender and its body.
    pub(crate) fn next(&mut self, now: Time) -> Vec<(String, String)> {
        match self.open.front() {
            Some(_) if self.sent.is_some() => Vec::new(),
            Some(body) => {
                self.sent = Some(now);
                vec![(CLIENT.into(), body.to_string())]
            }
            None => std::mem::take(&mut self.held),
        }
    }

    /// Returns a request if the program is ready for it, and keeps it otherwise.
    pub(crate) fn admit(&mut self, client: String, body: String) -> Option<(String, String)> {
        if self.open.is_empty() {
            return Some((client, body));
        }
        self.held.push((client, body));
        None
    }

    /// Takes a message of the program to [`CLIENT`]. Other messages than the reply that is due go nowhere.
    pub(crate) fn replied(&mut self, body: &str) -> Result<(), String> {
        let reply: Value = serde_json::from_str(body).unwrap_or_default();
        let is_due = |request: &&Value| request["msg_id"] == reply["in_reply_to"];
        let Some(request) = self.open.front().filter(is_due) else { return Ok(()) };
        let kind = request["type"].as_str().unwrap_or_default();
        if reply["type"] != format!("{kind}_ok") {
            return Err(format!("replied to `{kind}` with a type other than `{kind}_ok`: {body}"));
        }
        self.open.pop_front();
        self.sent = None;
        Ok(())
    }

    /// The time by which the next reply is due.
    pub(crate) fn deadline(&self) -> Option<Time> {
        self.sent.map(|sent| sent + PATIENCE)
    }

    /// Names the reply that is overdue.
    pub(crate) fn overdue(&self, now: Time) -> Option<String> {
        let request =
            self.open.front().filter(|_| self.deadline().is_some_and(|due| due <= now))?;
        let (kind, id) = (request["type"].as_str().unwrap_or_default(), &request["msg_id"]);
        Some(format!(
            "did not reply to `{kind}` within {PATIENCE}; send {CLIENT} a line with the type `{kind}_ok` and `in_reply_to` \
             {id}, and flush standard output"
        ))
    }
}
