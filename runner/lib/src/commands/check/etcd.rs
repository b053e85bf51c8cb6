//! Converts traces from etcd's raft library into our event format. The library writes these traces when it is built
//! with the `with_tla` tag (<https://github.com/etcd-io/raft/blob/main/state_trace.go>).
//!
//! An etcd trace records the length of each log, but not the terms of the entries. We reconstruct the terms from two
//! rules: a leader appends entries in its current term, and a follower receives the entries that were in the leader's
//! log when the leader sent the message.

use std::collections::BTreeMap;

use serde::Deserialize;
use serde_json::json;

use super::traced::TraceEvent;

/// The etcd trace lines read so far.
#[derive(Default)]
pub(super) struct EtcdTrace {
    lines: Vec<LocatedEvent>,
}

/// A parsed trace event, with the file and line that it came from.
struct LocatedEvent {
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
    state: RaftState,
    role: String,
    /// How many entries the log has.
    log: u64,
    msg: Option<RaftMessage>,
}

#[derive(Deserialize)]
struct RaftState {
    term: u64,
    commit: u64,
}

/// A Raft message that was sent or received. Any log entries that it carries start at `index + 1`.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
struct RaftMessage {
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

/// The state of one etcd node, as reconstructed from the trace so far.
#[derive(Default)]
struct NodeState {
    /// The term of each log entry.
    log: Vec<u64>,
    commit: u64,
    has_started: bool,
}

impl EtcdTrace {
    /// Reads a line of the trace.
    pub(super) fn read(&mut self, file: usize, number: u64, text: &str) -> Result<(), String> {
        let logged: LogRecord = serde_json::from_str(text)
            .map_err(|error| format!("this is not a valid etcd raft trace event: {error}"))?;
        self.lines.push(LocatedEvent { file, number, time: logged.ts, event: logged.event });
        Ok(())
    }

    /// Converts the trace into our event format.
    pub(super) fn events(mut self) -> Vec<TraceEvent<'static>> {
        // Sort by time so that sends precede receives, even if each node has its own log file.
        self.lines.sort_by(|one, other| one.time.total_cmp(&other.time));
        let mut nodes: BTreeMap<String, NodeState> = BTreeMap::new();
        let mut sent: BTreeMap<RaftMessage, Vec<u64>> = BTreeMap::new();
        let mut events = Vec::new();
        for LocatedEvent { file, number: line, event, .. } in self.lines {
            let name = format!("n{}", event.nid);
            let mut emit = |kind: &str, fields: serde_json::Value| {
                let mut text = json!({ "node": name, "event": kind });
                let term = fields["term"].as_u64().unwrap_or(0);
                if let (Some(all), serde_json::Value::Object(fields)) =
                    (text.as_object_mut(), fields)
                {
                    all.extend(fields);
                }
                let (node, kind, text) = (name.clone(), kind.to_owned(), text.to_string().into());
                events.push(TraceEvent { file, line, node, kind, term, text });
            };
            let EtcdEvent { name: kind, nid, state: RaftState { term, commit }, role, log, msg } =
                event;
            let node = nodes.entry(nid.clone()).or_default();
            match (kind.as_str(), &msg) {
                ("InitState", _) if !node.has_started => node.has_started = true,
                ("InitState", _) => {
                    emit("restart", json!({}));
                    node.commit = 0;
                }
                ("BecomeFollower", _) => emit("follower", json!({ "term": term })),
                ("BecomeCandidate", _) => {
                    emit("vote", json!({ "term": term, "for": format!("n{nid}") }));
                }
                ("BecomeLeader", _) => emit("leader", json!({ "term": term })),
                ("SendRequestVoteResponse", Some(message))
                    if !message.reject && message.to != nid =>
                {
                    let candidate = format!("n{}", message.to);
                    emit("vote", json!({ "term": message.term, "for": candidate }));
                }
                _ => {}
            }
            // If a node creates entries itself instead of receiving them from a leader, they have the node's current
            // term. This applies to a leader's new entries, and to the initial configuration entries that every node
            // starts with.
            if role == "StateLeader" || kind == "ApplyConfChange" {
                for index in node.log.len() as u64..log {
                    node.log.push(term);
                    emit("append", json!({ "index": index + 1, "term": term }));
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
                            emit("append", json!({ "index": place + 1, "term": term }));
                        }
                    }
                }
                _ => {}
            }
            if commit > node.commit && commit <= node.log.len() as u64 {
                node.commit = commit;
                emit("commit", json!({ "index": commit }));
            }
        }
        events
    }
}
