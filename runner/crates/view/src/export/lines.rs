//! Exports a history as JSON Lines, with one object per operation in order of invocation. See
//! `docs/reference/exports.md`.

use std::ops::Not;

use serde::Serialize;
use serde_json::{Value as Json, json};
use sim_core::history::{Access, Value};
use sim_run::seed::history::{Operation, OperationStatus};

use super::exact;
use super::jepsen::is_transaction;
use super::maelstrom::MaelstromOperation;

/// A client operation in the JSON Lines export.
#[derive(Serialize)]
struct OperationRecord<'a> {
    id: String,
    client: String,
    #[serde(rename = "asked")]
    request: &'a str,
    outcome: &'static str,
    #[serde(rename = "told")]
    reply: Option<&'a str>,
    invoked_ns: Json,
    invoked_order: u64,
    ended_ns: Option<Json>,
    ended_order: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    reading: Option<StructuredOperation>,
    /// Whether `sim check` should skip this operation. Set when `reading` does not hold a structured description of the
    /// operation.
    #[serde(skip_serializing_if = "Not::not")]
    sim_skip: bool,
}

/// An operation split into its function, object, argument and result.
#[derive(Serialize)]
struct StructuredOperation {
    function: &'static str,
    object: Option<Json>,
    given: Json,
    /// The value that a read returned; it may be `null`.
    #[serde(skip_serializing_if = "Option::is_none")]
    found: Option<Json>,
    declined: bool,
    /// The reads and writes of a transaction.
    #[serde(skip_serializing_if = "Option::is_none")]
    steps: Option<Json>,
    #[serde(rename = "final", skip_serializing_if = "Not::not")]
    is_final: bool,
}

impl StructuredOperation {
    fn of(operation: &Operation) -> Option<Self> {
        let reading = operation.reading.as_ref()?;
        let accesses = reading.accesses.as_ref().filter(|_| is_transaction(reading));
        Some(Self {
            function: reading.function,
            object: reading.object.as_ref().map(json),
            given: json(&reading.given),
            found: reading.found.as_ref().map(json),
            declined: reading.declined,
            steps: accesses.map(|accesses| accesses.iter().map(step).collect()),
            is_final: false,
        })
    }

    fn of_maelstrom(operation: &Operation) -> Option<Self> {
        let MaelstromOperation { function, is_final, key, invoked, returned } =
            MaelstromOperation::of(operation)?;
        let (mut given, mut found, mut steps) = (exactly(invoked), returned.map(exactly), None);
        if function == "txn" {
            // If the reply is malformed, keep the transaction's writes, because they may have taken effect. Drop its
            // reads, because they have no results to check.
            let is_malformed = operation.how == OperationStatus::Ok && found.is_none();
            let mut requested = given.take();
            if let (true, Json::Array(steps)) = (is_malformed, &mut requested) {
                steps.retain(|step| step[0] != "r");
            }
            steps = Some(found.take().unwrap_or(requested));
        }
        Some(Self { function, object: key, given, found, declined: false, steps, is_final })
    }
}

/// Formats the history, with one operation per line.
pub(super) fn history(history: &[Operation], is_maelstrom: bool) -> String {
    let lines = history.iter().map(|operation| {
        let reading = if is_maelstrom {
            StructuredOperation::of_maelstrom(operation)
        } else {
            StructuredOperation::of(operation)
        };
        let line = OperationRecord {
            id: operation.id.to_string(),
            client: operation.client().to_string(),
            request: &operation.request,
            outcome: operation.how.word(),
            reply: operation.reply.as_deref(),
            invoked_ns: exact(operation.invoked.time.as_nanos()),
            invoked_order: operation.invoked.order,
            ended_ns: operation.ended.map(|moment| exact(moment.time.as_nanos())),
            ended_order: operation.ended.map(|moment| moment.order),
            sim_skip: reading.is_none(),
            reading,
        };
        serde_json::to_string(&line).expect("strings and numbers always serialize") + "\n"
    });
    lines.collect()
}

fn step(access: &Access) -> Json {
    match access {
        Access::Read { object, found } => json!(["r", json(object), found.as_ref().map(json)]),
        Access::Write { object, value } => json!(["w", json(object), json(value)]),
        Access::Append { object, value } => json!(["append", json(object), json(value)]),
    }
}

/// Applies [`exact`] to every number in a JSON value.
fn exactly(value: Json) -> Json {
    match value {
        Json::Array(items) => items.into_iter().map(exactly).collect(),
        Json::Object(fields) => fields.into_iter().map(|(key, it)| (key, exactly(it))).collect(),
        value => value.as_u64().map_or(value, exact),
    }
}

fn json(value: &Value) -> Json {
    match value {
        Value::Nil => Json::Null,
        Value::Number(number) => exact(*number),
        Value::Name(name) => Json::from(name.as_str()),
        Value::List(values) => values.iter().map(json).collect(),
    }
}
