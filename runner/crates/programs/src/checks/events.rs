//! Converts the history of a run to Jepsen's format, so that it can be passed to the same checkers that `sim check`
//! uses.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use serde_json::Value;
use sim_core::RequestId;
use sim_core::history::Outcome;
use sim_core::report::Evidence;
use sim_histories::ViolationExplanation;

use super::finals::FinalReadFilter;
use super::{HistoryEntry, describe, result};
use crate::answer::OperationResult;
use crate::operation::{Access, Operation};
use crate::wide;

/// The placeholder result for a read of a key that does not exist. We cannot use `nil`, because the checker, like
/// Knossos, lets `nil` match any value.
pub(super) const NOTHING: &str = "nothing";

/// A history in Jepsen's format with one event per line, and a map from lines back to operations.
#[derive(Default)]
pub(super) struct JepsenHistory {
    pub(super) text: String,
    lines: Vec<(RequestId, String)>,
}

impl JepsenHistory {
    pub(super) fn of(operations: &[&HistoryEntry], is_final: FinalReadFilter<'_>) -> Self {
        let mut moments = BTreeMap::new();
        for &operation in operations {
            moments.insert(operation.invoked.order, (operation, false));
            if let Some(ended) = operation.ended {
                moments.insert(ended.order, (operation, true));
            }
        }
        let mut events = Self::default();
        // In a Jepsen history, a process is never used again after an operation with an unknown outcome. A simulated
        // client does keep running, so give it a new process number when that happens.
        let mut processes: BTreeMap<u32, u32> = BTreeMap::new();
        let mut next = 0;
        for (operation, is_return) in moments.into_values() {
            let process = *processes.entry(operation.id.client.0).or_insert_with(|| {
                next += 1;
                next
            });
            let kind = match (&operation.outcome, is_return) {
                (_, false) => "invoke",
                (Outcome::Ok(OperationResult::Value(_)), true) => "ok",
                (Outcome::Refused, true) => "fail",
                (Outcome::Unknown | Outcome::Ok(OperationResult::Malformed(_)), true) => {
                    processes.remove(&operation.id.client.0);
                    "info"
                }
            };
            let result = result(operation).filter(|_| is_return);
            let (function, value) = function_and_value(&operation.asked, result);
            let last = if is_final(operation) { ", :final? true" } else { "" };
            writeln!(
                events.text,
                "{{:process {process}, :type :{kind}, :f :{function}, :value {value}{last}}}"
            )
            .expect("writing to a string cannot fail");
            events.lines.push((operation.id, describe(operation)));
        }
        events
    }

    /// Converts a violation into evidence whose text lists the operations involved.
    pub(super) fn evidence(&self, why: &ViolationExplanation) -> Evidence {
        let reasons: Vec<String> =
            why.because.iter().map(|reason| self.with_request_ids(reason)).collect();
        let mut text = format!("{}: {}", why.anomaly, reasons.join("\n"));
        for operation in &why.operations {
            let evidence =
                self.line(operation.line).map_or(&operation.words, |(_, evidence)| evidence);
            write!(text, "\n  {evidence}").expect("writing to a string cannot fail");
        }
        // A group of failures is named without Adya's code, such as the `(G1b)` in `intermediate read (G1b)`.
        let name = why.anomaly.split_once(" (G").map_or(&*why.anomaly, |(name, _)| name);
        let lines = why.operations.iter().filter_map(|operation| self.line(operation.line));
        Evidence::anomaly(name.to_owned(), text).with_requests(lines.map(|(id, _)| *id))
    }

    /// Returns the operation on the given 1-based line.
    fn line(&self, number: u64) -> Option<&(RequestId, String)> {
        self.lines.get(usize::try_from(number).ok()?.checked_sub(1)?)
    }

    /// Replaces references such as `line 3` in a message with request IDs.
    pub(super) fn with_request_ids(&self, reason: &str) -> String {
        let mut parts = reason.split("line ");
        let mut text = parts.next().unwrap_or_default().to_owned();
        for part in parts {
            let digits = part.bytes().take_while(u8::is_ascii_digit).count();
            match part[..digits].parse().ok().and_then(|number| self.line(number)) {
                Some((id, _)) => write!(text, "{id}{}", &part[digits..])
                    .expect("writing to a string cannot fail"),
                None => text.extend(["line ", part]),
            }
        }
        text
    }
}

