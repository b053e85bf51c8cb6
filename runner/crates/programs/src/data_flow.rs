//! Classifies the operations of the workloads by what they wrote and read.

use serde_json::Value;
use sim_core::history::DataFlow;

use crate::answer::OperationResult;
use crate::operation::{Access, Operation};

/// Returns what an operation wrote and read, given its result if it has one.
pub(crate) fn of(operation: &Operation, result: Option<&OperationResult>) -> DataFlow {
    let value = match result {
        Some(OperationResult::Value(value)) => Some(value),
        Some(OperationResult::Malformed(_)) | None => None,
    };
    let write = DataFlow::write(value.is_some());
    match operation {
        Operation::Server(operation) => operation.data_flow(value),
        Operation::Cas(..) if value.is_some() => write | DataFlow::read(true),
        Operation::Broadcast(_)
        | Operation::Insert(_)
        | Operation::Add(_)
        | Operation::Send(..)
        | Operation::Write(..)
        | Operation::Cas(..)
        | Operation::Put(..) => write,
        Operation::Messages(_)
        | Operation::Elements(_)
        | Operation::Poll(_)
        | Operation::Drain(_)
        | Operation::Read(_)
        | Operation::ReadExisting(_)
        | Operation::Get(..) => DataFlow::read(value.is_some_and(is_data)),
        // Additions can cancel out, so zero is as good a sum as any.
        Operation::Count(_) => DataFlow::read(value.is_some()),
        Operation::Txn(accesses) => {
            let found = |index: usize| value.is_some_and(|reply| is_data(&reply[index][2]));
            accesses.iter().enumerate().fold(
                DataFlow::OTHER,
                |flow, (index, access)| match access {
                    Access::Read(_) => flow | DataFlow::read(found(index)),
                    Access::Append(..) | Access::Write(..) => flow | write,
                },
            )
        }
        Operation::Echo(_)
        | Operation::EchoText(_)
        | Operation::Generate
        | Operation::Commit
        | Operation::Assign(_)
        | Operation::Acquire
        | Operation::Release
        | Operation::Propose(..) => DataFlow::OTHER,
    }
}

/// Whether a value differs from what an empty store returns.
fn is_data(value: &Value) -> bool {
    match value {
        Value::Null => false,
        Value::Array(elements) => !elements.is_empty(),
        Value::Object(logs) => logs.values().any(is_data),
        other => *other != 0,
    }
}
