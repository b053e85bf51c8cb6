//! Solutions of Maelstrom's workloads, which nodes without a program run: so that a scenario can be tried before there is a
//! program, and so that it is known that a right one passes.
//!
//! Broadcasts, sets and counters are *items*, which every node sends to all others until they acknowledge them. Registers,
//! logs and transactions are served by the first node, to which the others forward their requests.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};
use sim_core::files::{Call, Files};
use sim_core::{Context, Duration, NodeId, RequestId};

use crate::config::Workload;
use crate::flaw::Flaw;
use crate::node::{Message, Node, Wake};
use crate::store::Store;

/// The pause after which a node sends again what was not acknowledged.
const AGAIN: Duration = Duration::from_millis(100);

/// The file with everything that a node has acknowledged, a line each.
const LOG: &str = "log";

/// The state of a node.
#[derive(Clone, Debug)]
pub(crate) struct Reference {
    pub(super) me: usize,
    workload: Option<Workload>,
    pub(super) flaw: Option<Flaw>,
    /// When this process started, and how many identifiers and items it made.
    pub(super) born: u64,
    pub(super) made: u64,
    pub(super) last_echo: Value,
    /// The items by their names, and those that each other node has not acknowledged.
    items: BTreeMap<String, Value>,
    untold: Vec<BTreeSet<String>>,
    /// The registers, logs and transactions of the first node.
    store: Store,
    /// The replies to the requests that changed it, so that a copy of one changes nothing.
    served: BTreeMap<String, Value>,
    /// The last value of each key that this node forwarded.
    pub(super) copies: BTreeMap<String, Value>,
    /// The length of the log.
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

    /// Reads what earlier processes of the node acknowledged.
    pub(crate) fn start(&mut self, cx: &mut Context<Node>, files: &Files) {
        self.born = cx.now().as_nanos();
        let log = files.read(LOG).unwrap_or_default();
        if !log.is_empty() {
            cx.reached("restarted");
        }
        for line in log.split_inclusive(|byte| *byte == b'\n') {
            // The end of a line that a crash tore.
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
                self.tell(cx);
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
        self.tell(cx);
    }

    /// Takes an item, of a client or of another node, and makes it durable.
    fn take(&mut self, cx: &mut Context<Node>, told: Option<(&String, NodeId)>, item: Value) {
        let name = self.name(told.map(|(name, _)| name.as_str()));
        if self.items.contains_key(&name) {
            return;
        }
        self.write(cx, &json!({ "item": name, "is": item }));
        self.add(name, item, told.map(|(_, from)| from));
    }

    fn add(&mut self, name: String, item: Value, from: Option<NodeId>) {
        for (node, untold) in self.untold.iter_mut().enumerate() {
            // Only the node that took an item from a client sends it on.
            if node != self.me && from.is_none() {
                untold.insert(name.clone());
            }
        }
        self.items.insert(name, item);
    }

    /// Sends every node what it has not acknowledged.
    fn tell(&mut self, cx: &mut Context<Node>) {
        for (node, untold) in (0..).map(NodeId).zip(&self.untold) {
            if !untold.is_empty() {
                let items: BTreeMap<&String, &Value> =
                    untold.iter().map(|name| (name, &self.items[name])).collect();
                cx.send(node, Message::new(&json!({ "type": "items", "items": items })));
            }
        }
        if !self.tells_again() {
            self.untold.iter_mut().for_each(BTreeSet::clear);
        }
        self.wake_later(cx);
    }

    fn wake_later(&mut self, cx: &mut Context<Node>) {
        let is_news = self.untold.iter().any(|untold| !untold.is_empty());
        if is_news && !self.is_waking {
            self.is_waking = true;
            cx.set_timer(Wake, AGAIN);
        }
    }

    /// The reply to a read of everything: each workload has another field for it.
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
            // The request is the same for a broadcast and a set, so the items show which of them this is.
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
