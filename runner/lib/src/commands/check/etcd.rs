//! The trace that etcd's raft writes when it is built with the tag `with_tla`, as events of nodes
//! (<https://github.com/etcd-io/raft/blob/main/state_trace.go>).
//!
//! It tells how many entries a log has, and not of which terms. A leader adds entries of its own term; a follower gets those
//! that the message had when it was sent.

use std::collections::BTreeMap;

use serde::Deserialize;
use serde_json::json;

use super::traced::Event;

/// The events so far, and what each is about.
#[derive(Default)]
pub(super) struct Etcd {
    lines: Vec<Line>,
}

struct Line {
    file: usize,
    number: u64,
    time: f64,
    event: Traced,
}

/// A line of the trace.
#[derive(Deserialize)]
struct Logged {
    #[serde(default)]
    ts: f64,
    event: Traced,
}

#[derive(Deserialize)]
struct Traced {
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

/// A message that was sent or received. The entries are those behind the one at `index`.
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

/// The state of a node, as far as it is known.
#[derive(Default)]
struct Node {
    /// The terms of its entries.
    log: Vec<u64>,
    commit: u64,
    has_begun: bool,
}

impl Etcd {
    /// Reads a line of the trace.
    pub(super) fn read(&mut self, file: usize, number: u64, text: &str) -> Result<(), String> {
        let logged: Logged = serde_json::from_str(text)
            .map_err(|error| format!("this is not a valid etcd raft trace event: {error}"))?;
        self.lines.push(Line { file, number, time: logged.ts, event: logged.event });
        Ok(())
    }

    /// All events, in the words of the manual.
    pub(super) fn events(mut self) -> Vec<Event<'static>> {
        // A message is sent before it is received, also if each node has a log of its own.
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
            let Traced { name: kind, nid, state: State { term, commit }, role, log, msg } = event;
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
            // The first entries are the members of the cluster, which each node has.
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
