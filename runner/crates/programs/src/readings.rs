//! Operations as Maelstrom records them in a history, for `sim replay --export`.
//!
//! A program can reply with any JSON, which a [`Value`] cannot represent. So `given` and `found` hold JSON text: the
//! `:value` of the invocation and of the completion, as the clients in `maelstrom.workload` write them. A malformed reply
//! has no `found`. The function `final-read` stands for a `read` that is marked `:final?`.

use serde_json::{Value as Json, json};
use sim_core::RequestId;
use sim_core::history::{Reading, Value};

use crate::answer::Answer;
use crate::ask::{Ask, When};

/// An operation with its reply, or `None` if Maelstrom's histories have no such operation.
pub(crate) fn reading(_: RequestId, ask: &Ask, answer: Option<&Answer>) -> Option<Reading> {
    let (function, given) = invocation(ask)?;
    let found = match answer {
        Some(Answer::Value(reply)) => Some(completion(function, &given, reply)),
        _ => None,
    };
    let text = |value: Json| Value::Name(value.to_string());
    let (given, found) = (text(given), found.map(text));
    Some(Reading { function, object: None, given, found, declined: false, accesses: None })
}

/// The function and the value of an invocation.
fn invocation(ask: &Ask) -> Option<(&'static str, Json)> {
    let request = Json::from(ask);
    Some(match ask {
        Ask::Echo(_) | Ask::EchoText(_) => ("echo", request["echo"].clone()),
        Ask::Generate => ("generate", Json::Null),
        Ask::Broadcast(message) => ("broadcast", json!(message)),
        Ask::Insert(element) => ("add", json!(element)),
        Ask::Add(delta) => ("add", json!(delta)),
        Ask::Messages(when) | Ask::Elements(when) | Ask::Count(when) => {
            (if *when == When::Finally { "final-read" } else { "read" }, Json::Null)
        }
        Ask::Send(_, message) => ("send", json!([["send", request["key"], message]])),
        Ask::Poll(_) | Ask::Drain(_) => ("poll", json!([["poll"]])),
        Ask::Assign(_) => ("assign", request["keys"].clone()),
        Ask::Read(key) | Ask::ReadExisting(key) => ("read", json!([key, null])),
        Ask::Write(key, value) => ("write", json!([key, value])),
        Ask::Cas(key, from, to) => ("cas", json!([key, [from, to]])),
        Ask::Txn(_) => ("txn", request["txn"].clone()),
        Ask::Commit
        | Ask::Acquire
        | Ask::Release
        | Ask::Get(..)
        | Ask::Put(..)
        | Ask::Propose(..) => return None,
    })
}

/// The value of a successful completion.
fn completion(function: &str, given: &Json, reply: &Json) -> Json {
    match function {
        "echo" => json!({ "type": "echo_ok", "echo": reply }),
        "read" if given.is_array() => json!([given[0], reply]),
        "read" | "final-read" | "generate" | "txn" => reply.clone(),
        "send" => json!([["send", given[0][1], [reply, given[0][2]]]]),
        "poll" => json!([["poll", reply]]),
        _ => given.clone(),
    }
}
