//! A client that remembers its fencing tokens and presents them to the store.

use sim_core::client::{Client, ClientContext, ClientSetup, NodeResponse};
use sim_core::history::Outcome;
use sim_core::internal::client::RetryRound;
use sim_protocol_parts::kv::parse_key;
use sim_protocol_parts::operations::below;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::words::parse_word;

use super::wire::{FencingToken, Reply, Request};
use super::{LockServiceNode, STORE};

/// A client operation. Its `Debug` output uses the syntax of scenario files.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[non_exhaustive]
pub enum Operation {
    /// Acquires a lock, writes the key, and releases the lock.
    #[debug("update {_0:?}")]
    Update(Key),
    /// Acquires a lock, with an optional timeout.
    #[debug("acquire {_0:?}{}", _1.map_or_else(String::new, |limit| format!(" within {limit}")))]
    Acquire(Key, Option<Duration>),
    /// Releases a lock. Locks are re-entrant, so a client must release a lock as many times as it acquired it.
    #[debug("release {_0:?}")]
    Release(Key),
    /// Writes a key, using the fencing token of the key's lock.
    #[debug("write {_0:?}")]
    Write(Key),
}

/// Parsers and random generators for the client's operations.
pub(super) const OPERATIONS: OperationTable<Operation, Operation, Reply> = OperationTable {
    names: &["update", "acquire", "release", "write"],
    draw,
    parse: |text, _| parse(text),
    parse_reply,
    ..OperationTable::NONE
};

/// A client of the lock service.
#[derive(Clone, Hash, Debug)]
pub struct LockClient {
    /// The manager that gets the next request.
    target: NodeId,
    requests: u32,
    /// The most recent token received for each lock.
    tokens: SortedMap<Key, FencingToken>,
    /// The locks that the client holds or has asked for. If a release gets no reply, the lock is left to its lease.
    unreleased: SortedSet<Key>,
    running: Option<PendingOperation>,
    round: RetryRound,
}

/// An operation in progress, and the request that the client is currently sending for it.
#[derive(Clone, Hash, Debug)]
struct PendingOperation {
    id: RequestId,
    operation: Operation,
    request: Request,
    deadline: Time,
    /// How many of the requests sent for this operation were not refused with a redirect. Unless this is zero, the
    /// operation may have taken effect.
    unanswered: u32,
    /// Whether the client is backing off before a retry, rather than waiting for a reply.
    backing_off: bool,
    /// During an `Update` operation, the result of the write. It is saved here until the lock has been released.
    write_result: Option<Reply>,
}

impl Client<LockServiceNode> for LockClient {
    type Task = Operation;
    type Request = Operation;
    type Reply = Reply;

    fn new(setup: &ClientSetup) -> Self {
        let target = setup.beside.unwrap_or(NodeId(setup.me.0));
        let (tokens, round) = (SortedMap::new(), RetryRound::default());
        let mut client = Self {
            target,
            requests: 0,
            tokens,
            unreleased: SortedSet::new(),
            running: None,
            round,
        };
        client.select_manager(setup.nodes, target.0);
        client
    }

    fn next(&mut self, cx: &mut ClientContext<LockServiceNode, Self>, operation: Operation) {
        let deadline = cx.now().saturating_add(cx.setup().timeout);
        if let Some(beside) = cx.setup().beside {
            self.select_manager(cx.setup().nodes, beside.0);
        }
        let request = match operation {
            Operation::Update(key) => Request::Acquire { key, within: None },
            Operation::Acquire(key, within) => Request::Acquire { key, within },
            Operation::Release(key) => Request::Release { key },
            Operation::Write(key) => self.write(key),
        };
        let id = self.next_id(cx);
        cx.invoke(id, operation);
        let (unanswered, backing_off, write_result) = (0, false, None);
        self.running = Some(PendingOperation {
            id,
            operation,
            request,
            deadline,
            unanswered,
            backing_off,
            write_result,
        });
        self.send_request(cx);
    }

    fn on_answer(
        &mut self,
        cx: &mut ClientContext<LockServiceNode, Self>,
        from: NodeId,
        id: RequestId,
        answer: NodeResponse<Reply>,
    ) {
        let Some(running) = self.running.as_mut().filter(|running| running.id == id) else {
            return;
        };
        match answer {
            NodeResponse::Reply(reply) => self.on_reply(cx, reply),
            NodeResponse::Redirect(to) => {
                running.unanswered = running.unanswered.saturating_sub(1);
                if from != self.target || running.backing_off {
                    return;
                }
                match to.filter(|to| *to != from) {
                    Some(leader) => {
                        self.target = leader;
                        self.send_request(cx);
                    }
                    None => self.back_off(cx),
                }
            }
        }
    }

    fn on_timer(&mut self, cx: &mut ClientContext<LockServiceNode, Self>) {
        let Some(running) = &mut self.running else { return };
        let managers = 1..cx.setup().nodes;
        let was_backing_off = std::mem::take(&mut running.backing_off);
        if was_backing_off {
            // If the operation has timed out, the next one starts at this target.
            self.target = self.round.next_target(cx, self.target, managers.clone());
        }
        if cx.now() >= running.deadline {
            let is_refused = running.unanswered == 0 && running.write_result.is_none();
            self.running = None;
            return cx.complete(if is_refused { Outcome::Refused } else { Outcome::Unknown });
        }
        if !was_backing_off {
            self.select_manager(cx.setup().nodes, self.target.0 + 1);
            self.target = self.round.next_target(cx, self.target, managers);
        }
        self.send_request(cx);
    }

