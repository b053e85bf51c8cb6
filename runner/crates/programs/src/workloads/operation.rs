//! The client operations of Maelstrom's workloads
//! (<https://github.com/jepsen-io/maelstrom/blob/main/doc/workloads.md>), and of three additional workloads: a lock, a
//! store with siblings, and per-slot consensus.

mod server;

use std::fmt;

use serde_json::{Value, json};
use sim_core::chance::KeyedRng;
use sim_core::subject::{ArgumentLimits, OperationTable};
use sim_core::{Duration, RequestId};

pub(crate) use self::server::ACTION;
pub use self::server::ServerOperation;
use crate::workloads::answer::OperationResult;
use crate::workloads::wide;

/// The duration of a lease on the lock.
pub(crate) const LEASE: Duration = Duration::from_secs(1);

/// An operation that a client requests.
#[derive(Clone, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum Operation {
    /// `echo`: the reply repeats the request.
    Echo(u64),
    /// `unique-ids`: generates an identifier.
    Generate,
    /// `broadcast`: sends a message to all nodes.
    Broadcast(u64),
    /// `broadcast`: reads the messages that a node has seen.
    Messages(ReadPhase),
    /// `g-set`: adds an element.
    Insert(u64),
    /// `g-set`: reads all elements.
    Elements(ReadPhase),
    /// `g-counter` and `pn-counter`: adds to the counter.
    Add(i64),
    /// `g-counter` and `pn-counter`: reads the counter.
    Count(ReadPhase),
    /// `kafka`: appends a message to the log of a key.
    Send(u32, u64),
    /// `kafka`: fetches messages, starting at the client's current offsets. The value is the number of keys to poll if
    /// the client has no offsets yet.
    Poll(u32),
    /// `kafka`: polls repeatedly until no new messages arrive. The value is the number of keys to poll if the client
    /// has no offsets yet.
    Drain(u32),
    /// `kafka`: commits the offsets of the messages that the client has polled.
    Commit,
    /// `kafka`: assigns the given number of keys to the client. The client starts reading each newly assigned key at
    /// its committed offset.
    Assign(u32),
    /// `lin-kv`: reads a key.
    Read(u32),
    /// `lin-kv`: sets a key.
    Write(u32, u64),
    /// `lin-kv`: compare-and-set. The fields are the key, the expected value and the new value.
    Cas(u32, u64, u64),
    /// `txn-list-append` and `txn-rw-register`: a transaction.
    Txn(Vec<Access>),
    /// Acquires the lock for one lease period. The reply contains a fencing token.
    Acquire,
    /// Releases the lock, using the client's most recent token.
    Release,
    /// Reads the concurrent values of a key, along with a causal context.
    Get(u32, ReadPhase),
    /// Writes a value to a key. The request includes the causal context from the client's last `get` of that key, so
    /// the new value replaces the values that the `get` returned.
    Put(u32, u64),
    /// Proposes a value for a consensus slot. The reply contains the value that was chosen.
    Propose(u32, u64),
    /// Like `Echo`, but with a string payload, which is what Maelstrom itself sends.
    EchoText(String),
    /// Like [`Read`](Self::Read), but fails if the key does not exist. This is how reads behaved in failures saved with
    /// schema version 3 or earlier.
    ReadExisting(u32),
    /// An operation that only real servers have.
    Server(ServerOperation),
}

/// Whether a read is an ordinary read or a final read.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum ReadPhase {
    /// An ordinary read, which may be concurrent with writes.
    Meanwhile,
    /// A read after all writes have finished, used to check the final state.
    Finally,
}

/// One read or write within a transaction.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Access {
    /// Reads a key.
    Read(u32),
    /// Appends to the list of a key.
    Append(u32, u64),
    /// Writes to the register of a key.
    Write(u32, u64),
}

impl Access {
    fn json(self) -> Value {
        match self {
            Self::Read(key) => json!(["r", key, null]),
            Self::Append(key, value) => json!(["append", key, value]),
            Self::Write(key, value) => json!(["w", key, value]),
        }
    }
}

/// The operation names, indexed by [`draw`]. Do not reorder them: old saved failures use `echo_number` and
/// `read_existing` in place of `echo` and `read`, and only replay correctly with this order.
const NAMES: &[&str] = &[
    "echo",
    "echo_number",
    "generate",
    "broadcast",
    "messages",
    "insert",
    "elements",
    "add",
    "subtract",
    "count",
    "send",
    "poll",
    "commit",
    "assign",
    "read",
    "read_existing",
    "write",
    "cas",
    "append",
    "register",
    "overwrite",
    "acquire",
    "release",
    "get",
    "put",
    "propose",
];

