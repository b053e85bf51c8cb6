//! The client, which runs one transaction at a time and buffers its writes until it commits.

use sim_core::client::{Client, ClientContext, ClientSetup, NodeResponse};
use sim_core::history::Outcome;
use sim_protocol_parts::kv::{self, parse_key};
use sim_protocol_parts::operations::below;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::words::{parse_word, split_words};

use super::wire::{Reply, Request, Timestamp, Value};
use super::{MvccNode, PRIMARY};

/// A client operation. If the operation must run in a transaction and none is open, the client starts a transaction
/// automatically.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[non_exhaustive]
pub enum Operation {
    /// Begins a transaction, if none is open.
    #[debug("begin")]
    Begin,
    /// Reads a key in the transaction.
    #[debug("get {_0:?}")]
    Get(Key),
    /// Reads a key as of a timestamp, outside any transaction.
    #[debug("get {_0:?} at {}", _1.0)]
    GetAt(Key, Timestamp),
    /// Writes a key.
    #[debug("put {_0:?} {}", StoredValue::of(*_1))]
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

/// The result of an [`Operation`].
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[non_exhaustive]
pub enum OperationResult {
    /// The transaction has begun, and will read from the snapshot at the given timestamp.
    #[debug("as of {}", _0.0)]
    Began(Timestamp),
    /// The value of the key.
    #[debug("{}", _0.map_or_else(|| "absent".into(), |value| StoredValue::of(value).to_string()))]
    Value(Value),
    /// The write was buffered, or the abort succeeded.
    #[debug("done")]
    Done,
    /// The transaction committed at this timestamp.
    #[debug("committed at {}", _0.0)]
    Committed(Timestamp),
    /// The commit was refused, because another transaction wrote one of the same keys after this one started.
    #[debug("conflict")]
    Conflict,
    /// The read or commit failed, because its snapshot has been garbage collected.
    #[debug("expired")]
    Expired,
    /// The requested timestamp is later than the last commit.
    #[debug("early")]
    Early,
}

/// Generates and parses the operations and their results.
pub(super) const OPERATIONS: OperationTable<Operation, Operation, OperationResult> =
    OperationTable {
        names: &["get", "put", "delete", "commit", "abort"],
        draw,
        parse: |text, _| parse(text),
        parse_reply,
        ..OperationTable::NONE
    };

/// A client session, with at most one open transaction.
#[derive(Clone, Hash, Debug)]
pub struct ClientSession {
    /// The node that serves the next read.
    target: NodeId,
    requests: u32,
    open: Option<OpenTransaction>,
    running: Option<PendingOperation>,
}

/// An open transaction.
#[derive(Clone, Hash, Debug)]
struct OpenTransaction {
    start: Timestamp,
    writes: SortedMap<Key, Value>,
}

/// An operation in progress, and the request that the client is currently sending for it.
#[derive(Clone, Hash, Debug)]
struct PendingOperation {
    id: RequestId,
    operation: Operation,
    request: Request,
    deadline: Time,
}

impl Client<MvccNode> for ClientSession {
    type Task = Operation;
    type Request = Operation;
    type Reply = OperationResult;

    fn new(setup: &ClientSetup) -> Self {
        let target = setup.beside.unwrap_or(NodeId(setup.me.0 % setup.nodes));
        Self { target, requests: 0, open: None, running: None }
    }

    fn next(&mut self, cx: &mut ClientContext<MvccNode, Self>, operation: Operation) {
        self.target = cx.setup().beside.unwrap_or(self.target);
        let deadline = cx.now().saturating_add(cx.setup().timeout);
        let id = self.next_id(cx);
        cx.invoke(id, operation);
        self.running = Some(PendingOperation { id, operation, request: Request::Begin, deadline });
        match operation {
            Operation::GetAt(key, at) => self.start_request(cx, Request::Read { key, at }),
            _ if self.open.is_none() => self.start_request(cx, Request::Begin),
            _ => self.execute(cx),
        }
    }

    fn on_answer(
        &mut self,
        cx: &mut ClientContext<MvccNode, Self>,
        _: NodeId,
        id: RequestId,
        answer: NodeResponse<Reply>,
    ) {
        let Some(running) = self.running.as_ref().filter(|running| running.id == id) else {
            return;
        };
        let NodeResponse::Reply(reply) = answer else { return };
        let result = match reply {
            Reply::Begun(start) => {
                self.open = Some(OpenTransaction { start, writes: SortedMap::new() });
                return self.execute(cx);
            }
            Reply::Found { value, .. } => OperationResult::Value(value),
            Reply::Early => OperationResult::Early,
            Reply::Committed(at) => OperationResult::Committed(at),
            Reply::Conflict { .. } => OperationResult::Conflict,
            Reply::Expired => OperationResult::Expired,
            Reply::Aborted => OperationResult::Done,
        };
        let is_over = !matches!(reply, Reply::Found { .. } | Reply::Early);
        if is_over && !matches!(running.operation, Operation::GetAt(..)) {
            self.open = None;
        }
        self.end(cx, Outcome::Ok(result));
    }

