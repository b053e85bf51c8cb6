//! Passes the history of a run to the checkers that `sim check` uses, and converts their findings to evidence.

use std::collections::BTreeMap;

use serde_json::Value;
use sim_core::history::Outcome;
use sim_core::internal::check::consistency::CommitStatus;
use sim_core::report::Evidence;
use sim_histories::recorder::{Datum, HistoryRecorder, Payload, Step};
use sim_histories::{HistoryError, RecordedHistory, ViolationExplanation};

use super::finals::FinalReadFilter;
use super::{HistoryEntry, describe, result};
use crate::workloads::answer::OperationResult;
use crate::workloads::operation::Operation;
use crate::workloads::wide;

/// The placeholder result for a read of a key that does not exist. We cannot use `nil`, because the checker, like
/// Knossos, lets `nil` match any value.
pub(super) const NOTHING: &str = "nothing";

/// Converts operations to the history that Jepsen would have recorded.
pub(super) fn record(
    operations: &[&HistoryEntry],
    is_final: FinalReadFilter<'_>,
) -> Result<RecordedHistory, HistoryError> {
    let mut moments = BTreeMap::new();
    for &operation in operations {
        moments.insert(operation.invoked.order, (operation, false));
        if let Some(ended) = operation.ended {
            moments.insert(ended.order, (operation, true));
        }
    }
    let mut recorder = HistoryRecorder::default();
    // In a Jepsen history, a process is never used again after an operation with an unknown outcome. A simulated client
    // does keep running, so give it a new process number when that happens.
    let mut processes: BTreeMap<u32, u32> = BTreeMap::new();
    let mut next = 0;
    for (operation, is_return) in moments.into_values() {
        let process = *processes.entry(operation.id.client.0).or_insert_with(|| {
            next += 1;
            next
        });
        let status = is_return.then_some(match operation.outcome {
            Outcome::Ok(OperationResult::Value(_)) => CommitStatus::Committed,
            Outcome::Refused => CommitStatus::Undone,
            Outcome::Unknown | Outcome::Ok(OperationResult::Malformed(_)) => CommitStatus::Unknown,
        });
        if status == Some(CommitStatus::Unknown) {
            processes.remove(&operation.id.client.0);
        }
        let payload = payload(&operation.request, result(operation).filter(|_| is_return));
        recorder.add(process, operation.id, status, &payload, is_final(operation))?;
    }
    recorder.finish()
}

/// Converts a violation into evidence whose text lists the operations involved.
pub(super) fn evidence(
    operations: &[&HistoryEntry],
    history: &RecordedHistory,
    why: &ViolationExplanation,
) -> Evidence {
    let requests = || why.operations.iter().filter_map(|it| history.request_at(it.line));
    let mut text = format!("{}: {}", why.anomaly, why.because.join("\n"));
    for entry in requests().filter_map(|id| operations.iter().find(|entry| entry.id == id)) {
        text.extend(["\n  ", &describe(entry)]);
    }
    // A group of failures is named without Adya's code, such as the `(G1b)` in `intermediate read (G1b)`.
    let name = why.anomaly.split_once(" (G").map_or(&*why.anomaly, |(name, _)| name);
    Evidence::anomaly(name.to_owned(), text).with_requests(requests())
}

/// Returns the contents of an operation's completion if there is a `result`, and otherwise those of its invocation.
fn payload(operation: &Operation, result: Option<&Value>) -> Payload {
    use Datum::{List, Number};
    let name = |name: &str| Datum::Scalar(name.into());
    let result_or_nil = || result.map_or(Datum::Nil, datum);
    let keyed = |key: u32, value| List(vec![Number(key.into()), value]);
    // The keys of a JSON object are strings, so that is how a poll names its partitions.
    let partition = |key: u32| datum(&key.to_string().into());
    let (function, value) = match *operation {
        // Wrap the echoed value in a map, because the checker expects the whole reply body, which is what Maelstrom
        // records.
        Operation::Echo(_) | Operation::EchoText(_) => match result {
            Some(echo) => ("echo", Datum::Map(vec![[name(":echo"), datum(echo)]])),
            None => ("echo", datum(&Value::from(operation)["echo"])),
        },
        Operation::Generate => ("generate", result_or_nil()),
        Operation::Broadcast(value) => ("broadcast", Number(value)),
        Operation::Insert(value) => ("add", Number(value)),
        Operation::Add(delta) => ("add", datum(&delta.into())),
        Operation::Messages(_) | Operation::Elements(_) | Operation::Count(_) => {
            ("read", result_or_nil())
        }
        Operation::Send(key, value) => {
            let message =
                result.map_or(Number(value), |offset| List(vec![datum(offset), Number(value)]));
            ("send", List(vec![List(vec![name(":send"), partition(key), message])]))
        }
        Operation::Poll(_) | Operation::Drain(_) => {
            let step = std::iter::once(name(":poll")).chain(result.map(datum));
            ("poll", List(vec![List(step.collect())]))
        }
        Operation::Assign(keys) => ("assign", List((0..keys).map(partition).collect())),
        Operation::Read(key) | Operation::ReadExisting(key) => match result {
            Some(Value::Null) => ("read", keyed(key, name(NOTHING))),
            _ => ("read", keyed(key, result_or_nil())),
        },
        Operation::Write(key, value) => ("write", keyed(key, Number(value))),
        Operation::Cas(key, from, to) => ("cas", keyed(key, List(vec![Number(from), Number(to)]))),
        Operation::Txn(_) => {
            let steps = result.map_or_else(|| steps(&Value::from(operation)["txn"]), steps);
            // An invalid reply has no steps, and so does not match its request.
            return Payload::Transaction(steps.unwrap_or_default());
        }
        Operation::Server(operation) => {
            let (function, given) =
                operation.invocation().expect("only banks and queues are checked");
            (function, datum(result.filter(|_| given.is_null()).unwrap_or(&given)))
        }
        Operation::Commit
        | Operation::Acquire
        | Operation::Release
        | Operation::Get(..)
        | Operation::Put(..)
        | Operation::Propose(..) => {
            unreachable!("no checker of `sim check` is about {operation:?}")
        }
    };
    Payload::Call(function, value)
}

/// Returns the steps of a transaction, or `None` if one of them is not a read, a write or an append.
pub(super) fn steps(transaction: &Value) -> Option<Vec<Step>> {
    let step = |step: &Value| {
        let (key, value) = (datum(&step[1]), datum(&step[2]));
        match step[0].as_str()? {
            "r" | "read" => Some(Step::Read(key, value)),
            "w" | "write" => Some(Step::Write(key, value)),
            "append" => Some(Step::Append(key, value)),
            _ => None,
        }
    };
    transaction.as_array()?.iter().map(step).collect()
}

fn datum(value: &Value) -> Datum {
    if let Some(digits) = wide::digits(value) {
        return Datum::Scalar(digits.into());
    }
    match value {
        Value::Null => Datum::Nil,
        Value::Array(items) => Datum::List(items.iter().map(datum).collect()),
        Value::Object(entries) => {
            let entry = |(key, value): (&String, _)| [datum(&key.as_str().into()), datum(value)];
            Datum::Map(entries.iter().map(entry).collect())
        }
        other => other.as_u64().map_or_else(|| Datum::Scalar(other.to_string()), Datum::Number),
    }
}
