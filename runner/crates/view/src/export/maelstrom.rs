//! Exports the operations of Maelstrom workloads in Maelstrom's own history format.
//!
//! Programs can reply with arbitrary JSON. The `sim-programs` crate therefore stores two JSON strings in each
//! operation's `reading` field: the `:value` of the invocation and the `:value` of the completion.

use std::collections::BTreeSet;

use serde_json::Value as Json;
use sim_core::history::Value;
use sim_run::seed::history::{Operation, OperationStatus};

use super::edn::{EdnValue, is_keyword};
use super::jepsen::{ABSENT, HistoryWriter, JepsenOperation};

/// The protocols whose client operations are exported in Maelstrom's history format.
pub(super) const PROTOCOLS: [&str; 2] = ["maelstrom", "linux"];

/// An operation of a Maelstrom workload.
pub(super) struct MaelstromOperation {
    pub(super) function: &'static str,
    /// Whether this is a read of the final state, which Maelstrom marks with `:final?`.
    pub(super) is_final: bool,
    /// The key of a `lin-kv` operation, which has been removed from `invoked` and `returned`.
    pub(super) key: Option<Json>,
    pub(super) invoked: Json,
    /// The result, or `None` if the reply was missing or malformed.
    pub(super) returned: Option<Json>,
}

impl MaelstromOperation {
    /// Decodes the JSON argument and result of an operation. Returns `None` if it has no structured representation.
    pub(super) fn of(operation: &Operation) -> Option<Self> {
        let reading = operation.reading.as_ref()?;
        let json = |value: &Value| serde_json::from_str::<Json>(&value.to_string()).ok();
        let is_final = reading.function == "final-read";
        let function = if is_final { "read" } else { reading.function };
        let (mut invoked, mut returned) =
            (json(&reading.given)?, reading.found.as_ref().and_then(json));
        let mut key = None;
        if matches!(function, "read" | "write" | "cas") && invoked.is_array() {
            key = Some(invoked[0].clone());
            invoked = invoked[1].clone();
            returned = returned.map(|pair| pair[1].clone());
        }
        Some(Self { function, is_final, key, invoked, returned })
    }

    fn to_jepsen(&self) -> JepsenOperation {
        let written = |value: EdnValue| match &self.key {
            Some(key) => EdnValue::Vector(vec![edn(key), value]),
            None => value,
        };
        let value = |value: &Json| match (self.function, value) {
            ("txn" | "send" | "poll", Json::Array(steps)) => {
                EdnValue::Vector(steps.iter().map(step).collect())
            }
            _ => edn(value),
        };
        let returned = match &self.returned {
            Some(Json::Null) if self.key.is_some() => EdnValue::keyword(ABSENT),
            returned => value(returned.as_ref().unwrap_or(&self.invoked)),
        };
        JepsenOperation {
            is_final: self.is_final,
            ..JepsenOperation::new(
                self.function,
                None,
                written(value(&self.invoked)),
                written(returned),
            )
        }
    }
}

/// Formats the history as EDN. Every operation must have a structured representation in its `reading` field.
pub(super) fn text(mut history: Vec<Operation>) -> String {
    let call =
        |operation: &Operation| MaelstromOperation::of(operation).expect("the reading is JSON");
    let mut lines = HistoryWriter::default();
    let mut registers = BTreeSet::new();
    for operation in &mut history {
        let MaelstromOperation { key, returned, .. } = call(operation);
        // Mark the outcome as unknown if the reply is malformed, because such a reply does not show whether the
        // operation took effect.
        if operation.how == OperationStatus::Ok && returned.is_none() {
            operation.how = OperationStatus::Unknown;
        }
        if let Some(key) = key.filter(|key| registers.insert(key.to_string())) {
            lines.initialise(None, &EdnValue::Vector(vec![edn(&key), EdnValue::keyword(ABSENT)]));
        }
    }
    lines.extend(&history, |operation| call(operation).to_jepsen());
    lines.text
}

/// Converts one step of a transaction to EDN, turning its first element into a keyword, as in `[:append 0 7]`.
fn step(step: &Json) -> EdnValue {
    match step.as_array().map(Vec::as_slice) {
        Some([Json::String(kind), rest @ ..]) => {
            EdnValue::Vector([name(kind)].into_iter().chain(rest.iter().map(edn)).collect())
        }
        _ => edn(step),
    }
}

fn name(name: &str) -> EdnValue {
    if is_keyword(name) { EdnValue::keyword(name) } else { EdnValue::Text(name.to_owned()) }
}

fn edn(value: &Json) -> EdnValue {
    match value {
        Json::Null => EdnValue::Nil,
        Json::String(text) => EdnValue::Text(text.clone()),
        Json::Array(items) => EdnValue::Vector(items.iter().map(edn).collect()),
        Json::Object(fields) => {
            EdnValue::Map(fields.iter().map(|(key, value)| [name(key), edn(value)]).collect())
        }
        Json::Bool(_) | Json::Number(_) => {
            value.as_u64().map_or_else(|| EdnValue::Literal(value.to_string()), EdnValue::Number)
        }
    }
}

#[cfg(test)]
mod tests {
    use sim_core::history::{GenericOperation, HistoryTimestamp};
    use sim_core::{ClientId, RequestId, Time};

    use super::*;

    /// Exports one operation, and returns the line that records its completion, starting at the `:type` key.
    fn completion(
        function: &'static str,
        given: &str,
        found: Option<&str>,
        how: OperationStatus,
    ) -> String {
        let json = |text: &str| Value::Name(text.to_owned());
        let (given, found) = (json(given), found.map(json));
        let reading = GenericOperation {
            function,
            object: None,
            given,
            found,
            declined: false,
            accesses: None,
        };
        let text = text(vec![Operation {
            id: RequestId { client: ClientId(0), number: 1 },
            request: String::new(),
            invoked: HistoryTimestamp { time: Time::ZERO, order: 1 },
            ended: Some(HistoryTimestamp { time: Time::ZERO, order: 2 }),
            how,
            reply: None,
            reading: Some(reading),
        }]);
        text.rsplit_once(":type :").expect("the history has a completion").1.trim_end().to_owned()
    }

    #[test]
    fn a_read_of_a_missing_key_returns_a_value_that_checkers_compare() {
        let read = completion("read", "[3,null]", Some("[3,null]"), OperationStatus::Ok);
        assert_eq!(read, "ok, :f :read, :value [3 :absent]}");
    }

    #[test]
    fn a_timeout_and_a_malformed_reply_have_an_unknown_outcome() {
        for how in [OperationStatus::Unknown, OperationStatus::Ok] {
            assert_eq!(completion("write", "[3,7]", None, how), "info, :f :write, :value [3 7]}");
        }
    }

    #[test]
    fn any_json_that_a_program_returns_becomes_edn() {
        let id = completion(
            "generate",
            "null",
            Some(r#"{"a b":[-1,2.5,true],"n":"x\"y"}"#),
            OperationStatus::Ok,
        );
        assert_eq!(id, r#"ok, :f :generate, :value {"a b" [-1 2.5 true], :n "x\"y"}}"#);
    }
}