    fn on_timer(&mut self, cx: &mut ClientContext<MvccNode, Self>) {
        let Some(running) = &self.running else { return };
        if cx.now() >= running.deadline {
            let may_commit = matches!(running.request, Request::Commit { .. });
            if may_commit || matches!(running.request, Request::Abort) {
                self.open = None;
            }
            return self.end(cx, if may_commit { Outcome::Unknown } else { Outcome::Refused });
        }
        self.target = NodeId((self.target.0 + 1) % cx.setup().nodes);
        self.send(cx);
    }

    fn closing_task(&self) -> Option<Operation> {
        self.open.is_some().then_some(Operation::Abort)
    }
}

impl ClientSession {
    fn next_id(&mut self, cx: &ClientContext<MvccNode, Self>) -> RequestId {
        self.requests += 1;
        RequestId { client: cx.setup().me, number: self.requests }
    }

    /// Executes the pending operation in the open transaction.
    fn execute(&mut self, cx: &mut ClientContext<MvccNode, Self>) {
        let (Some(running), Some(open)) = (&self.running, &mut self.open) else { return };
        let result = match running.operation {
            Operation::Begin => OperationResult::Began(open.start),
            Operation::Put(key, value) => {
                open.writes.insert(key, Some(value));
                OperationResult::Done
            }
            Operation::Delete(key) => {
                open.writes.insert(key, None);
                OperationResult::Done
            }
            Operation::Get(key) | Operation::GetAt(key, _) => match open.writes.get(&key) {
                Some(own) => OperationResult::Value(*own),
                None => {
                    let at = open.start;
                    return self.start_request(cx, Request::Read { key, at });
                }
            },
            Operation::Commit => {
                let writes = open.writes.iter().map(|(key, value)| (*key, *value)).collect();
                let start = open.start;
                return self.start_request(cx, Request::Commit { start, writes });
            }
            Operation::Abort => return self.start_request(cx, Request::Abort),
        };
        self.end(cx, Outcome::Ok(result));
    }

    /// Sends `request` under a new request ID.
    fn start_request(&mut self, cx: &mut ClientContext<MvccNode, Self>, request: Request) {
        let id = self.next_id(cx);
        if let Some(running) = &mut self.running {
            (running.id, running.request) = (id, request);
        }
        self.send(cx);
    }

    fn send(&self, cx: &mut ClientContext<MvccNode, Self>) {
        let Some(running) = &self.running else { return };
        let to = if let Request::Read { .. } = running.request { self.target } else { PRIMARY };
        cx.send(to, running.id, running.request.clone());
        cx.set_timer(running.deadline.since(cx.now()).min(cx.setup().retry));
    }

    fn end(&mut self, cx: &mut ClientContext<MvccNode, Self>, outcome: Outcome<OperationResult>) {
        self.running = None;
        cx.cancel_timer();
        cx.complete(outcome);
    }
}

fn draw(operation: usize, scope: ArgumentLimits, id: RequestId, draw: &mut KeyedRng) -> Operation {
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
    match *split_words(text) {
        ["begin"] => Ok(Operation::Begin),
        ["get", key] => Ok(Operation::Get(parse_key(key)?)),
        ["get", key, "at", time] => Ok(Operation::GetAt(parse_key(key)?, Timestamp(number(time)?))),
        ["put", _, value] if parse_word(value, WORDS).is_ok() => {
            Err(format!("`{value}` is a reply, so it cannot be a value: write another word"))
        }
        ["put", key, value] => Ok(Operation::Put(parse_key(key)?, StoredValue::parse(value)?)),
        ["delete", key] => Ok(Operation::Delete(parse_key(key)?)),
        ["commit"] => Ok(Operation::Commit),
        ["abort"] => Ok(Operation::Abort),
        _ => Err(HELP.into()),
    }
}

/// The results that are written as a single word in scenario files.
const WORDS: &[OperationResult] = &[
    OperationResult::Value(None),
    OperationResult::Done,
    OperationResult::Conflict,
    OperationResult::Expired,
    OperationResult::Early,
];

fn parse_reply(text: &str) -> Result<OperationResult, String> {
    const HELP: &str = "write a value, `absent`, `done`, `as of 3`, `committed at 4`, `conflict`, `expired` or `early`";
    let number = |text: &str| text.parse().map_err(|_| HELP.to_owned());
    if let Ok(result) = parse_word(text, WORDS) {
        Ok(result)
    } else if let Some(time) = text.strip_prefix("as of ") {
        Ok(OperationResult::Began(Timestamp(number(time)?)))
    } else if let Some(time) = text.strip_prefix("committed at ") {
        Ok(OperationResult::Committed(Timestamp(number(time)?)))
    } else {
        Ok(OperationResult::Value(Some(StoredValue::parse(text).map_err(|_| HELP)?)))
    }
}
