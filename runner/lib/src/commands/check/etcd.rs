//! Converts the trace that etcd's raft library writes when built with the `with_tla` tag into our event format
//! (<https://github.com/etcd-io/raft/blob/main/state_trace.go>).
//!
//! That trace records the length of each log but not the terms of its entries, so we reconstruct them. A leader appends
//! entries in its own term, and a follower receives the entries that the leader had when it sent the message.

use std::collections::BTreeMap;

use serde::Deserialize;
use serde_json::json;

use super::traced::Event;

/// The etcd trace lines read so far.
#[derive(Default)]
pub(super) struct EtcdTrace {
    lines: Vec<Line>,
}

struct Line {
    file: usize,
    number: u64,
    time: f64,
    event: EtcdEvent,
}

/// A line of the trace.
#[derive(Deserialize)]
struct LogRecord {
    #[serde(default)]
    ts: f64,
    event: EtcdEvent,
}

#[derive(Deserialize)]
struct EtcdEvent {
    name: String,
    nid: String,
    state: State,
    role: String,
    /// How many entries the log has.
    log: u64,
    msg: Option<Message>,
}

#[derive(Deserialize)]
struct State {
    term: u64,
    commit: u64,
}

/// A sent or received message. Its entries start after `index`.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
struct Message {
    from: String,
    to: String,
    term: u64,
    index: usize,
    #[serde(rename = "logTerm")]
    log_term: u64,
    entries: usize,
    #[serde(default)]
    reject: bool,
}

/// The reconstructed state of a node.
#[derive(Default)]
struct Node {
    /// The term of each log entry.
    log: Vec<u64>,
    commit: u64,
    has_begun: bool,
}

impl EtcdTrace {
    /// Reads a line of the trace.
    pub(super) fn read(&mut self, file: usize, number: u64, text: &str) -> Result<(), String> {
        let logged: LogRecord = serde_json::from_str(text)
            .map_err(|error| format!("this is not a valid etcd raft trace event: {error}"))?;
        self.lines.push(Line { file, number, time: logged.ts, event: logged.event });
        Ok(())
    }

    /// Converts the trace into our event format.
    pub(super) fn events(mut self) -> Vec<Event<'static>> {
        // Sort by time so that sends precede receives, even if each node has its own log file.
        self.lines.sort_by(|one, other| one.time.total_cmp(&other.time));
        let mut nodes: BTreeMap<String, Node> = BTreeMap::new();
        let mut sent: BTreeMap<Message, Vec<u64>> = BTreeMap::new();
        let mut events = Vec::new();
        for Line { file, number: line, event, .. } in self.lines {
            let name = format!("n{}", event.nid);
            let mut tell = |kind: &str, fields: serde_json::Value| {
                let mut text = json!({ "node": name, "event": kind });
                let term = fields["term"].as_u64().unwrap_or(0);
                if let (Some(all), serde_json::Value::Object(fields)) =
                    (text.as_object_mut(), fields)
                {
                    all.extend(fields);
                }
                let (node, kind, text) = (name.clone(), kind.to_owned(), text.to_string().into());
                events.push(Event { file, line, node, kind, term, text });
            };
            let EtcdEvent { name: kind, nid, state: State { term, commit }, role, log, msg } =
                event;
            let node = nodes.entry(nid.clone()).or_default();
            match (kind.as_str(), &msg) {
                ("InitState", _) if !node.has_begun => node.has_begun = true,
                ("InitState", _) => {
                    tell("restart", json!({}));
                    node.commit = 0;
                }
                ("BecomeFollower", _) => tell("follower", json!({ "term": term })),
                ("BecomeCandidate", _) => {
                    tell("vote", json!({ "term": term, "for": format!("n{nid}") }));
                }
                ("BecomeLeader", _) => tell("leader", json!({ "term": term })),
                ("SendRequestVoteResponse", Some(message))
                    if !message.reject && message.to != nid =>
                {
                    let candidate = format!("n{}", message.to);
                    tell("vote", json!({ "term": message.term, "for": candidate }));
                }
                _ => {}
            }
            // Every node starts with the configuration entries that define the cluster's members.
            if role == "StateLeader" || kind == "ApplyConfChange" {
                for index in node.log.len() as u64..log {
                    node.log.push(term);
                    tell("append", json!({ "index": index + 1, "term": term }));
                }
            }
            match (kind.as_str(), msg) {
                ("SendAppendEntriesRequest", Some(message)) if message.entries > 0 => {
                    let from = message.index.min(node.log.len());
                    let to = (from + message.entries).min(node.log.len());
                    sent.insert(message, node.log[from..to].to_vec());
                }
                ("ReceiveAppendEntriesRequest", Some(message))
                    if message.entries > 0 && message.term >= term =>
                {
                    let before = message.index.checked_sub(1).map(|last| node.log.get(last));
                    let fits = before.is_none_or(|before| before == Some(&message.log_term));
                    let entries = sent.get(&message).filter(|_| fits);
                    for (place, &term) in (message.index..).zip(entries.into_iter().flatten()) {
                        if node.log.get(place) != Some(&term) {
                            node.log.truncate(place);
                            node.log.push(term);
                            tell("append", json!({ "index": place + 1, "term": term }));
                        }
                    }
                }
                _ => {}
            }
            if commit > node.commit && commit <= node.log.len() as u64 {
                node.commit = commit;
                tell("commit", json!({ "index": commit }));
            }
        }
        events
    }
}
