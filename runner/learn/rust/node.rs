//! The support library for the exercises. You implement [`Node`] in `solution.rs`; its handlers act
//! through a [`Context`].
//!
//! Internally, the node speaks Maelstrom's protocol: lines of JSON on standard input and output.
//! Write your own logs with `eprintln!`; they appear in the trace of a run.

#![allow(
    dead_code,
    unused_assignments,
    unused_imports,
    unused_mut,
    unused_variables,
    reason = "a solution is written piece by piece"
)]

mod solution;

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::hash::{BuildHasher, RandomState};
use std::io::{self, BufRead, Write};
use std::ops::Range;
use std::time::{Duration, Instant, SystemTime};

use rustix::event::{PollFd, PollFlags, Timespec, poll};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;
use serde_json::{Value, json};

/// Identifies a node. Nodes are numbered from 0.
pub type NodeId = usize;

/// A state machine. A crash discards it and its timers; only [saved](Context::save) state survives.
pub trait Node: Sized {
    /// A request from a client.
    type Request: DeserializeOwned;
    /// A message between nodes.
    type Message: Serialize + DeserializeOwned;

    /// Called when the process first starts, and after each crash.
    fn start(cx: &mut Context) -> Self;

    /// Handles a client request. Any node may reply to it, at any time.
    fn on_request(&mut self, cx: &mut Context, client: Client, request: Self::Request) {}

    /// Handles a message from a node.
    fn on_message(&mut self, cx: &mut Context, from: NodeId, message: Self::Message) {}

    /// Handles a timer that has fired. Timers do not repeat.
    fn on_timer(&mut self, cx: &mut Context, timer: &str) {}

    /// The state to publish after each handler. It is checked by properties and shown in traces.
    fn state(&self, cx: &Context) -> Value {
        Value::Null
    }
}

/// Identifies one request that is waiting for a reply. It is different for every request.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
pub struct Client(String);

impl Client {
    /// The client's name, such as `c1`, which is the same for all its requests.
    pub fn name(&self) -> &str {
        self.0.split(['#', ' ']).next().unwrap()
    }
}

/// A node's interface to its environment. Effects happen immediately, so their order matters.
pub struct Context {
    /// The ID of this node.
    pub me: NodeId,
    /// The number of nodes.
    pub nodes: usize,
    started: Instant,
    timers: BTreeMap<&'static str, u64>,
    journal: Option<File>,
}

/// The file to which each `save` appends a line.
const JOURNAL: &str = "journal";

impl Context {
    /// Returns the IDs of all other nodes.
    pub fn peers(&self) -> Vec<NodeId> {
        (0..self.nodes).filter(|node| *node != self.me).collect()
    }

    /// Returns the size of a majority: the smallest number that is more than half of the nodes.
    pub fn majority(&self) -> usize {
        self.nodes / 2 + 1
    }

    /// The milliseconds since this process started. This clock never goes backwards.
    pub fn now(&self) -> u64 {
        self.started.elapsed().as_millis() as u64
    }

    /// The milliseconds since 1970 on this node's wall clock, which may be wrong and may jump.
    pub fn wall(&self) -> u64 {
        SystemTime::UNIX_EPOCH.elapsed().unwrap().as_millis() as u64
    }

    /// A random number in this range. The same seed produces the same numbers.
    pub fn random(&self, range: Range<u64>) -> u64 {
        range.start + RandomState::new().hash_one(()) % (range.end - range.start)
    }

    /// Sends a message. It may be lost, delayed or duplicated, even if a node sends it to itself.
    pub fn send(&mut self, to: NodeId, message: &<solution::Solution as Node>::Message) {
        self.write(&format!("n{to}"), message);
    }

    /// Sends a successful reply to a client. `fields` is a JSON object, such as `json!({ "value": 7 })` or `json!({})`.
    pub fn reply(&mut self, client: &Client, mut fields: Value) {
        let (_, kind) = client.0.split_once(' ').unwrap();
        fields["type"] = format!("{kind}_ok").into();
        self.answer(client, fields);
    }

    /// Replies that the request has not taken effect and never will.
    pub fn refuse(&mut self, client: &Client) {
        self.answer(client, json!({ "type": "error", "code": 11 }));
    }

    /// Sets a timer, replacing any earlier timer with the same name.
    pub fn set_timer(&mut self, name: &'static str, milliseconds: u64) {
        self.timers.insert(name, self.now() + milliseconds);
    }

    pub fn cancel_timer(&mut self, name: &str) {
        self.timers.remove(name);
    }

