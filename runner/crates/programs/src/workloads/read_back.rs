//! Tells the ending of a run what each operation wrote, and which request reads it back.

use std::collections::BTreeSet;

use serde_json::Value as Json;
use sim_core::history::Value;
use sim_core::subject::DataAccess;
use sim_core::subject::DataEffect::{Adds, Changes, Increments, Reads, Sets};

use crate::workloads::answer::OperationResult;
use crate::workloads::operation::{Access, Operation, ReadPhase, ServerOperation};
use crate::workloads::wide;

// The kinds of objects. Each workload has its own, because its programs only implement that workload's read.
const MESSAGES: &str = "messages";
const SET: &str = "set";
const COUNTER: &str = "counter";
const ACCOUNTS: &str = "accounts";
const QUEUE: &str = "queue";
const REGISTER: &str = "register";
const TRANSACTION_KEY: &str = "key";
const SIBLINGS: &str = "siblings";
const LOG: &str = "log";

fn named(kind: &str) -> Value {
    Value::Name(kind.into())
}

fn keyed(kind: &str, key: u32) -> Value {
    Value::List(vec![named(kind), Value::Number(key.into())])
}

/// Returns what an operation reads and writes.
pub(crate) fn accesses(operation: &Operation, result: Option<&OperationResult>) -> Vec<DataAccess> {
    use ServerOperation::{Action, Balances, Declared, Dequeue, Drain, Enqueue, Transfer};
    let reply = match result {
        Some(OperationResult::Value(reply)) => Some(reply),
        Some(OperationResult::Malformed(_)) | None => None,
    };
    let read = || Reads(reply.map(convert));
    let (object, effect) = match *operation {
        Operation::Broadcast(message) => (named(MESSAGES), Adds(Value::Number(message))),
        Operation::Messages(_) => (named(MESSAGES), read()),
        Operation::Insert(element) => (named(SET), Adds(Value::Number(element))),
        Operation::Elements(_) => (named(SET), read()),
        Operation::Add(amount) => (named(COUNTER), Increments(amount)),
        Operation::Count(_) => (named(COUNTER), read()),
        Operation::Server(Transfer(..)) => (named(ACCOUNTS), Changes),
        Operation::Server(Balances) => (named(ACCOUNTS), read()),
        Operation::Server(Enqueue(_)) => (named(QUEUE), Changes),
        Operation::Server(Drain) => (named(QUEUE), read()),
        Operation::Write(key, value) | Operation::Cas(key, _, value) => {
            (keyed(REGISTER, key), Sets(Value::Number(value)))
        }
        Operation::Read(key) | Operation::ReadExisting(key) => (keyed(REGISTER, key), read()),
        Operation::Put(key, value) => (keyed(SIBLINGS, key), Sets(Value::Number(value))),
        Operation::Get(key, _) => (keyed(SIBLINGS, key), read()),
        Operation::Send(key, _) => (keyed(LOG, key), Changes),
        Operation::Drain(keys) => {
            let found = |key: u32| reply.map(|logs| convert(&logs[key.to_string()]));
            return (0..keys)
                .map(|key| DataAccess::new(keyed(LOG, key), Reads(found(key))))
                .collect();
        }
        Operation::Txn(ref steps) => return of_transaction(steps, reply),
        // A poll or a dequeue only shows a part of its object, and the others store nothing that can be read.
        Operation::Poll(_)
        | Operation::Server(Dequeue | Declared(..) | Action(_))
        | Operation::Echo(_)
        | Operation::EchoText(_)
        | Operation::Generate
        | Operation::Commit
        | Operation::Assign(_)
        | Operation::Acquire
        | Operation::Release
        | Operation::Propose(..) => return Vec::new(),
    };
    vec![DataAccess::new(object, effect)]
}

