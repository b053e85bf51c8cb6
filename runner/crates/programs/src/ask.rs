//! The operations of Maelstrom's workloads, as clients ask for them and as checkers read them
//! (<https://github.com/jepsen-io/maelstrom/blob/main/doc/workloads.md>), and those of a lock, a store with siblings and
//! consensus on slots, which Maelstrom lacks.

use std::fmt;

use serde_json::{Value, json};
use sim_core::rng::Draw;
use sim_core::subject::{Operations, Scope};
use sim_core::{Duration, RequestId};

use crate::answer::Answer;
use crate::wide;

/// The length of a lease on the lock.
pub(crate) const LEASE: Duration = Duration::from_secs(1);

/// An operation of a client.
#[derive(Clone, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum Ask {
    /// `echo`: the reply repeats the request.
    Echo(u64),
    /// `unique-ids`: a new identifier.
    Generate,
    /// `broadcast`: a message for all nodes.
    Broadcast(u64),
    /// `broadcast`: the messages that a node has seen.
    Messages(When),
    /// `g-set`: adds an element.
    Insert(u64),
    /// `g-set`: the elements.
    Elements(When),
    /// `g-counter` and `pn-counter`: adds to the counter.
    Add(i64),
    /// `g-counter` and `pn-counter`: the sum.
    Count(When),
    /// `kafka`: appends a message to the log of a key.
    Send(u32, u64),
    /// `kafka`: the next messages, at first of so many keys. The client knows where it is.
    Poll(u32),
    /// `kafka`: polls these keys until nothing is left.
    Drain(u32),
    /// `kafka`: the client has processed what it polled.
    Commit,
    /// `kafka`: from now on the client reads so many keys, the new ones from their committed offsets.
    Assign(u32),
    /// `lin-kv`: the value of a key.
    Read(u32),
    /// `lin-kv`: sets a key.
    Write(u32, u64),
    /// `lin-kv`: sets a key if it has the first value.
    Cas(u32, u64, u64),
    /// `txn-list-append` and `txn-rw-register`: a transaction.
    Txn(Vec<Access>),
    /// The lock, for the length of a lease; the reply has a fencing token.
    Acquire,
    /// Gives the lock back. The client sends the last token that it got.
    Release,
    /// The concurrent values of a key, and a context.
    Get(u32, When),
    /// Supersedes the values that the client last got of a key: it sends the context of that reply.
    Put(u32, u64),
    /// Proposes a value for a slot; the reply has the value that was chosen.
    Propose(u32, u64),
    /// `echo` with a string, as Maelstrom sends it.
    EchoText(String),
    /// A [`Read`](Self::Read) that counts as refused if the key does not exist, as in saved failures up to schema 3.
    ReadExisting(u32),
}

/// Whether a read belongs to the workload, or to those that end it.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum When {
    /// It is one of many.
    Meanwhile,
    /// Nothing is written any more: the promises about the end are judged by it.
    Finally,
}

/// An access of a transaction.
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

/// The names of the operations, in the order of [`draw`]. Old saved failures have `echo_number` and `read_existing` in
/// place of the names before them, and draw the same operations only in this order.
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

impl Ask {
    /// The operations as a scenario writes them. Each workload has some of them, so a scenario names them in its `mix`.
    pub(crate) const OPERATIONS: Operations<Self, Self, Answer> = Operations {
        names: NAMES,
        orders: NAMES.len() - 1,
        draw,
        parse: |text, _| parse(text),
        parse_told: |text| {
            let value = wide::parse(text).map_err(|_| "write the value as JSON: `value [1, 2]`")?;
            Ok(Answer::Value(value))
        },
        reading: crate::readings::reading,
    };

    /// Whether it changes nothing, so that a request without a reply has failed and not perhaps succeeded.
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
        )
    }
}

