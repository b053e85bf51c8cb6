//! Counts what the checker of each workload verified. The workloads of `sim check` are counted by the same code.

use std::collections::BTreeSet;

use serde_json::Value;
use sim_core::check::Verified;
use sim_histories::Model;

use super::{HistoryEntry, events, result};
use crate::workloads::operation::{Access, Operation, ServerOperation};

/// Counts what a checker verified in a history that it accepted.
pub(super) type VerifiedCounter = fn(&[HistoryEntry]) -> Verified;

pub(crate) fn registers(history: &[HistoryEntry]) -> Verified {
    use Operation::{Cas, Read, ReadExisting, Write};
    count(history, Model::CasRegister, |entry| {
        matches!(entry.request, Read(_) | ReadExisting(_) | Write(..) | Cas(..))
    })
}

pub(crate) fn transactions(history: &[HistoryEntry]) -> Verified {
    let is_append = |access: &Access| matches!(access, Access::Append(..));
    let appends = |entry: &HistoryEntry| matches!(&entry.request, Operation::Txn(all) if all.iter().any(is_append));
    let model = if history.iter().any(appends) { Model::ListAppend } else { Model::RwRegister };
    count(history, model, |entry| matches!(entry.request, Operation::Txn(_)))
}

pub(crate) fn messages(history: &[HistoryEntry]) -> Verified {
    set(
        history,
        |it| matches!(it, Operation::Broadcast(_)),
        |it| matches!(it, Operation::Messages(_)),
    )
}

pub(crate) fn elements(history: &[HistoryEntry]) -> Verified {
    set(history, |it| matches!(it, Operation::Insert(_)), |it| matches!(it, Operation::Elements(_)))
}

pub(crate) fn counter(history: &[HistoryEntry]) -> Verified {
    count(history, workload("pn-counter"), |entry| {
        matches!(entry.request, Operation::Add(_) | Operation::Count(_))
    })
}

pub(crate) fn logs(history: &[HistoryEntry]) -> Verified {
    count(history, workload("kafka"), |entry| {
        matches!(entry.request, Operation::Send(..) | Operation::Poll(_) | Operation::Drain(_))
    })
}

pub(super) fn bank(history: &[HistoryEntry]) -> Verified {
    use ServerOperation::{Balances, Transfer};
    count(history, workload("bank"), |entry| {
        matches!(entry.request, Operation::Server(Transfer(..) | Balances))
    })
}

pub(super) fn queue(history: &[HistoryEntry]) -> Verified {
    use ServerOperation::{Dequeue, Drain, Enqueue};
    count(history, workload("total-queue"), |entry| {
        matches!(entry.request, Operation::Server(Enqueue(_) | Dequeue | Drain))
    })
}

pub(crate) fn siblings(history: &[HistoryEntry]) -> Verified {
    let (mut verified, mut written, mut read) =
        (Verified::NOTHING, BTreeSet::new(), BTreeSet::new());
    for entry in history {
        match entry.request {
            Operation::Put(key, value) => {
                verified.count_write(result(entry).is_some());
                written.insert((key, value));
            }
            Operation::Get(key, _) => {
                verified.reads += 1;
                let values = result(entry).and_then(Value::as_array).into_iter().flatten();
                read.extend(values.filter_map(Value::as_u64).map(|value| (key, value)));
            }
            _ => {}
        }
    }
    verified.observed_writes = read.intersection(&written).count() as u64;
    verified
}

pub(crate) fn grants(history: &[HistoryEntry]) -> Verified {
    let is_grant = |entry: &&HistoryEntry| {
        entry.request == Operation::Acquire && result(entry).is_some_and(Value::is_number)
    };
    let mut verified = Verified::NOTHING;
    verified.successful_conditionals = history.iter().filter(is_grant).count() as u64;
    verified
}

pub(crate) fn all_replies(history: &[HistoryEntry]) -> Verified {
    replies(history, |_| true)
}

pub(crate) fn echoes(history: &[HistoryEntry]) -> Verified {
    replies(history, |it| matches!(it, Operation::Echo(_) | Operation::EchoText(_)))
}

pub(crate) fn identifiers(history: &[HistoryEntry]) -> Verified {
    replies(history, |it| matches!(it, Operation::Generate))
}

pub(crate) fn proposals(history: &[HistoryEntry]) -> Verified {
    replies(history, |it| matches!(it, Operation::Propose(..)))
}

fn replies(history: &[HistoryEntry], is_relevant: fn(&Operation) -> bool) -> Verified {
    let relevant = history.iter().filter(|entry| is_relevant(&entry.request));
    let mut verified = Verified::NOTHING;
    verified.other_replies = relevant.filter_map(result).count() as u64;
    verified
}

fn set(
    history: &[HistoryEntry],
    is_add: fn(&Operation) -> bool,
    is_read: fn(&Operation) -> bool,
) -> Verified {
    // The last read returns every element, and converting all reads would take as long as the check.
    let last = history.iter().rfind(|entry| is_read(&entry.request) && result(entry).is_some());
    let mut verified = count(history, workload("g-set"), |entry| {
        is_add(&entry.request) || last.is_some_and(|last| last.id == entry.id)
    });
    // `finals` has required a read after the workload's additions, so any later one is a probe of the ending.
    verified.uncovered_elements = 0;
    verified
}

fn workload(name: &str) -> Model {
    Model::workload(name).expect("`sim check` has Maelstrom's workloads")
}

fn count(
    history: &[HistoryEntry],
    model: Model,
    is_relevant: impl Fn(&HistoryEntry) -> bool,
) -> Verified {
    let operations: Vec<_> = history.iter().filter(|entry| is_relevant(entry)).collect();
    events::record(&operations, &|_| false)
        .map_or(Verified::NOTHING, |recorded| recorded.verified(model))
}

#[cfg(test)]
mod tests {
    use super::super::tests::history;
    use super::*;

    #[test]
    fn only_data_from_another_operation_counts() {
        let own = r#"txn [["w",0,7],["r",0,null]] => [["w",0,7],["r",0,7]]"#;
        let cases: [(VerifiedCounter, _); 7] = [
            (registers, ["write 0 7 => unknown", "read 0", "null", "7"]),
            (transactions, [own, r#"txn [["r",0,null]]"#, r#"[["r",0,null]]"#, r#"[["r",0,7]]"#]),
            (messages, ["broadcast 7 => unknown", "messages", "[]", "[7]"]),
            (logs, ["send 0 7 => unknown", "drain 1", "{}", r#"{"0":[[0,7]]}"#]),
            (bank, ["transfer 0 1 5 => null", "balances", r#"{"0":100}"#, r#"{"0":95,"1":5}"#]),
            (queue, ["enqueue 7 => unknown", "drain", "[]", "[7]"]),
            (siblings, ["put 0 7 => null", "get 0", "[]", "[7]"]),
        ];
        for (count, [write, read, initial, written]) in cases {
            let observed = |found| {
                count(&history(&format!("1 0 1 {write}; 2 2 3 {read} => {found}"))).observed_writes
            };
            assert_eq!([initial, written].map(observed), [0, 1], "{write}");
        }
    }
}