impl Operation {
    /// The operations that scenarios can use. A scenario's `mix` setting selects the operations that belong to its
    /// workload.
    pub(crate) const OPERATIONS: OperationTable<Self, Self, OperationResult> = OperationTable {
        names: NAMES,
        orders: NAMES.len() - 1,
        draw,
        parse: |text, _| parse(text),
        parse_reply: |text| {
            let value = wide::parse(text).map_err(|_| "write the value as JSON: `value [1, 2]`")?;
            Ok(OperationResult::Value(value))
        },
        reading: crate::workloads::readings::reading,
    };

    /// Parses a request of any workload.
    #[cfg(test)]
    pub(crate) fn from_script(text: &str) -> Self {
        let words: Vec<&str> = text.split_whitespace().collect();
        ServerOperation::parse(&words).map_or_else(|| parse(text).expect("a request"), Self::Server)
    }

    /// Returns whether the operation is read-only. A read that times out counts as failed rather than indeterminate.
    pub(crate) const fn is_read(&self) -> bool {
        matches!(
            self,
            Self::Messages(_)
                | Self::Elements(_)
                | Self::Count(_)
                | Self::Poll(_)
                | Self::Drain(_)
                | Self::Assign(_)
                | Self::Read(_)
                | Self::ReadExisting(_)
                | Self::Get(..)
                | Self::Server(ServerOperation::Balances)
        )
    }
}

/// Returns a value that no other request writes.
pub(crate) fn unique_value(id: RequestId) -> u64 {
    u64::from(id.client.0 + 1) * 1_000_000 + u64::from(id.number)
}

/// Generates a random operation of the given kind. Values are unique where Jepsen's checkers require it.
fn draw(kind: usize, scope: ArgumentLimits, id: RequestId, draw: &mut KeyedRng) -> Operation {
    let value = unique_value(id);
    let key = |draw: &mut KeyedRng| {
        u32::try_from(draw.below(u64::from(scope.keys))).expect("the key count is a u32")
    };
    match NAMES[kind] {
        "echo" => Operation::EchoText(format!("Please echo {value}")),
        "echo_number" => Operation::Echo(value),
        "generate" => Operation::Generate,
        "broadcast" => Operation::Broadcast(value),
        "messages" => Operation::Messages(ReadPhase::Meanwhile),
        "insert" => Operation::Insert(value),
        "elements" => Operation::Elements(ReadPhase::Meanwhile),
        "add" => Operation::Add(i64::try_from(draw.below(5)).unwrap_or(0)),
        "subtract" => Operation::Add(-i64::try_from(draw.below(5)).unwrap_or(0)),
        "count" => Operation::Count(ReadPhase::Meanwhile),
        "send" => Operation::Send(key(draw), value),
        "poll" => Operation::Poll(scope.keys),
        "commit" => Operation::Commit,
        "assign" => Operation::Assign(key(draw) + 1),
        "read" => Operation::Read(key(draw)),
        "read_existing" => Operation::ReadExisting(key(draw)),
        // Use few distinct values, so that compare-and-set sometimes succeeds.
        "write" => Operation::Write(key(draw), draw.below(5)),
        "cas" => Operation::Cas(key(draw), draw.below(5), draw.below(5)),
        "overwrite" => Operation::Write(key(draw), value),
        "acquire" => Operation::Acquire,
        "release" => Operation::Release,
        "get" => Operation::Get(key(draw), ReadPhase::Meanwhile),
        "put" => Operation::Put(key(draw), value),
        // All clients go through the slots in the same order, so they compete for each slot.
        "propose" => Operation::Propose(id.number, value),
        appends => {
            let accesses = (0..1 + draw.below(4)).map(|index| {
                let (key, value) = (key(draw), 10 * value + index);
                match (draw.below(2), appends) {
                    (0, _) => Access::Read(key),
                    (_, "append") => Access::Append(key, value),
                    _ => Access::Write(key, value),
                }
            });
            Operation::Txn(accesses.collect())
        }
    }
}