    fn closing_task(&self) -> Option<Operation> {
        self.unreleased.first().copied().map(Operation::Release)
    }
}

impl LockClient {
    /// Directs future requests to node `to`. The number wraps around so that it always refers to a lock manager, and
    /// never to the store (node 0).
    fn select_manager(&mut self, nodes: u32, to: u32) {
        self.target = match nodes - 1 {
            0 => STORE,
            managers => NodeId(1 + (to + managers - 1) % managers),
        };
    }

    fn next_id(&mut self, cx: &ClientContext<LockServiceNode, Self>) -> RequestId {
        self.requests += 1;
        RequestId { client: cx.setup().me, number: self.requests }
    }

    /// Builds a write request that carries the last fencing token received for `key`, even if that token is stale. Uses
    /// token 0 if the client has never received a token for the key.
    fn write(&self, key: Key) -> Request {
        Request::Write { key, token: self.tokens.get(&key).copied().unwrap_or_default() }
    }

    fn on_reply(&mut self, cx: &mut ClientContext<LockServiceNode, Self>, reply: Reply) {
        self.round.reset();
        let Some(running) = &self.running else { return };
        let (operation, request, write_result) =
            (running.operation, running.request, running.write_result);
        if let (Request::Acquire { key, .. }, Reply::Held { token, .. }) = (request, reply) {
            self.tokens.insert(key, token);
        }
        // A re-entrant lock is still held until it has been released as often as it was acquired.
        if let (Request::Release { key }, Reply::Held { .. }) = (request, reply) {
            self.unreleased.insert(key);
        }
        // Choose the next request to send. An update consists of three requests: acquire the lock, write the key, and
        // release the lock.
        let next = match (operation, reply) {
            (Operation::Update(key), Reply::Held { .. }) if write_result.is_none() => {
                Some((self.write(key), None))
            }
            (Operation::Update(key), Reply::Written | Reply::Fenced) => {
                Some((Request::Release { key }, Some(reply)))
            }
            _ => None,
        };
        let Some((request, write_result)) = next else {
            self.running = None;
            cx.cancel_timer();
            return cx.complete(Outcome::Ok(write_result.unwrap_or(reply)));
        };
        let id = self.next_id(cx);
        if let Some(running) = &mut self.running {
            (running.id, running.request, running.write_result) = (id, request, write_result);
        }
        self.send_request(cx);
    }

    fn send_request(&mut self, cx: &mut ClientContext<LockServiceNode, Self>) {
        let Some(running) = &mut self.running else { return };
        if let Request::Acquire { key, .. } = running.request {
            self.unreleased.insert(key);
        } else if let Request::Release { key } = running.request {
            self.unreleased.remove(&key);
        }
        running.unanswered += 1;
        let to = if let Request::Write { .. } = running.request { STORE } else { self.target };
        self.round.record_attempt(to);
        cx.send(to, running.id, running.request);
        cx.set_timer(running.deadline.since(cx.now()).min(cx.setup().retry));
    }

    /// Tries another manager after a short back-off. Used when no leader is known.
    fn back_off(&mut self, cx: &mut ClientContext<LockServiceNode, Self>) {
        self.select_manager(cx.setup().nodes, self.target.0 + 1);
        let Some(running) = &mut self.running else { return };
        running.backing_off = true;
        cx.set_timer(running.deadline.since(cx.now()).min(Duration::from_millis(20)));
    }
}

fn draw(operation: usize, scope: ArgumentLimits, _: RequestId, draw: &mut KeyedRng) -> Operation {
    let key = Key(below(scope.keys, draw));
    match OPERATIONS.names[operation] {
        "update" => Operation::Update(key),
        "acquire" => {
            let within = [None, Some(Duration::from_millis(50)), Some(Duration::from_millis(500))];
            Operation::Acquire(
                key,
                within[usize::try_from(draw.below(3)).expect("the value is less than 3")],
            )
        }
        "release" => Operation::Release(key),
        _ => Operation::Write(key),
    }
}

fn parse(text: &str) -> Result<Operation, String> {
    const HELP: &str =
        "write `update x`, `acquire x`, `acquire x within 500ms`, `release x` or `write x`";
    match *text.split_whitespace().collect::<Vec<_>>() {
        ["update", key] => Ok(Operation::Update(parse_key(key)?)),
        ["acquire", key] => Ok(Operation::Acquire(parse_key(key)?, None)),
        ["acquire", key, "within", limit] => {
            let limit = limit.parse().map_err(|error| format!("{error}: {HELP}"))?;
            Ok(Operation::Acquire(parse_key(key)?, Some(limit)))
        }
        ["release", key] => Ok(Operation::Release(parse_key(key)?)),
        ["write", key] => Ok(Operation::Write(parse_key(key)?)),
        _ => Err(HELP.into()),
    }
}

/// The replies that carry no data. In scenario files, each is written as a fixed keyword.
const WORDS: &[Reply] = &[
    Reply::Released,
    Reply::NotHeld,
    Reply::TimedOut,
    Reply::Deadlock,
    Reply::Written,
    Reply::Fenced,
];

fn parse_reply(text: &str) -> Result<Reply, String> {
    const HELP: &str = "write `#1 held 2` for a lock with token 1 that was acquired twice, or `released`, `not held`, \
                        `timed out`, `deadlock`, `written` or `fenced`";
    let held = || {
        let (token, times) = text.strip_prefix('#')?.split_once(" held ")?;
        Some(Reply::Held { token: FencingToken(token.parse().ok()?), times: times.parse().ok()? })
    };
    parse_word(text, WORDS).ok().or_else(held).ok_or_else(|| HELP.into())
}
