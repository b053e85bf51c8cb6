//! The reply to a client, checked against the form that the workload asks for.

use std::fmt;
use std::hash::{Hash, Hasher};

use serde_json::Value;

use crate::ask::Ask;
use crate::wide;

/// The result of an operation.
#[derive(Clone, PartialEq, Eq)]
pub enum Answer {
    /// The value that the reply carries; `null` if it is a plain acknowledgement, or if a key does not exist.
    Value(Value),
    /// The reply does not have the form that its request asks for: why, and its text.
    ///
    /// The reason is part of the reply, so rewording it would change fingerprints.
    Malformed(String),
}

/// The meaning of a reply to its client.
pub(crate) enum Meaning {
    Done(Answer),
    /// An error by which the operation has certainly had no effect, or perhaps had one.
    Refused,
    Unknown,
}

/// The errors that say that an operation has not happened and never will
/// (<https://github.com/jepsen-io/maelstrom/blob/main/doc/protocol.md#errors>).
const DEFINITE: [u64; 9] = [1, 10, 11, 12, 14, 20, 21, 22, 30];

/// The error for a key that does not exist.
const NO_SUCH_KEY: u64 = 20;

/// The fields that every reply may have.
const ENVELOPE: [&str; 3] = ["type", "in_reply_to", "msg_id"];

impl Answer {
    /// Reads the body of a reply.
    pub(crate) fn to(ask: &Ask, body: &str) -> Meaning {
        let malformed = |why: &str| Meaning::Done(Self::Malformed(format!("{why}: {body}")));
        let Ok(Value::Object(mut fields)) = wide::parse(body) else {
            return malformed("the body is no object");
        };
        let kind = fields.get("type").and_then(Value::as_str).unwrap_or_default();
        if kind == "error" {
            let Some(code) = fields.get("code").and_then(Value::as_u64) else {
                return malformed("an error needs a whole number as its `code`");
            };
            // Maelstrom counts this as a failure, but it never crashes a node, so no store of its tests loses a key.
            if code == NO_SUCH_KEY && matches!(ask, Ask::Read(_)) {
                return Meaning::Done(Self::Value(Value::Null));
            }
            let is_definite = DEFINITE.contains(&code) || ask.is_read();
            return if is_definite { Meaning::Refused } else { Meaning::Unknown };
        }
        let asked = Value::from(ask);
        let expected = format!("{}_ok", asked["type"].as_str().unwrap_or_default());
        if kind != expected {
            return malformed(&format!("the reply should have the type {expected}"));
        }
        let (field, is_right): (Option<&str>, fn(&Value) -> bool) = match ask {
            Ask::Echo(_) | Ask::EchoText(_) => (Some("echo"), |_| true),
            Ask::Generate => (Some("id"), |_| true),
            Ask::Messages(_) => (Some("messages"), is_list),
            Ask::Elements(_) => (Some("value"), is_list),
            Ask::Count(_) => (Some("value"), Value::is_i64),
            Ask::Send(..) => (Some("offset"), Value::is_u64),
            Ask::Poll(_) | Ask::Drain(_) => (Some("msgs"), is_polled),
            Ask::Assign(_) => {
                (Some("offsets"), |it| entries(it).is_some_and(|mut all| all.all(Value::is_u64)))
            }
            Ask::Read(_) | Ask::ReadExisting(_) => (Some("value"), |_| true),
            Ask::Txn(_) => (Some("txn"), Value::is_array),
            Ask::Acquire => (Some("token"), Value::is_u64),
            Ask::Get(..) => (Some("values"), |it| {
                is_list(it) && it.as_array().into_iter().flatten().all(Value::is_u64)
            }),
            Ask::Propose(..) => (Some("value"), Value::is_u64),
            Ask::Release
            | Ask::Put(..)
            | Ask::Broadcast(_)
            | Ask::Insert(_)
            | Ask::Add(_)
            | Ask::Commit
            | Ask::Write(..)
            | Ask::Cas(..) => (None, |_| true),
        };
        let value = match field.map(|field| (field, fields.remove(field))) {
            None => Value::Null,
            Some((_, Some(value))) if is_right(&value) => with_empty_lists(ask, value),
            Some((field, Some(_))) => {
                return malformed(&format!("`{field}` has another form than it should"));
            }
            Some((field, None)) => return malformed(&format!("the reply lacks `{field}`")),
        };
        // Maelstrom refuses fields that its schema does not name, such as the request's own in an acknowledgement.
        let is_allowed = |name: &str, other: &Value| match (ask, name) {
            // The exercises' own workloads have no such schema.
            (Ask::Acquire | Ask::Get(..) | Ask::Propose(..), _) => true,
            // An empty reference solution without a `workload` cannot tell which of these two reads it received.
            (Ask::Messages(_) | Ask::Elements(_), "messages" | "value") => {
                *other == value && value.as_array().is_some_and(Vec::is_empty)
            }
            _ => ENVELOPE.contains(&name),
        };
        if let Some((other, _)) = fields.iter().find(|(name, other)| !is_allowed(name, other)) {
            return malformed(&format!("the reply should have no `{other}`"));
        }
        if fields.get("msg_id").is_some_and(|id| !id.is_i64() && !id.is_u64()) {
            return malformed("`msg_id` must be an integer, or be left out");
        }
        Meaning::Done(Self::Value(value))
    }
}

