//! Built-in reference solutions for Maelstrom's workloads. A node runs the reference solution if the scenario does not
//! give it a program. This lets users try a scenario before writing a program, and shows that a correct implementation
//! passes.
//!
//! Broadcast messages, set elements and counter updates are collectively called *items*. A node keeps resending its
//! items to every other node until they are acknowledged. Requests for registers, logs and transactions are all handled
//! by the first node, and the other nodes forward such requests to it.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};
use sim_core::files::{FileOperation, RecoveredFiles};
use sim_core::{Context, Duration, NodeId, RequestId};

use crate::common::wake::Wake;
use crate::maelstrom::config::Workload;
use crate::maelstrom::flaw::Flaw;
use crate::maelstrom::node::Node;
use crate::maelstrom::store::ReferenceStore;
use crate::workloads::message::Message;

/// The interval between retransmissions of unacknowledged items.
const RESEND_INTERVAL: Duration = Duration::from_millis(100);

/// The file name of the write-ahead log. The log has one line for each acknowledged change.
const LOG: &str = "log";

/// The state of a node that runs the built-in reference solution.
#[derive(Clone, Debug)]
pub(crate) struct ReferenceSolution {
    pub(super) me: usize,
    workload: Option<Workload>,
    pub(super) flaw: Option<Flaw>,
    /// The time at which this process started. It is included in generated item names so that they stay unique across
    /// restarts.
    pub(super) started_at: u64,
    pub(super) id_counter: u64,
    pub(super) last_echo: Value,
    /// All broadcast messages, set elements and counter updates that this node has seen, each keyed by a unique name.
    items: BTreeMap<String, Value>,
    unacknowledged: Vec<BTreeSet<String>>,
    /// The registers, lists and logs. Only the first node uses this, and the others forward requests to it.
    store: ReferenceStore,
    /// The replies that have already been sent, keyed by request ID. Used to answer duplicate requests.
    served: BTreeMap<String, Value>,
    /// The last value that this node saw for each key while forwarding requests and replies.
    pub(super) copies: BTreeMap<String, Value>,
    /// The length of the log file in bytes.
    written: usize,
    is_timer_set: bool,
}

impl ReferenceSolution {
    pub(crate) fn new(
        me: NodeId,
        nodes: usize,
        workload: Option<Workload>,
        flaw: Option<Flaw>,
    ) -> Self {
        Self {
            me: me.index(),
            workload,
            flaw,
            started_at: 0,
            id_counter: 0,
            last_echo: Value::Null,
            items: BTreeMap::new(),
            unacknowledged: vec![BTreeSet::new(); nodes],
            store: ReferenceStore::new(flaw),
            served: BTreeMap::new(),
            copies: BTreeMap::new(),
            written: 0,
            is_timer_set: false,
        }
    }

    /// Recovers the node's state from its log.
    pub(crate) fn start(&mut self, cx: &mut Context<Node>, files: &RecoveredFiles) {
        self.started_at = cx.now().as_nanos();
        let log = files.read(LOG).unwrap_or_default();
        if !log.is_empty() {
            cx.reached("restarted");
        }
        for line in log.split_inclusive(|byte| *byte == b'\n') {
            // Stop at the first line that does not parse. It was only partially written before a crash.
            let Ok(record) = serde_json::from_slice::<Value>(line) else { break };
            self.written += line.len();
            if let Some(name) = record["item"].as_str() {
                self.add(name.into(), record["is"].clone(), None);
            } else {
                let reply = self.store.serve(&record["request"]);
                self.served.insert(record["for"].to_string(), reply);
            }
        }
        if self.written < log.len() {
            cx.write(FileOperation::Truncate { file: LOG.into(), length: self.written });
        }
        self.schedule_resend(cx);
    }

    pub(crate) fn request(&mut self, cx: &mut Context<Node>, id: RequestId, request: &Value) {
        cx.reached("answered");
        let mut reply = match request["type"].as_str().unwrap_or_default() {
            "echo" if self.flaw == Some(Flaw::ReplyOmitsField) => json!({}),
            "echo" => json!({ "echo": self.echo(request) }),
            "generate" => json!({ "id": self.identifier(cx.choose(u64::MAX)) }),
            "broadcast" | "add" => {
                self.accept_item(cx, None, request.clone());
                self.send_items(cx);
                json!({})
            }
            "read" if request.get("key").is_none() => self.read(),
            _ if self.me == 0 => {
                let reply = self.serve(cx, &id.to_string(), request);
                return cx.reply(id, Message::new(&reply));
            }
            _ => {
                cx.reached("forwarded");
                if let Some(reply) = self.cached_reply(request) {
                    return cx.reply(id, Message::new(&reply));
                }
                let forward = json!({ "type": "forward", "client": id.client.0, "number": id.number, "request": request });
                return cx.send(NodeId(0), Message::new(&forward));
            }
        };
        reply["type"] = format!("{}_ok", request["type"].as_str().unwrap_or_default()).into();
        cx.reply(id, Message::new(&reply));
    }