fn parse(text: &str) -> Result<Operation, String> {
    let words: Vec<&str> = text.split_whitespace().collect();
    let number = |word: &str| word.replace('_', "").parse::<u64>().ok();
    let small = |word: &str| word.parse::<u32>().ok();
    let keyed = |operation: fn(u32, u64) -> Operation, key, value| {
        Some(operation(small(key)?, number(value)?))
    };
    let when = |rest: &[&str]| match rest {
        [] => Some(ReadPhase::Meanwhile),
        ["finally"] => Some(ReadPhase::Finally),
        _ => None,
    };
    let parsed = match &words[..] {
        ["echo", first, ..] if first.starts_with('"') => {
            serde_json::from_str(text.trim_start().trim_start_matches("echo"))
                .ok()
                .map(Operation::EchoText)
        }
        ["echo" | "echo_number", value] => number(value).map(Operation::Echo),
        ["generate"] => Some(Operation::Generate),
        ["broadcast", value] => number(value).map(Operation::Broadcast),
        ["messages", rest @ ..] => when(rest).map(Operation::Messages),
        ["insert", value] => number(value).map(Operation::Insert),
        ["elements", rest @ ..] => when(rest).map(Operation::Elements),
        ["add", value] => value.parse().ok().map(Operation::Add),
        ["count", rest @ ..] => when(rest).map(Operation::Count),
        ["send", key, value] => keyed(Operation::Send, key, value),
        ["poll", keys] => small(keys).map(Operation::Poll),
        ["drain", keys] => small(keys).map(Operation::Drain),
        ["commit"] => Some(Operation::Commit),
        ["assign", keys] => small(keys).map(Operation::Assign),
        ["read", key] => small(key).map(Operation::Read),
        ["read_existing", key] => small(key).map(Operation::ReadExisting),
        ["write", key, value] => keyed(Operation::Write, key, value),
        ["cas", key, from, to] => {
            let values = number(from).zip(number(to));
            small(key).zip(values).map(|(key, (from, to))| Operation::Cas(key, from, to))
        }
        ["txn", ..] => transaction(text.trim_start().trim_start_matches("txn")),
        ["acquire"] => Some(Operation::Acquire),
        ["release"] => Some(Operation::Release),
        ["get", key, rest @ ..] => {
            small(key).zip(when(rest)).map(|(key, when)| Operation::Get(key, when))
        }
        ["put", key, value] => keyed(Operation::Put, key, value),
        ["propose", slot, value] => keyed(Operation::Propose, slot, value),
        _ => None,
    };
    parsed.ok_or_else(|| {
        "write `echo \"text\"`, `echo 7`, \
         `generate`, `broadcast 7`, `messages`, `insert 7`, `elements`, `add 3`, \
         `count`, `send 0 7`, `poll 2`, `drain 2`, `commit`, `assign 2`, `read 0`, `write 0 7`, \
         `cas 0 7 8`, `txn [[\"r\", 0, null], [\"append\", 0, 7]]`, `acquire`, `release`, `get \
         0`, `put 0 7` or `propose 0 7`; the final reads are `messages finally`, `elements \
         finally`, `count finally` and `get 0 finally`"
            .into()
    })
}

/// Parses a transaction in Maelstrom's JSON format.
fn transaction(text: &str) -> Option<Operation> {
    let accesses: Vec<(String, u32, Option<u64>)> = serde_json::from_str(text).ok()?;
    let access = |(kind, key, value): (String, u32, Option<u64>)| match (kind.as_str(), value) {
        ("r", None) => Some(Access::Read(key)),
        ("append", Some(value)) => Some(Access::Append(key, value)),
        ("w", Some(value)) => Some(Access::Write(key, value)),
        _ => None,
    };
    accesses.into_iter().map(access).collect::<Option<_>>().map(Operation::Txn)
}

