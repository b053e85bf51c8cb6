//! The client: it has one transaction at a time, and keeps its writes until it commits.

use sim_core::client::{Answer, Client, ClientContext, ClientSetup};
use sim_core::history::Outcome;
use sim_protocol_parts::kv::{self, parse_key};
use sim_protocol_parts::operations::below;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::words::parse_word;

use super::wire::{Reply, Request, Timestamp, Value};
use super::{Mvcc, PRIMARY};

/// A step of a client. The first one begins a transaction.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[non_exhaustive]
pub enum Operation {
    /// Begins a transaction, if none is open.
    #[debug("begin")]
    Begin,
    /// Reads a key in the transaction.
    #[debug("get {_0:?}")]
    Get(Key),
    /// Reads a key as of a time, outside of any transaction.
    #[debug("get {_0:?} at {}", _1.0)]
    GetAt(Key, Timestamp),
    /// Writes a key.
    #[debug("put {_0:?} {_1}")]
    Put(Key, u64),
    /// Deletes a key.
    #[debug("delete {_0:?}")]
    Delete(Key),
    /// Commits the transaction.
    #[debug("commit")]
    Commit,
    /// Ends the transaction without any effect.
    #[debug("abort")]
    Abort,
}

/// The result of a step.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[non_exhaustive]
pub enum Told {
    /// The transaction reads as of this time.
    #[debug("as of {}", _0.0)]
    Began(Timestamp),
    /// The value of the key.
    #[debug("{}", _0.map_or_else(|| "absent".into(), |it| it.to_string()))]
    Value(Value),
    /// The write will take effect with the commit, or the transaction is aborted.
    #[debug("done")]
    Done,
    /// The transaction is committed at this time.
    #[debug("committed at {}", _0.0)]
    Committed(Timestamp),
    /// The transaction has no effect: another one has written the same key since its start.
    #[debug("conflict")]
    Conflict,
    /// The transaction has no effect, or the read no result: its snapshot is older than all that are kept.
    #[debug("expired")]
    Expired,
    /// There is no commit of that time yet.
    #[debug("early")]
    Early,
}

/// The operations, as scripts write them.
pub(super) const OPERATIONS: Operations<Operation, Operation, Told> = Operations {
    names: &["get", "put", "delete", "commit", "abort"],
    draw,
    parse: |text, _| parse(text),
    parse_told,
    ..Operations::NONE
};

/// A client with its transaction.
#[derive(Clone, Hash, Debug)]
pub struct Session {
    /// The node that serves the next read.
    target: NodeId,
    requests: u32,
    open: Option<Open>,
    running: Option<Running>,
}

/// An open transaction.
#[derive(Clone, Hash, Debug)]
struct Open {
    start: Timestamp,
    writes: BTreeMap<Key, Value>,
}

#[derive(Clone, Hash, Debug)]
struct Running {
    id: RequestId,
    operation: Operation,
    request: Request,
    gives_up: Time,
}

impl Client<Mvcc> for Session {
    type Task = Operation;
    type Asked = Operation;
    type Told = Told;

    fn new(setup: &ClientSetup) -> Self {
        let target = setup.beside.unwrap_or(NodeId(setup.me.0 % setup.nodes));
        Self { target, requests: 0, open: None, running: None }
    }

    fn next(&mut self, cx: &mut ClientContext<Mvcc, Self>, operation: Operation) {
        self.target = cx.setup().beside.unwrap_or(self.target);
        let gives_up = cx.now().saturating_add(cx.setup().timeout);
        let id = self.next_id(cx);
        cx.invoke(id, operation);
        self.running = Some(Running { id, operation, request: Request::Begin, gives_up });
        match operation {
            Operation::GetAt(key, at) => self.ask(cx, Request::Read { key, at }),
            _ if self.open.is_none() => self.ask(cx, Request::Begin),
            _ => self.go_on(cx),
        }
    }

    fn on_answer(
        &mut self,
        cx: &mut ClientContext<Mvcc, Self>,
        _: NodeId,
        id: RequestId,
        answer: Answer<Reply>,
    ) {
        let Some(running) = self.running.as_ref().filter(|running| running.id == id) else {
            return;
        };
        let Answer::Reply(reply) = answer else { return };
        let told = match reply {
            Reply::Begun(start) => {
                self.open = Some(Open { start, writes: BTreeMap::new() });
                return self.go_on(cx);
            }
            Reply::Found { value, .. } => Told::Value(value),
            Reply::Early => Told::Early,
            Reply::Committed(at) => Told::Committed(at),
            Reply::Conflict { .. } => Told::Conflict,
            Reply::Expired => Told::Expired,
            Reply::Aborted => Told::Done,
        };
        let is_over = !matches!(reply, Reply::Found { .. } | Reply::Early);
        if is_over && !matches!(running.operation, Operation::GetAt(..)) {
            self.open = None;
        }
        self.end(cx, Outcome::Ok(told));
    }

