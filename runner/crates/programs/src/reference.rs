//! Reference solutions for Maelstrom's workloads, which run on nodes without a program. They let users try a scenario
//! before writing a program, and show that a correct implementation passes.
//!
//! Broadcasts, set elements and counter updates are *items*, which a node resends to all others until they are
//! acknowledged. The first node serves registers, logs and transactions, and the others forward such requests to it.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};
use sim_core::files::{Call, Files};
use sim_core::{Context, Duration, NodeId, RequestId};

use crate::config::Workload;
use crate::flaw::Flaw;
use crate::node::{Message, Node, Wake};
use crate::store::Store;

/// The interval between retransmissions of unacknowledged items.
const RESEND_INTERVAL: Duration = Duration::from_millis(100);

/// The write-ahead log, with one line per acknowledged change.
const LOG: &str = "log";

/// The state of a node.
#[derive(Clone, Debug)]
pub(crate) struct Reference {
    pub(super) me: usize,
    workload: Option<Workload>,
    pub(super) flaw: Option<Flaw>,
    /// The start time of this process, which keeps item names unique across restarts.
    pub(super) born: u64,
    pub(super) made: u64,
    pub(super) last_echo: Value,
    /// All known items, by name.
    items: BTreeMap<String, Value>,
    untold: Vec<BTreeSet<String>>,
    /// The registers, logs and transactions of the first node.
    store: Store,
    /// The replies by request ID, used to deduplicate requests.
    served: BTreeMap<String, Value>,
    /// The last value of each key that this node forwarded.
    pub(super) copies: BTreeMap<String, Value>,
    /// The length of the log file in bytes.
    written: usize,
    is_waking: bool,
}

impl Reference {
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
            born: 0,
            made: 0,
            last_echo: Value::Null,
            items: BTreeMap::new(),
            untold: vec![BTreeSet::new(); nodes],
            store: Store::new(flaw),
            served: BTreeMap::new(),
            copies: BTreeMap::new(),
            written: 0,
            is_waking: false,
        }
    }

    /// Recovers the node's state from its log.
    pub(crate) fn start(&mut self, cx: &mut Context<Node>, files: &Files) {
        self.born = cx.now().as_nanos();
        let log = files.read(LOG).unwrap_or_default();
        if !log.is_empty() {
            cx.reached("restarted");
        }
        for line in log.split_inclusive(|byte| *byte == b'\n') {
            // Stop at a line that was torn by a crash.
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
            cx.write(Call::Truncate { file: LOG.into(), length: self.written });
        }
        self.wake_later(cx);
    }

    pub(crate) fn request(&mut self, cx: &mut Context<Node>, id: RequestId, request: &Value) {
        cx.reached("answered");
        let mut reply = match request["type"].as_str().unwrap_or_default() {
            "echo" if self.flaw == Some(Flaw::LeavesOutAField) => json!({}),
            "echo" => json!({ "echo": self.echo(request) }),
            "generate" => json!({ "id": self.identifier(cx.choose(u64::MAX)) }),
            "broadcast" | "add" => {
                self.take(cx, None, request.clone());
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
                if let Some(reply) = self.own_reply(request) {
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
                    self.take(cx, Some((name, from)), item.clone());
                }
                cx.send(from, Message::new(&json!({ "type": "items_ok", "names": names })));
                self.wake_later(cx);
            }
            "items_ok" => {
                for name in message["names"].as_array().into_iter().flatten() {
                    self.untold[from.index()].remove(name.as_str().unwrap_or_default());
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
                    let client = sim_core::id::ClientId(client);
                    cx.reply(RequestId { client, number }, Message::new(reply));
                }
            }
            other => unreachable!("no reference solution sends {other}"),
        }
    }

    pub(crate) fn timer(&mut self, cx: &mut Context<Node>) {
        self.is_waking = false;
        cx.reached("told_again");
        self.send_items(cx);
    }

    /// Stores an item from a client or a peer, and makes it durable.
    fn take(&mut self, cx: &mut Context<Node>, origin: Option<(&String, NodeId)>, item: Value) {
        let name = self.name(origin.map(|(name, _)| name.as_str()));
        if self.items.contains_key(&name) {
            return;
        }
        self.write(cx, &json!({ "item": name, "is": item }));
        self.add(name, item, origin.map(|(_, from)| from));
    }

    fn add(&mut self, name: String, item: Value, from: Option<NodeId>) {
        for (node, untold) in self.untold.iter_mut().enumerate() {
            // Items received from a peer are not forwarded.
            if node != self.me && from.is_none() {
                untold.insert(name.clone());
            }
        }
        self.items.insert(name, item);
    }

    /// Sends each peer the items that it has not acknowledged.
    fn send_items(&mut self, cx: &mut Context<Node>) {
        for (node, untold) in (0..).map(NodeId).zip(&self.untold) {
            if !untold.is_empty() {
                let items: BTreeMap<&String, &Value> =
                    untold.iter().map(|name| (name, &self.items[name])).collect();
                cx.send(node, Message::new(&json!({ "type": "items", "items": items })));
            }
        }
        if !self.resends() {
            self.untold.iter_mut().for_each(BTreeSet::clear);
        }
        self.wake_later(cx);
    }

    fn wake_later(&mut self, cx: &mut Context<Node>) {
        let has_pending = self.untold.iter().any(|untold| !untold.is_empty());
        if has_pending && !self.is_waking {
            self.is_waking = true;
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
            // The broadcast and set workloads use the same request, so infer the workload from the items.
            _ => match (fields("message"), fields("element")) {
                (messages, elements) if messages.is_empty() == elements.is_empty() => {
                    json!({ "messages": messages, "value": elements })
                }
                (messages, elements) if elements.is_empty() => json!({ "messages": messages }),
                (_, elements) => json!({ "value": elements }),
            },
        }
    }

    /// Serves a request at the first node.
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
        cx.write(Call::Write { file: LOG.into(), at: self.written, bytes });
        cx.write(Call::Sync { file: LOG.into() });
        cx.write(Call::SyncDirectory);
        cx.flush();
        self.written += length;
    }
}
