//! Converts operations to the form in which Maelstrom records them, for `sim replay --export`.
//!
//! A program can reply with arbitrary JSON, which a [`Value`] cannot represent. An operation's argument (`given`) and
//! result (`found`) are therefore stored as JSON text. They correspond to the `:value` fields that Maelstrom records
//! for the invocation and the completion respectively. If the reply is malformed, no result is stored.
//!
//! The function name `final-read` stands for a `read` that has Maelstrom's `:final?` flag.

use serde_json::{Value as Json, json};
use sim_core::RequestId;
use sim_core::history::{GenericOperation, Value};

use crate::workloads::answer::OperationResult;
use crate::workloads::operation::{Operation, ReadPhase};

/// Converts an operation and its reply, or returns `None` if Maelstrom has no such operation.
pub(crate) fn reading(
    _: RequestId,
    operation: &Operation,
    answer: Option<&OperationResult>,
) -> Option<GenericOperation> {
    let (function, given) = invocation(operation)?;
    let found = match answer {
        Some(OperationResult::Value(reply)) => Some(completion(function, &given, reply)),
        _ => None,
    };
    let text = |value: Json| Value::Name(value.to_string());
    let (given, found) = (text(given), found.map(text));
    Some(GenericOperation { function, object: None, given, found, declined: false, accesses: None })
}

/// Returns the function name (`:f`) and the argument (`:value`) that Maelstrom would record when this operation is
/// invoked.
fn invocation(operation: &Operation) -> Option<(&'static str, Json)> {
    let request = Json::from(operation);
    Some(match operation {
        Operation::Echo(_) | Operation::EchoText(_) => ("echo", request["echo"].clone()),
        Operation::Generate => ("generate", Json::Null),
        Operation::Broadcast(message) => ("broadcast", json!(message)),
        Operation::Insert(element) => ("add", json!(element)),
        Operation::Add(delta) => ("add", json!(delta)),
        Operation::Messages(when) | Operation::Elements(when) | Operation::Count(when) => {
            (if *when == ReadPhase::Finally { "final-read" } else { "read" }, Json::Null)
        }
        Operation::Send(_, message) => ("send", json!([["send", request["key"], message]])),
        Operation::Poll(_) | Operation::Drain(_) => ("poll", json!([["poll"]])),
        Operation::Assign(_) => ("assign", request["keys"].clone()),
        Operation::Read(key) | Operation::ReadExisting(key) => ("read", json!([key, null])),
        Operation::Write(key, value) => ("write", json!([key, value])),
        Operation::Cas(key, from, to) => ("cas", json!([key, [from, to]])),
        Operation::Txn(_) => ("txn", request["txn"].clone()),
        Operation::Server(operation) => operation.invocation()?,
        Operation::Commit
        | Operation::Acquire
        | Operation::Release
        | Operation::Get(..)
        | Operation::Put(..)
        | Operation::Propose(..) => return None,
    })
}

/// Returns the `:value` field that Maelstrom would record when an operation completes successfully with `reply`.
fn completion(function: &str, given: &Json, reply: &Json) -> Json {
    match function {
        "echo" => json!({ "type": "echo_ok", "echo": reply }),
        "read" if given.is_array() => json!([given[0], reply]),
        "read" | "final-read" | "generate" | "txn" | "dequeue" | "drain" => reply.clone(),
        "send" => json!([["send", given[0][1], [reply, given[0][2]]]]),
        "poll" => json!([["poll", reply]]),
        _ => given.clone(),
    }
}