/// Formats the operation with the same syntax as a scenario's `script`.
impl fmt::Debug for Operation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let when = |when: &ReadPhase| if *when == ReadPhase::Finally { " finally" } else { "" };
        match self {
            Self::Echo(value) => write!(f, "echo {value}"),
            Self::EchoText(text) => write!(f, "echo {}", Value::from(text.as_str())),
            Self::Generate => f.write_str("generate"),
            Self::Broadcast(value) => write!(f, "broadcast {value}"),
            Self::Messages(it) => write!(f, "messages{}", when(it)),
            Self::Insert(value) => write!(f, "insert {value}"),
            Self::Elements(it) => write!(f, "elements{}", when(it)),
            Self::Add(value) => write!(f, "add {value}"),
            Self::Count(it) => write!(f, "count{}", when(it)),
            Self::Send(key, value) => write!(f, "send {key} {value}"),
            Self::Poll(keys) => write!(f, "poll {keys}"),
            Self::Drain(keys) => write!(f, "drain {keys}"),
            Self::Commit => f.write_str("commit"),
            Self::Assign(keys) => write!(f, "assign {keys}"),
            // Both variants send the same request, so traces and exports show them identically.
            Self::Read(key) | Self::ReadExisting(key) => write!(f, "read {key}"),
            Self::Write(key, value) => write!(f, "write {key} {value}"),
            Self::Cas(key, from, to) => write!(f, "cas {key} {from} {to}"),
            Self::Txn(accesses) => {
                let accesses: Vec<Value> = accesses.iter().map(|access| access.json()).collect();
                write!(f, "txn {}", Value::from(accesses))
            }
            Self::Server(operation) => operation.fmt(f),
            Self::Acquire => f.write_str("acquire"),
            Self::Release => f.write_str("release"),
            Self::Get(key, it) => write!(f, "get {key}{}", when(it)),
            Self::Put(key, value) => write!(f, "put {key} {value}"),
            Self::Propose(slot, value) => write!(f, "propose {slot} {value}"),
        }
    }
}

/// Builds the JSON body of the request.
impl From<&Operation> for Value {
    fn from(operation: &Operation) -> Self {
        match operation {
            Operation::Echo(value) => json!({ "type": "echo", "echo": value }),
            Operation::EchoText(text) => json!({ "type": "echo", "echo": text }),
            Operation::Generate => json!({ "type": "generate" }),
            Operation::Broadcast(value) => json!({ "type": "broadcast", "message": value }),
            Operation::Messages(_) | Operation::Elements(_) | Operation::Count(_) => {
                json!({ "type": "read" })
            }
            Operation::Insert(value) => json!({ "type": "add", "element": value }),
            Operation::Add(delta) => json!({ "type": "add", "delta": delta }),
            Operation::Send(key, value) => {
                json!({ "type": "send", "key": key.to_string(), "msg": value })
            }
            Operation::Poll(_) | Operation::Drain(_) => json!({ "type": "poll" }),
            Operation::Commit => json!({ "type": "commit_offsets" }),
            Operation::Assign(keys) => {
                let keys: Vec<String> = (0..*keys).map(|key| key.to_string()).collect();
                json!({ "type": "list_committed_offsets", "keys": keys })
            }
            Operation::Read(key) | Operation::ReadExisting(key) => {
                json!({ "type": "read", "key": key })
            }
            Operation::Write(key, value) => json!({ "type": "write", "key": key, "value": value }),
            Operation::Cas(key, from, to) => {
                json!({ "type": "cas", "key": key, "from": from, "to": to })
            }
            Operation::Txn(accesses) => {
                let accesses: Vec<Self> = accesses.iter().map(|access| access.json()).collect();
                json!({ "type": "txn", "txn": accesses })
            }
            Operation::Acquire => {
                json!({ "type": "acquire", "lease_ms": LEASE.as_nanos() / 1_000_000 })
            }
            Operation::Server(operation) => operation.request(),
            Operation::Release => json!({ "type": "release" }),
            Operation::Get(key, _) => json!({ "type": "get", "key": key }),
            Operation::Put(key, value) => json!({ "type": "put", "key": key, "value": value }),
            Operation::Propose(slot, value) => {
                json!({ "type": "propose", "slot": slot, "value": value })
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim_core::ClientId;
    use sim_core::internal::rng::RngKey;

    #[test]
    fn every_operation_is_read_as_it_is_printed() {
        let id = RequestId { client: ClientId(2), number: 7 };
        for kind in (0..NAMES.len()).filter(|kind| NAMES[*kind] != "read_existing") {
            let operation =
                draw(kind, ArgumentLimits { keys: 3, nodes: 3 }, id, &mut RngKey::new(1).draw());
            assert_eq!(parse(&format!("{operation:?}")), Ok(operation));
        }
        assert_eq!(parse("count finally"), Ok(Operation::Count(ReadPhase::Finally)));
        assert_eq!(parse("read_existing 2"), Ok(Operation::ReadExisting(2)));
        for wrong in ["", "echo \"open", "read", "read x", "txn [[\"r\", 0, 5]]", "messages later"]
        {
            assert!(parse(wrong).is_err(), "{wrong}");
        }
    }
}
