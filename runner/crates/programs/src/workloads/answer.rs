//! Parses the replies that nodes send to clients, and validates them against the workload's schema.

use std::fmt;
use std::hash::{Hash, Hasher};

use serde_json::Value;
use sim_core::client::ErrorReply;

use crate::workloads::operation::{Operation, ServerOperation};
use crate::workloads::wide;

/// The result of an operation.
#[derive(Clone, PartialEq, Eq)]
pub enum OperationResult {
    /// The value in the reply. This is `null` if the reply is a plain acknowledgement, or if the requested key does not
    /// exist.
    Value(Value),
    /// The reply does not match the schema for its request. Contains the reason and the reply's text.
    ///
    /// The reason is hashed into the run's fingerprint, so rewording it would change the fingerprints of existing runs.
    Malformed(String),
}

/// How a client interprets a reply.
pub(crate) enum ReplyOutcome {
    Done(OperationResult),
    /// The reply is a definite error, which means that the operation had no effect.
    Refused(ErrorReply),
    /// The reply is an indefinite error, so the operation may or may not have taken effect.
    Unknown(ErrorReply),
}

/// The error codes that guarantee that an operation has not taken effect and never will
/// (<https://github.com/jepsen-io/maelstrom/blob/main/doc/protocol.md#errors>).
const DEFINITE: [u64; 9] = [1, 10, 11, 12, 14, 20, 21, 22, 30];

/// Maelstrom's error code for a key that does not exist.
const NO_SUCH_KEY: u64 = 20;

/// The error codes for an unmet condition: the key is missing, already exists, or has another value.
const UNMET_CONDITION: [u64; 3] = [NO_SUCH_KEY, 21, 22];

/// The error codes that a server's client also sends if it got no answer: timeout, node not found, temporarily
/// unavailable, and crash. Every release's `adapter.py` uses 11 for a failed connection and 13 for a broken one.
const NO_ANSWER: [u64; 4] = [0, 1, 11, 13];

/// The error codes for a refusal without a specific reason: temporarily unavailable, and abort.
const REFUSAL: [u64; 2] = [11, 14];

/// What the meaning of an error code depends on, besides the request.
#[derive(Clone, Copy, Default)]
pub(crate) struct ReplyContext {
    /// Whether the reply comes from a client program, and not from the system under test.
    pub(crate) is_from_adapter: bool,
    /// Whether the client has ever acquired the lock.
    pub(crate) has_token: bool,
}

/// The fields that every reply may have.
const ENVELOPE: [&str; 3] = ["type", "in_reply_to", "msg_id"];