    pub(crate) fn message(&mut self, cx: &mut Context<Node>, from: NodeId, message: &Value) {
        match message["type"].as_str().unwrap_or_default() {
            "items" => {
                let items = message["items"].as_object().into_iter().flatten();
                let names: Vec<&String> = items.clone().map(|(name, _)| name).collect();
                for (name, item) in items {
                    self.accept_item(cx, Some((name, from)), item.clone());
                }
                cx.send(from, Message::new(&json!({ "type": "items_ok", "names": names })));
                self.schedule_resend(cx);
            }
            "items_ok" => {
                for name in message["names"].as_array().into_iter().flatten() {
                    self.unacknowledged[from.index()].remove(name.as_str().unwrap_or_default());
                }
            }
            "forward" => {
                let id = format!(
                    "c{}#{}",
                    message["client"].as_u64().unwrap_or(0) + 1,
                    message["number"]
                );
                let reply = self.serve(cx, &id, &message["request"]);
                let mut back = message.clone();
                back["type"] = "forward_ok".into();
                back["reply"] = reply;
                cx.send(from, Message::new(&back));
            }
            "forward_ok" => {
                let number =
                    |field: &str| message[field].as_u64().and_then(|it| u32::try_from(it).ok());
                let (request, reply) = (&message["request"], &message["reply"]);
                let value =
                    if request["type"] == "read" { &reply["value"] } else { &request["value"] };
                self.copies.insert(request["key"].to_string(), value.clone());
                if let Some((client, number)) = number("client").zip(number("number")) {
                    let client = sim_core::ClientId(client);
                    cx.reply(RequestId { client, number }, Message::new(reply));
                }
            }
            other => unreachable!("no reference solution sends {other}"),
        }
    }

    pub(crate) fn timer(&mut self, cx: &mut Context<Node>) {
        self.is_timer_set = false;
        cx.reached("told_again");
        self.send_items(cx);
    }

    /// Durably stores a broadcast message, set element or counter update, unless it is already known.
    fn accept_item(
        &mut self,
        cx: &mut Context<Node>,
        origin: Option<(&String, NodeId)>,
        item: Value,
    ) {
        let name = self.name(origin.map(|(name, _)| name.as_str()));
        if self.items.contains_key(&name) {
            return;
        }
        self.write(cx, &json!({ "item": name, "is": item }));
        self.add(name, item, origin.map(|(_, from)| from));
    }

    fn add(&mut self, name: String, item: Value, from: Option<NodeId>) {
        for (node, unacknowledged) in self.unacknowledged.iter_mut().enumerate() {
            // Items received from a peer are not forwarded.
            if node != self.me && from.is_none() {
                unacknowledged.insert(name.clone());
            }
        }
        self.items.insert(name, item);
    }

    /// Sends each peer the items that it has not acknowledged.
    fn send_items(&mut self, cx: &mut Context<Node>) {
        for (node, unacknowledged) in (0..).map(NodeId).zip(&self.unacknowledged) {
            if !unacknowledged.is_empty() {
                let items: BTreeMap<&String, &Value> =
                    unacknowledged.iter().map(|name| (name, &self.items[name])).collect();
                cx.send(node, Message::new(&json!({ "type": "items", "items": items })));
            }
        }
        if !self.resends() {
            self.unacknowledged.iter_mut().for_each(BTreeSet::clear);
        }
        self.schedule_resend(cx);
    }

    fn schedule_resend(&mut self, cx: &mut Context<Node>) {
        let has_pending =
            self.unacknowledged.iter().any(|unacknowledged| !unacknowledged.is_empty());
        if has_pending && !self.is_timer_set {
            self.is_timer_set = true;
            cx.set_timer(Wake, RESEND_INTERVAL);
        }
    }

    /// Builds the reply to a `read` of all items. The format depends on the workload.
    fn read(&self) -> Value {
        let fields = |field: &str| -> Vec<Value> {
            self.items.values().filter_map(|item| item.get(field).cloned()).collect()
        };
        match self.workload {
            Some(Workload::GCounter | Workload::PnCounter) => {
                let sum: i64 = fields("delta").iter().filter_map(Value::as_i64).sum();
                json!({ "value": sum })
            }
            Some(Workload::Broadcast) => json!({ "messages": fields("message") }),
            Some(Workload::GSet) => json!({ "value": fields("element") }),
            // The broadcast and set workloads have identical `read` requests, so choose the reply format from the kind
            // of items that this node has stored.
            _ => match (fields("message"), fields("element")) {
                (messages, elements) if messages.is_empty() == elements.is_empty() => {
                    json!({ "messages": messages, "value": elements })
                }
                (messages, elements) if elements.is_empty() => json!({ "messages": messages }),
                (_, elements) => json!({ "value": elements }),
            },
        }
    }

    /// Executes a request against the store, returning the earlier reply if it is a duplicate. Only the first node does
    /// this.
    fn serve(&mut self, cx: &mut Context<Node>, id: &str, request: &Value) -> Value {
        let key = Value::from(id).to_string();
        if let Some(reply) = self.served.get(&key) {
            return reply.clone();
        }
        let reply = self.store.serve(request);
        let changes =
            !matches!(request["type"].as_str(), Some("read" | "poll" | "list_committed_offsets"));
        if changes {
            self.write(cx, &json!({ "for": id, "request": request }));
        }
        self.served.insert(key, reply.clone());
        reply
    }

    fn write(&mut self, cx: &mut Context<Node>, record: &Value) {
        if !self.is_durable(record) {
            return;
        }
        let bytes = format!("{record}\n").into_bytes();
        let length = bytes.len();
        cx.write(FileOperation::Write { file: LOG.into(), at: self.written, bytes });
        cx.write(FileOperation::Sync { file: LOG.into() });
        cx.write(FileOperation::SyncDirectory);
        cx.flush();
        self.written += length;
    }
}