fn entries(value: &Value) -> Option<impl Iterator<Item = &Value>> {
    Some(value.as_object()?.values())
}

/// Whether it is a list. Go writes an empty one as `null`, and Maelstrom takes it.
fn is_list(value: &Value) -> bool {
    value.is_array() || value.is_null()
}

/// The value of a reply, in which each `null` that stands for a list is an empty one.
fn with_empty_lists(ask: &Ask, mut value: Value) -> Value {
    let fill = |list: &mut Value| {
        if list.is_null() {
            *list = Value::Array(Vec::new());
        }
    };
    match ask {
        Ask::Messages(_) | Ask::Elements(_) | Ask::Get(..) => fill(&mut value),
        Ask::Poll(_) | Ask::Drain(_) => {
            if let Some(logs) = value.as_object_mut() {
                logs.values_mut().for_each(fill);
            }
        }
        _ => {}
    }
    value
}

/// Whether it maps keys to lists of an offset and a message each.
fn is_polled(value: &Value) -> bool {
    let is_pair = |pair: &Value| pair.as_array().is_some_and(|it| it.len() == 2 && it[0].is_u64());
    let are_pairs =
        |list: &Value| is_list(list) && list.as_array().into_iter().flatten().all(is_pair);
    entries(value).is_some_and(|mut lists| lists.all(are_pairs))
}

impl Hash for Answer {
    fn hash<H: Hasher>(&self, state: &mut H) {
        format!("{self:?}").hash(state);
    }
}

impl fmt::Debug for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Value(Value::Null) => f.write_str("ok"),
            Self::Value(value) => f.write_str(&wide::print(value)),
            Self::Malformed(why) => f.write_str(why),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ask::When;

    fn meaning(ask: &Ask, body: &str) -> String {
        match Answer::to(ask, body) {
            Meaning::Done(answer) => format!("{answer:?}"),
            Meaning::Refused => "refused".into(),
            Meaning::Unknown => "unknown".into(),
        }
    }

    #[test]
    fn a_reply_must_have_the_form_of_its_workload() {
        let messages = Ask::Messages(When::Meanwhile);
        assert_eq!(meaning(&messages, r#"{"type":"read_ok","messages":[1,2]}"#), "[1,2]");
        assert_eq!(meaning(&Ask::Broadcast(1), r#"{"type":"broadcast_ok"}"#), "ok");
        assert_eq!(meaning(&messages, r#"{"type":"read_ok","messages":null}"#), "[]");
        let poll = r#"{"type":"poll_ok","msgs":{"0":null,"1":[[0,7]]}}"#;
        assert_eq!(meaning(&Ask::Poll(2), poll), r#"{"0":[],"1":[[0,7]]}"#);
        let repeats = meaning(&Ask::Broadcast(1), r#"{"type":"broadcast_ok","message":1}"#);
        assert!(repeats.starts_with("the reply should have no `message`: "), "{repeats}");
        let lacks = meaning(&messages, r#"{"type":"read_ok","value":[1]}"#);
        assert!(lacks.starts_with("the reply lacks `messages`: "), "{lacks}");
        let other = meaning(&Ask::Generate, r#"{"type":"echo_ok","id":1}"#);
        assert!(other.starts_with("the reply should have the type generate_ok"), "{other}");
    }

    #[test]
    fn a_reply_has_no_fields_beyond_its_schema() {
        let generated =
            |more| meaning(&Ask::Generate, &format!(r#"{{"type":"generate_ok","id":1,{more}}}"#));
        assert_eq!(generated(r#""msg_id":4"#), "1");
        assert!(generated(r#""note":1"#).starts_with("the reply should have no `note`: "));
        assert!(generated(r#""msg_id":null"#).starts_with("`msg_id` must be an integer"));
        let both = r#"{"type":"read_ok","messages":[1],"value":[1]}"#;
        let both = meaning(&Ask::Messages(When::Finally), both);
        assert!(both.starts_with("the reply should have no `value`: "), "{both}");
        let get = r#"{"type":"get_ok","values":[1],"context":[2]}"#;
        assert_eq!(meaning(&Ask::Get(0, When::Finally), get), "[1]");
    }

    #[test]
    fn an_error_says_whether_the_operation_may_have_happened() {
        let cas = Ask::Cas(0, 1, 2);
        assert_eq!(meaning(&cas, r#"{"type":"error","code":22}"#), "refused");
        assert_eq!(meaning(&cas, r#"{"type":"error","code":13}"#), "unknown");
        assert_eq!(meaning(&Ask::Read(0), r#"{"type":"error","code":13}"#), "refused");
        let missing = r#"{"type":"error","code":20}"#;
        assert_eq!(meaning(&Ask::Read(0), missing), "ok");
        assert_eq!(meaning(&Ask::ReadExisting(0), missing), "refused");
        assert_eq!(meaning(&cas, missing), "refused");
    }
}