impl OperationResult {
    /// Parses the body of the reply to a request.
    pub(crate) fn parse_reply(
        operation: &Operation,
        body: &str,
        context: ReplyContext,
    ) -> ReplyOutcome {
        let malformed = |why: &str| ReplyOutcome::Done(Self::Malformed(format!("{why}: {body}")));
        let Ok(Value::Object(mut fields)) = wide::parse(body) else {
            return malformed("the body is no object");
        };
        let kind = fields.get("type").and_then(Value::as_str).unwrap_or_default();
        if kind == "error" {
            let Some(code) = fields.get("code").and_then(Value::as_u64) else {
                return malformed("an error needs a whole number as its `code`");
            };
            // Treat a read of a missing key as a successful read of `null`, so that the result gets checked. Maelstrom
            // treats it as a failed read, but Maelstrom never crashes nodes, whereas here the key may have been lost in
            // a crash.
            if code == NO_SUCH_KEY && matches!(operation, Operation::Read(_)) {
                return ReplyOutcome::Done(Self::Value(Value::Null));
            }
            let is_definite = DEFINITE.contains(&code) || operation.is_read();
            let error =
                error_reply(operation, code, fields.get("text").and_then(Value::as_str), context);
            return if is_definite {
                ReplyOutcome::Refused(error)
            } else {
                ReplyOutcome::Unknown(error)
            };
        }
        let request = Value::from(operation);
        let expected = format!("{}_ok", request["type"].as_str().unwrap_or_default());
        if kind != expected {
            return malformed(&format!("the reply should have the type {expected}"));
        }
        let (field, is_valid): (Option<&str>, fn(&Value) -> bool) = match operation {
            Operation::Echo(_) | Operation::EchoText(_) => (Some("echo"), |_| true),
            Operation::Server(ServerOperation::Declared(..)) => {
                return ReplyOutcome::Done(Self::Value(fields.remove("value").unwrap_or_default()));
            }
            Operation::Server(operation) => match operation.value_format() {
                Some(is_valid) => (Some("value"), is_valid),
                None => (None, |_| true),
            },
            Operation::Generate => (Some("id"), |_| true),
            Operation::Messages(_) => (Some("messages"), is_list),
            Operation::Elements(_) => (Some("value"), is_list),
            Operation::Count(_) => (Some("value"), Value::is_i64),
            Operation::Send(..) => (Some("offset"), Value::is_u64),
            Operation::Poll(_) | Operation::Drain(_) => (Some("msgs"), is_polled),
            Operation::Assign(_) => {
                (Some("offsets"), |it| entries(it).is_some_and(|mut all| all.all(Value::is_u64)))
            }
            Operation::Read(_) | Operation::ReadExisting(_) => (Some("value"), |_| true),
            Operation::Txn(_) => (Some("txn"), Value::is_array),
            Operation::Acquire => (Some("token"), Value::is_u64),
            Operation::Get(..) => (Some("values"), |it| {
                is_list(it) && it.as_array().into_iter().flatten().all(Value::is_u64)
            }),
            Operation::Propose(..) => (Some("value"), Value::is_u64),
            Operation::Release
            | Operation::Put(..)
            | Operation::Broadcast(_)
            | Operation::Insert(_)
            | Operation::Add(_)
            | Operation::Commit
            | Operation::Write(..)
            | Operation::Cas(..) => (None, |_| true),
        };
        let value = match field.map(|field| (field, fields.remove(field))) {
            None => Value::Null,
            Some((_, Some(value))) if is_valid(&value) => with_empty_lists(operation, value),
            Some((field, Some(_))) => {
                return malformed(&format!("`{field}` has another form than it should"));
            }
            Some((field, None)) => return malformed(&format!("the reply lacks `{field}`")),
        };
        // Reject fields that are not in the reply's schema, as Maelstrom does. For example, a program must not copy the
        // request's fields into its acknowledgement.
        let is_allowed = |name: &str, other: &Value| match (operation, name) {
            // These operations are not part of Maelstrom, so their replies may have extra fields.
            (Operation::Acquire | Operation::Get(..) | Operation::Propose(..), _) => true,
            // The `broadcast` and `g-set` workloads send the same read request, but expect different reply fields. A
            // reference solution cannot tell which workload is running if it has no data yet and `workload` is not
            // configured. A reply may therefore contain both fields, as long as they are empty.
            (Operation::Messages(_) | Operation::Elements(_), "messages" | "value") => {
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
        ReplyOutcome::Done(Self::Value(value))
    }
}

/// Returns whether the body of a reply shows a working system. An unmet condition does.
pub(crate) fn is_success(body: &str) -> bool {
    let body: Value = serde_json::from_str(body).unwrap_or_default();
    body["type"] != "error" || UNMET_CONDITION.iter().any(|code| body["code"] == *code)
}

/// Distinguishes an unmet condition, which is a regular answer to a conditional request, from a failure.
fn error_reply(
    operation: &Operation,
    code: u64,
    text: Option<&str>,
    context: ReplyContext,
) -> ErrorReply {
    let is_conditional = matches!(
        operation,
        Operation::Cas(..)
            | Operation::ReadExisting(_)
            | Operation::Get(..)
            | Operation::Acquire
            | Operation::Server(
                ServerOperation::Transfer(..)
                    | ServerOperation::Dequeue
                    | ServerOperation::Declared(..)
            )
            | Operation::Release
    );
    let releases_nothing = *operation == Operation::Release && !context.has_token;
    let message =
        || text.map_or_else(|| format!("error {code}"), |it| format!("error {code}: {it}"));
    // A program that is "temporarily unavailable" may be a healthy follower. From an adapter, it is a refused connection.
    if NO_ANSWER.contains(&code) && (context.is_from_adapter || code != 11) {
        ErrorReply::Unreachable(message())
    } else if is_conditional && UNMET_CONDITION.contains(&code)
        || releases_nothing && REFUSAL.contains(&code)
    {
        ErrorReply::Declined
    } else {
        ErrorReply::Failed(message())
    }
}

fn entries(value: &Value) -> Option<impl Iterator<Item = &Value>> {
    Some(value.as_object()?.values())
}

/// Returns whether the value is a list. `null` also counts, because Go encodes an empty list that way and Maelstrom
/// accepts it.
fn is_list(value: &Value) -> bool {
    value.is_array() || value.is_null()
}

/// Replaces `null` with an empty list wherever the reply should contain a list.
fn with_empty_lists(operation: &Operation, mut value: Value) -> Value {
    let fill = |list: &mut Value| {
        if list.is_null() {
            *list = Value::Array(Vec::new());
        }
    };
    match operation {
        Operation::Messages(_) | Operation::Elements(_) | Operation::Get(..) => fill(&mut value),
        Operation::Poll(_) | Operation::Drain(_) => {
            if let Some(logs) = value.as_object_mut() {
                logs.values_mut().for_each(fill);
            }
        }
        _ => {}
    }
    value
}

/// Returns whether the value maps keys to lists of `[offset, message]` pairs.
fn is_polled(value: &Value) -> bool {
    let is_pair = |pair: &Value| pair.as_array().is_some_and(|it| it.len() == 2 && it[0].is_u64());
    let are_pairs =
        |list: &Value| is_list(list) && list.as_array().into_iter().flatten().all(is_pair);
    entries(value).is_some_and(|mut lists| lists.all(are_pairs))
}

impl Hash for OperationResult {
    fn hash<H: Hasher>(&self, state: &mut H) {
        format!("{self:?}").hash(state);
    }
}

impl fmt::Debug for OperationResult {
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
    use crate::workloads::operation::ReadPhase;

    fn meaning(operation: &Operation, body: &str) -> String {
        match OperationResult::parse_reply(operation, body, ReplyContext::default()) {
            ReplyOutcome::Done(answer) => format!("{answer:?}"),
            ReplyOutcome::Refused(ErrorReply::Declined) => "declined".into(),
            ReplyOutcome::Refused(_) => "refused".into(),
            ReplyOutcome::Unknown(_) => "unknown".into(),
        }
    }

    #[test]
    fn a_reply_must_have_the_form_of_its_workload() {
        let messages = Operation::Messages(ReadPhase::Meanwhile);
        assert_eq!(meaning(&messages, r#"{"type":"read_ok","messages":[1,2]}"#), "[1,2]");
        assert_eq!(meaning(&Operation::Broadcast(1), r#"{"type":"broadcast_ok"}"#), "ok");
        assert_eq!(meaning(&messages, r#"{"type":"read_ok","messages":null}"#), "[]");
        let poll = r#"{"type":"poll_ok","msgs":{"0":null,"1":[[0,7]]}}"#;
        assert_eq!(meaning(&Operation::Poll(2), poll), r#"{"0":[],"1":[[0,7]]}"#);
        let repeats = meaning(&Operation::Broadcast(1), r#"{"type":"broadcast_ok","message":1}"#);
        assert!(repeats.starts_with("the reply should have no `message`: "), "{repeats}");
        let lacks = meaning(&messages, r#"{"type":"read_ok","value":[1]}"#);
        assert!(lacks.starts_with("the reply lacks `messages`: "), "{lacks}");
        let other = meaning(&Operation::Generate, r#"{"type":"echo_ok","id":1}"#);
        assert!(other.starts_with("the reply should have the type generate_ok"), "{other}");
    }

    #[test]
    fn a_reply_has_no_fields_beyond_its_schema() {
        let generated = |more| {
            meaning(&Operation::Generate, &format!(r#"{{"type":"generate_ok","id":1,{more}}}"#))
        };
        assert_eq!(generated(r#""msg_id":4"#), "1");
        assert!(generated(r#""note":1"#).starts_with("the reply should have no `note`: "));
        assert!(generated(r#""msg_id":null"#).starts_with("`msg_id` must be an integer"));
        let both = r#"{"type":"read_ok","messages":[1],"value":[1]}"#;
        let both = meaning(&Operation::Messages(ReadPhase::Finally), both);
        assert!(both.starts_with("the reply should have no `value`: "), "{both}");
        let get = r#"{"type":"get_ok","values":[1],"context":[2]}"#;
        assert_eq!(meaning(&Operation::Get(0, ReadPhase::Finally), get), "[1]");
    }

    #[test]
    fn only_an_answer_of_the_server_shows_that_it_is_alive() {
        let error = |code, is_from_adapter| {
            let context = ReplyContext { is_from_adapter, has_token: false };
            error_reply(&Operation::Read(0), code, None, context)
        };
        for code in [0, 11, 13] {
            assert!(matches!(error(code, true), ErrorReply::Unreachable(_)));
            assert_eq!(matches!(error(code, false), ErrorReply::Failed(_)), code == 11);
        }
        assert!(matches!(error(14, true), ErrorReply::Failed(_)));
    }

    #[test]
    fn a_release_without_a_token_may_be_refused() {
        let is_declined = |code, has_token| {
            let context = ReplyContext { is_from_adapter: false, has_token };
            error_reply(&Operation::Release, code, None, context) == ErrorReply::Declined
        };
        assert!(is_declined(11, false) && !is_declined(11, true) && !is_declined(10, false));
    }

    #[test]
    fn an_error_says_whether_the_operation_may_have_happened() {
        let cas = Operation::Cas(0, 1, 2);
        assert_eq!(meaning(&cas, r#"{"type":"error","code":22}"#), "declined");
        assert_eq!(meaning(&cas, r#"{"type":"error","code":11}"#), "refused");
        assert_eq!(meaning(&cas, r#"{"type":"error","code":13}"#), "unknown");
        assert_eq!(meaning(&Operation::Read(0), r#"{"type":"error","code":13}"#), "refused");
        let missing = r#"{"type":"error","code":20}"#;
        assert_eq!(meaning(&Operation::Read(0), missing), "ok");
        assert_eq!(meaning(&Operation::ReadExisting(0), missing), "declined");
        assert_eq!(meaning(&cas, missing), "declined");
        assert_eq!(meaning(&Operation::Write(0, 1), missing), "refused");
    }
}