    fn on_timer(&mut self, cx: &mut ClientContext<Mvcc, Self>) {
        let Some(running) = &self.running else { return };
        if cx.now() >= running.gives_up {
            let may_commit = matches!(running.request, Request::Commit { .. });
            if may_commit || matches!(running.request, Request::Abort) {
                self.open = None;
            }
            return self.end(cx, if may_commit { Outcome::Unknown } else { Outcome::Refused });
        }
        self.target = NodeId((self.target.0 + 1) % cx.setup().nodes);
        self.send(cx);
    }
}

impl Session {
    fn next_id(&mut self, cx: &ClientContext<Mvcc, Self>) -> RequestId {
        self.requests += 1;
        RequestId { client: cx.setup().me, number: self.requests }
    }

    /// Takes a step of the open transaction.
    fn go_on(&mut self, cx: &mut ClientContext<Mvcc, Self>) {
        let (Some(running), Some(open)) = (&self.running, &mut self.open) else { return };
        let told = match running.operation {
            Operation::Begin => Told::Began(open.start),
            Operation::Put(key, value) => {
                open.writes.insert(key, Some(value));
                Told::Done
            }
            Operation::Delete(key) => {
                open.writes.insert(key, None);
                Told::Done
            }
            Operation::Get(key) | Operation::GetAt(key, _) => match open.writes.get(&key) {
                Some(own) => Told::Value(*own),
                None => {
                    let at = open.start;
                    return self.ask(cx, Request::Read { key, at });
                }
            },
            Operation::Commit => {
                let writes = open.writes.iter().map(|(key, value)| (*key, *value)).collect();
                let start = open.start;
                return self.ask(cx, Request::Commit { start, writes });
            }
            Operation::Abort => return self.ask(cx, Request::Abort),
        };
        self.end(cx, Outcome::Ok(told));
    }

    /// Sends a request, with a number of its own.
    fn ask(&mut self, cx: &mut ClientContext<Mvcc, Self>, request: Request) {
        let id = self.next_id(cx);
        if let Some(running) = &mut self.running {
            (running.id, running.request) = (id, request);
        }
        self.send(cx);
    }

    fn send(&self, cx: &mut ClientContext<Mvcc, Self>) {
        let Some(running) = &self.running else { return };
        let to = if let Request::Read { .. } = running.request { self.target } else { PRIMARY };
        cx.send(to, running.id, running.request.clone());
        cx.set_timer(running.gives_up.since(cx.now()).min(cx.setup().retry));
    }

    fn end(&mut self, cx: &mut ClientContext<Mvcc, Self>, outcome: Outcome<Told>) {
        self.running = None;
        cx.cancel_timer();
        cx.complete(outcome);
    }
}

fn draw(operation: usize, scope: Scope, id: RequestId, draw: &mut Draw) -> Operation {
    let key = Key(below(scope.keys, draw));
    match OPERATIONS.names[operation] {
        "get" => Operation::Get(key),
        "put" => Operation::Put(key, kv::value_of(id)),
        "delete" => Operation::Delete(key),
        "commit" => Operation::Commit,
        _ => Operation::Abort,
    }
}

fn parse(text: &str) -> Result<Operation, String> {
    const HELP: &str =
        "write `begin`, `get x`, `get x at 3`, `put x 7`, `delete x`, `commit` or `abort`";
    let number = |text: &str| text.parse::<u64>().map_err(|_| HELP.to_owned());
    match *text.split_whitespace().collect::<Vec<_>>() {
        ["begin"] => Ok(Operation::Begin),
        ["get", key] => Ok(Operation::Get(parse_key(key)?)),
        ["get", key, "at", time] => Ok(Operation::GetAt(parse_key(key)?, Timestamp(number(time)?))),
        ["put", key, value] => Ok(Operation::Put(parse_key(key)?, kv::parse_value(value)?)),
        ["delete", key] => Ok(Operation::Delete(parse_key(key)?)),
        ["commit"] => Ok(Operation::Commit),
        ["abort"] => Ok(Operation::Abort),
        _ => Err(HELP.into()),
    }
}

/// The results without a number.
const WORDS: &[Told] = &[Told::Value(None), Told::Done, Told::Conflict, Told::Expired, Told::Early];

fn parse_told(text: &str) -> Result<Told, String> {
    const HELP: &str = "write a value, `absent`, `done`, `as of 3`, `committed at 4`, `conflict`, `expired` or `early`";
    let number = |text: &str| text.parse().map_err(|_| HELP.to_owned());
    if let Ok(told) = parse_word(text, WORDS) {
        Ok(told)
    } else if let Some(time) = text.strip_prefix("as of ") {
        Ok(Told::Began(Timestamp(number(time)?)))
    } else if let Some(time) = text.strip_prefix("committed at ") {
        Ok(Told::Committed(Timestamp(number(time)?)))
    } else {
        Ok(Told::Value(Some(number(text)?)))
    }
}