/// Leaves out the reads that follow the transaction's own write, which do not show what is stored.
fn of_transaction(steps: &[Access], reply: Option<&Json>) -> Vec<DataAccess> {
    let mut written = BTreeSet::new();
    let access = |(index, step): (usize, &Access)| {
        let (key, effect) = match *step {
            Access::Read(key) if written.contains(&key) => return None,
            Access::Read(key) => (key, Reads(reply.map(|steps| convert(&steps[index][2])))),
            Access::Append(key, value) => (key, Adds(Value::Number(value))),
            Access::Write(key, value) => (key, Sets(Value::Number(value))),
        };
        if !matches!(effect, Reads(_)) {
            written.insert(key);
        }
        Some(DataAccess::new(keyed(TRANSACTION_KEY, key), effect))
    };
    steps.iter().enumerate().filter_map(access).collect()
}

fn convert(value: &Json) -> Value {
    match value {
        Json::Null => Value::Nil,
        Json::Array(items) => Value::List(items.iter().map(convert).collect()),
        other => other.as_u64().map_or_else(|| Value::Name(wide::print(other)), Value::Number),
    }
}

/// Returns the request that reads one of the objects of [`accesses`] while the nodes may still be converging.
pub(crate) fn request(object: &Value) -> Option<Operation> {
    read(object, ReadPhase::Meanwhile)
}

/// Returns the final read of an object, if its workload tells such reads from others.
pub(crate) fn final_request(object: &Value) -> Option<Operation> {
    read(object, ReadPhase::Finally).filter(|read| Some(read) != request(object).as_ref())
}

fn read(object: &Value, phase: ReadPhase) -> Option<Operation> {
    let (kind, key) = match object {
        Value::Name(kind) => (kind, 0),
        Value::List(parts) => match parts.as_slice() {
            [Value::Name(kind), Value::Number(key)] => (kind, u32::try_from(*key).ok()?),
            _ => return None,
        },
        Value::Nil | Value::Number(_) => return None,
    };
    Some(match kind.as_str() {
        MESSAGES => Operation::Messages(phase),
        SET => Operation::Elements(phase),
        COUNTER => Operation::Count(phase),
        ACCOUNTS => Operation::Server(ServerOperation::Balances),
        QUEUE => Operation::Server(ServerOperation::Drain),
        REGISTER => Operation::Read(key),
        TRANSACTION_KEY => Operation::Txn(vec![Access::Read(key)]),
        SIBLINGS => Operation::Get(key, phase),
        LOG => Operation::Drain(key.checked_add(1)?),
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use serde_json::json;
    use sim_core::subject::DataEffect;

    use super::*;

    fn effects(text: &str, reply: Json) -> Vec<DataEffect> {
        let found = accesses(&Operation::from_script(text), Some(&OperationResult::Value(reply)));
        found.into_iter().map(|access| access.effect).collect()
    }

    #[test]
    fn each_write_is_read_back_by_a_request_of_its_own_workload() {
        for (write, read) in [
            ("broadcast 7", "messages"),
            ("insert 7", "elements"),
            ("add -1", "count"),
            ("transfer 0 1 5", "balances"),
            ("enqueue 7", "drain"),
            ("write 2 7", "read 2"),
            ("cas 2 7 8", "read 2"),
            ("put 2 7", "get 2"),
            ("send 2 7", "drain 3"),
            (r#"txn [["append",90,7]]"#, r#"txn [["r",90,null]]"#),
            (r#"txn [["w",2,7]]"#, r#"txn [["r",2,null]]"#),
        ] {
            let written = accesses(&Operation::from_script(write), None).remove(0);
            assert!(!written.is_read(), "{write}");
            assert_eq!(request(&written.object), Some(Operation::from_script(read)));
            let expected = DataAccess::new(written.object, Reads(None));
            assert!(accesses(&Operation::from_script(read), None).contains(&expected), "{read}");
        }
    }

    #[test]
    fn a_transaction_does_not_confirm_its_own_write() {
        let reply = json!([["r", 0, null], ["append", 0, 7], ["r", 0, [7]]]);
        let found = effects(r#"txn [["r",0,null],["append",0,7],["r",0,null]]"#, reply);
        assert_eq!(found, [Reads(Some(Value::Nil)), Adds(Value::Number(7))]);
    }
}