/// An operation of the kind with this number. Its value is unique, as Jepsen's checkers need it.
fn draw(kind: usize, scope: Scope, id: RequestId, draw: &mut Draw) -> Ask {
    let value = u64::from(id.client.0 + 1) * 1_000_000 + u64::from(id.number);
    let key = |draw: &mut Draw| {
        u32::try_from(draw.below(u64::from(scope.keys))).expect("there are fewer keys")
    };
    match NAMES[kind] {
        "echo" => Ask::EchoText(format!("Please echo {value}")),
        "echo_number" => Ask::Echo(value),
        "generate" => Ask::Generate,
        "broadcast" => Ask::Broadcast(value),
        "messages" => Ask::Messages(When::Meanwhile),
        "insert" => Ask::Insert(value),
        "elements" => Ask::Elements(When::Meanwhile),
        "add" => Ask::Add(i64::try_from(draw.below(5)).unwrap_or(0)),
        "subtract" => Ask::Add(-i64::try_from(draw.below(5)).unwrap_or(0)),
        "count" => Ask::Count(When::Meanwhile),
        "send" => Ask::Send(key(draw), value),
        "poll" => Ask::Poll(scope.keys),
        "commit" => Ask::Commit,
        "assign" => Ask::Assign(key(draw) + 1),
        "read" => Ask::Read(key(draw)),
        "read_existing" => Ask::ReadExisting(key(draw)),
        // Few values, so that a comparison can succeed.
        "write" => Ask::Write(key(draw), draw.below(5)),
        "cas" => Ask::Cas(key(draw), draw.below(5), draw.below(5)),
        "overwrite" => Ask::Write(key(draw), value),
        "acquire" => Ask::Acquire,
        "release" => Ask::Release,
        "get" => Ask::Get(key(draw), When::Meanwhile),
        "put" => Ask::Put(key(draw), value),
        // Clients go through the slots side by side, so that they compete for each.
        "propose" => Ask::Propose(id.number, value),
        appends => {
            let accesses = (0..1 + draw.below(4)).map(|place| {
                let (key, value) = (key(draw), 10 * value + place);
                match (draw.below(2), appends) {
                    (0, _) => Access::Read(key),
                    (_, "append") => Access::Append(key, value),
                    _ => Access::Write(key, value),
                }
            });
            Ask::Txn(accesses.collect())
        }
    }
}

fn parse(text: &str) -> Result<Ask, String> {
    let words: Vec<&str> = text.split_whitespace().collect();
    let number = |word: &str| word.replace('_', "").parse::<u64>().ok();
    let small = |word: &str| word.parse::<u32>().ok();
    let keyed = |ask: fn(u32, u64) -> Ask, key, value| Some(ask(small(key)?, number(value)?));
    let when = |rest: &[&str]| match rest {
        [] => Some(When::Meanwhile),
        ["finally"] => Some(When::Finally),
        _ => None,
    };
    let parsed = match &words[..] {
        ["echo", first, ..] if first.starts_with('"') => {
            serde_json::from_str(text.trim_start().trim_start_matches("echo"))
                .ok()
                .map(Ask::EchoText)
        }
        ["echo" | "echo_number", value] => number(value).map(Ask::Echo),
        ["generate"] => Some(Ask::Generate),
        ["broadcast", value] => number(value).map(Ask::Broadcast),
        ["messages", rest @ ..] => when(rest).map(Ask::Messages),
        ["insert", value] => number(value).map(Ask::Insert),
        ["elements", rest @ ..] => when(rest).map(Ask::Elements),
        ["add", value] => value.parse().ok().map(Ask::Add),
        ["count", rest @ ..] => when(rest).map(Ask::Count),
        ["send", key, value] => keyed(Ask::Send, key, value),
        ["poll", keys] => small(keys).map(Ask::Poll),
        ["drain", keys] => small(keys).map(Ask::Drain),
        ["commit"] => Some(Ask::Commit),
        ["assign", keys] => small(keys).map(Ask::Assign),
        ["read", key] => small(key).map(Ask::Read),
        ["read_existing", key] => small(key).map(Ask::ReadExisting),
        ["write", key, value] => keyed(Ask::Write, key, value),
        ["cas", key, from, to] => {
            let values = number(from).zip(number(to));
            small(key).zip(values).map(|(key, (from, to))| Ask::Cas(key, from, to))
        }
        ["txn", ..] => transaction(text.trim_start().trim_start_matches("txn")),
        ["acquire"] => Some(Ask::Acquire),
        ["release"] => Some(Ask::Release),
        ["get", key, rest @ ..] => {
            small(key).zip(when(rest)).map(|(key, when)| Ask::Get(key, when))
        }
        ["put", key, value] => keyed(Ask::Put, key, value),
        ["propose", slot, value] => keyed(Ask::Propose, slot, value),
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

/// A transaction as JSON, as Maelstrom writes it.
fn transaction(text: &str) -> Option<Ask> {
    let accesses: Vec<(String, u32, Option<u64>)> = serde_json::from_str(text).ok()?;
    let access = |(kind, key, value): (String, u32, Option<u64>)| match (kind.as_str(), value) {
        ("r", None) => Some(Access::Read(key)),
        ("append", Some(value)) => Some(Access::Append(key, value)),
        ("w", Some(value)) => Some(Access::Write(key, value)),
        _ => None,
    };
    accesses.into_iter().map(access).collect::<Option<_>>().map(Ask::Txn)
}

/// As a script writes it.
impl fmt::Debug for Ask {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let when = |when: &When| if *when == When::Finally { " finally" } else { "" };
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
            // They are the same request, and traces and exports show it as it is sent.
            Self::Read(key) | Self::ReadExisting(key) => write!(f, "read {key}"),
            Self::Write(key, value) => write!(f, "write {key} {value}"),
            Self::Cas(key, from, to) => write!(f, "cas {key} {from} {to}"),
            Self::Txn(accesses) => {
                let accesses: Vec<Value> = accesses.iter().map(|access| access.json()).collect();
                write!(f, "txn {}", Value::from(accesses))
            }
            Self::Acquire => f.write_str("acquire"),
            Self::Release => f.write_str("release"),
            Self::Get(key, it) => write!(f, "get {key}{}", when(it)),
            Self::Put(key, value) => write!(f, "put {key} {value}"),
            Self::Propose(slot, value) => write!(f, "propose {slot} {value}"),
        }
    }
}