/// Returns the `:f` and `:value` fields of the Jepsen event for an operation, formatted as EDN.
fn function_and_value(operation: &Operation, result: Option<&Value>) -> (&'static str, String) {
    let result_or_nil = || result.map_or_else(|| "nil".into(), edn);
    let keyed = |key: u32, value: String| format!("[{key} {value}]");
    match operation {
        // Wrap the echoed value in a map, because the checker expects the whole reply body, which is what Maelstrom
        // records.
        Operation::Echo(_) | Operation::EchoText(_) => match result {
            Some(echo) => ("echo", format!("{{:echo {}}}", edn(echo))),
            None => ("echo", edn(&Value::from(operation)["echo"])),
        },
        Operation::Generate => ("generate", result_or_nil()),
        Operation::Broadcast(value) => ("broadcast", value.to_string()),
        Operation::Insert(value) => ("add", value.to_string()),
        Operation::Add(delta) => ("add", delta.to_string()),
        Operation::Messages(_) | Operation::Elements(_) | Operation::Count(_) => {
            ("read", result_or_nil())
        }
        Operation::Send(key, value) => {
            let value =
                result.map_or_else(|| value.to_string(), |offset| format!("[{offset} {value}]"));
            ("send", format!("[[:send \"{key}\" {value}]]"))
        }
        Operation::Poll(_) | Operation::Drain(_) => (
            "poll",
            result.map_or_else(|| "[[:poll]]".into(), |logs| format!("[[:poll {}]]", edn(logs))),
        ),
        Operation::Assign(keys) => {
            let keys: Vec<String> = (0..*keys).map(|key| format!("\"{key}\"")).collect();
            ("assign", format!("[{}]", keys.join(" ")))
        }
        Operation::Read(key) | Operation::ReadExisting(key) => match result {
            Some(Value::Null) => ("read", keyed(*key, NOTHING.into())),
            _ => ("read", keyed(*key, result_or_nil())),
        },
        Operation::Write(key, value) => ("write", keyed(*key, value.to_string())),
        Operation::Cas(key, from, to) => ("cas", keyed(*key, format!("[{from} {to}]"))),
        Operation::Txn(accesses) => {
            ("txn", result.map_or_else(|| transaction(accesses), transaction_result))
        }
        Operation::Server(operation) => {
            let (function, given) =
                operation.invocation().expect("only banks and queues are checked");
            (function, edn(result.filter(|_| given.is_null()).unwrap_or(&given)))
        }
        Operation::Commit
        | Operation::Acquire
        | Operation::Release
        | Operation::Get(..)
        | Operation::Put(..)
        | Operation::Propose(..) => {
            unreachable!("no checker of `sim check` is about {operation:?}")
        }
    }
}

fn transaction(accesses: &[Access]) -> String {
    let access = |access: &Access| match access {
        Access::Read(key) => format!("[:r {key} nil]"),
        Access::Append(key, value) => format!("[:append {key} {value}]"),
        Access::Write(key, value) => format!("[:w {key} {value}]"),
    };
    format!("[{}]", accesses.iter().map(access).collect::<Vec<_>>().join(" "))
}

/// Converts the transaction in a reply to EDN.
fn transaction_result(result: &Value) -> String {
    let accesses = result.as_array().map(Vec::as_slice).unwrap_or_default();
    let access = |access: &Value| {
        let name = access[0].as_str().unwrap_or("unknown");
        format!("[:{name} {} {}]", edn(&access[1]), edn(&access[2]))
    };
    format!("[{}]", accesses.iter().map(access).collect::<Vec<_>>().join(" "))
}

/// Converts JSON to EDN.
fn edn(value: &Value) -> String {
    if let Some(digits) = wide::digits(value) {
        return digits.into();
    }
    match value {
        Value::Null => "nil".into(),
        Value::Array(items) => {
            format!("[{}]", items.iter().map(edn).collect::<Vec<_>>().join(" "))
        }
        Value::Object(entries) => {
            let entry = |(key, value): (&String, &Value)| {
                format!("{} {}", Value::from(key.as_str()), edn(value))
            };
            format!("{{{}}}", entries.iter().map(entry).collect::<Vec<_>>().join(" "))
        }
        other => other.to_string(),
    }
}