    /// Writes a value to disk, replacing the previous one, and waits until it is durable. A crash
    /// during the write leaves either the old value or the new one.
    pub fn save(&mut self, value: &impl Serialize) {
        let open = || {
            File::options()
                .create(true)
                .append(true)
                .open(JOURNAL)
                .unwrap()
        };
        let journal = self.journal.get_or_insert_with(open);
        // The leading newline terminates any line that a crash left incomplete.
        let line = format!("\n[{}]", serde_json::to_string(value).unwrap());
        journal
            .write_all(line.as_bytes())
            .and_then(|()| journal.sync_all())
            .unwrap();
    }

    /// The most recently saved value, which may be from before a crash.
    pub fn load<T: DeserializeOwned>(&self) -> Option<T> {
        let journal = fs::read(JOURNAL).ok()?;
        let whole = |line| serde_json::from_slice::<[&RawValue; 1]>(line).ok();
        let [last] = journal.rsplit(|byte| *byte == b'\n').find_map(whole)?;
        Some(serde_json::from_str(last.get()).expect("`load` must use the same type as `save`"))
    }

    fn answer(&self, client: &Client, mut body: Value) {
        let number = client.0.split(['#', ' ']).nth(1).unwrap();
        body["in_reply_to"] = number.parse::<u64>().unwrap().into();
        self.write(client.name(), &body);
    }

    fn write(&self, to: &str, body: &impl Serialize) {
        let body = serde_json::to_string(body).unwrap();
        let line = format!(
            "{{\"src\":\"n{}\",\"dest\":\"{to}\",\"body\":{body}}}\n",
            self.me
        );
        io::stdout().write_all(line.as_bytes()).unwrap();
    }
}

#[derive(Deserialize)]
struct Envelope<'a> {
    src: &'a str,
    #[serde(borrow)]
    body: &'a RawValue,
}

/// The fields of a client request or an `init` message that this library needs.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Head {
    r#type: String,
    msg_id: u64,
    node_id: String,
    node_ids: Vec<String>,
}

/// A buffered reader that splits standard input into lines.
#[derive(Default)]
struct Input(Vec<u8>);

impl Input {
    /// Returns the next line, or `None` if the timeout expires first. This uses `poll`, because WASI has no threads
    /// that could wait for input and timers separately.
    fn line(&mut self, patience: Option<Duration>) -> Option<Vec<u8>> {
        loop {
            if let Some(end) = self.0.iter().position(|byte| *byte == b'\n') {
                return Some(self.0.drain(..=end).collect());
            }
            let stdin = io::stdin();
            let patience = patience.map(|it| Timespec::try_from(it).unwrap());
            if poll(&mut [PollFd::new(&stdin, PollFlags::IN)], patience.as_ref()).unwrap() == 0 {
                return None;
            }
            let mut stdin = stdin.lock();
            let read = stdin.fill_buf().unwrap();
            if read.is_empty() {
                std::process::exit(0);
            }
            self.0.extend_from_slice(read);
            let length = read.len();
            stdin.consume(length);
        }
    }
}

fn parse<T: DeserializeOwned>(body: &RawValue) -> T {
    serde_json::from_str(body.get()).unwrap_or_else(|error| panic!("{error} in {body}"))
}

fn main() {
    // Print each panic on a single line, so that `sim` can quote it in its report.
    std::panic::set_hook(Box::new(|panic| {
        eprintln!("{}", panic.to_string().replace('\n', " "))
    }));
    let mut input = Input::default();
    let first = input.line(None).unwrap();
    let init: Head = parse(serde_json::from_slice::<Envelope>(&first).unwrap().body);
    let cx = &mut Context {
        me: init.node_id[1..].parse().unwrap(),
        nodes: init.node_ids.len(),
        started: Instant::now(),
        timers: BTreeMap::new(),
        journal: None,
    };
    cx.reply(&Client(format!("c0#{} init", init.msg_id)), json!({}));
    let (mut node, mut published) = (solution::Solution::start(cx), Value::Null);
    loop {
        let state = node.state(cx);
        if state != published {
            cx.write("sim", &json!({ "type": "state", "state": state }));
            published = state;
        }
        let next = cx.timers.iter().map(|(name, due)| (*due, *name)).min();
        let patience = next.map(|(due, _)| Duration::from_millis(due.saturating_sub(cx.now())));
        let line = if patience == Some(Duration::ZERO) {
            None
        } else {
            input.line(patience)
        };
        let Some(line) = line else {
            let (_, name) = next.unwrap();
            cx.timers.remove(name);
            node.on_timer(cx, name);
            continue;
        };
        let Envelope { src, body } = serde_json::from_slice(&line).unwrap();
        match src.strip_prefix('n') {
            Some(from) => node.on_message(cx, from.parse().unwrap(), parse(body)),
            None => {
                let head: Head = parse(body);
                let client = Client(format!("{src}#{} {}", head.msg_id, head.r#type));
                node.on_request(cx, client, parse(body));
            }
        }
    }
}