/// The body of the request.
impl From<&Ask> for Value {
    fn from(ask: &Ask) -> Self {
        match ask {
            Ask::Echo(value) => json!({ "type": "echo", "echo": value }),
            Ask::EchoText(text) => json!({ "type": "echo", "echo": text }),
            Ask::Generate => json!({ "type": "generate" }),
            Ask::Broadcast(value) => json!({ "type": "broadcast", "message": value }),
            Ask::Messages(_) | Ask::Elements(_) | Ask::Count(_) => json!({ "type": "read" }),
            Ask::Insert(value) => json!({ "type": "add", "element": value }),
            Ask::Add(delta) => json!({ "type": "add", "delta": delta }),
            Ask::Send(key, value) => {
                json!({ "type": "send", "key": key.to_string(), "msg": value })
            }
            Ask::Poll(_) | Ask::Drain(_) => json!({ "type": "poll" }),
            Ask::Commit => json!({ "type": "commit_offsets" }),
            Ask::Assign(keys) => {
                let keys: Vec<String> = (0..*keys).map(|key| key.to_string()).collect();
                json!({ "type": "list_committed_offsets", "keys": keys })
            }
            Ask::Read(key) | Ask::ReadExisting(key) => json!({ "type": "read", "key": key }),
            Ask::Write(key, value) => json!({ "type": "write", "key": key, "value": value }),
            Ask::Cas(key, from, to) => json!({ "type": "cas", "key": key, "from": from, "to": to }),
            Ask::Txn(accesses) => {
                let accesses: Vec<Self> = accesses.iter().map(|access| access.json()).collect();
                json!({ "type": "txn", "txn": accesses })
            }
            Ask::Acquire => json!({ "type": "acquire", "lease_ms": LEASE.as_nanos() / 1_000_000 }),
            Ask::Release => json!({ "type": "release" }),
            Ask::Get(key, _) => json!({ "type": "get", "key": key }),
            Ask::Put(key, value) => json!({ "type": "put", "key": key, "value": value }),
            Ask::Propose(slot, value) => json!({ "type": "propose", "slot": slot, "value": value }),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim_core::id::ClientId;
    use sim_core::rng::Key;

    #[test]
    fn every_operation_is_read_as_it_is_printed() {
        let id = RequestId { client: ClientId(2), number: 7 };
        for kind in (0..NAMES.len()).filter(|kind| NAMES[*kind] != "read_existing") {
            let ask = draw(kind, Scope { keys: 3, nodes: 3 }, id, &mut Key::new(1).draw());
            assert_eq!(parse(&format!("{ask:?}")), Ok(ask));
        }
        assert_eq!(parse("count finally"), Ok(Ask::Count(When::Finally)));
        assert_eq!(parse("read_existing 2"), Ok(Ask::ReadExisting(2)));
        for wrong in ["", "echo \"open", "read", "read x", "txn [[\"r\", 0, 5]]", "messages later"]
        {
            assert!(parse(wrong).is_err(), "{wrong}");
        }
    }
}
