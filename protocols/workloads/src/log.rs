//! A workload for an append-only log of numbers. The log is initially empty. This workload can also be used to test
//! total-order broadcast.
//!
//! Every appended value must be unique, because the checkers infer the order of the appends from the values that reads
//! return.

use std::fmt;

use sim_core::RequestId;
use sim_core::check::HistoryChecker;
use sim_core::history::{Access, GenericOperation, Value};
use sim_core::internal::check::consistency::{ConsistencyModel, ListAppendChecker, RequiredOrder};
use sim_core::subject::{OperationTable, Property};
use sim_protocol_parts::client::ReadWriteRequest;
use sim_protocol_parts::kv::{linearizability, parse_value, value_of};

use crate::WorkloadSubject;
pub use crate::convergence::converges;
use crate::history::ReplyKindChecker;
use crate::numbers;
pub use crate::read_back::read_log as read_request;

/// A request to the log.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serialize", derive(serde::Serialize, serde::Deserialize))]
pub enum Request {
    /// `append 7`: adds an entry to the end of the log. Each randomly generated request appends a different value.
    Append(u64),
    /// `read`: returns all entries.
    Read,
}

/// A reply from the log.
#[derive(Clone, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serialize", derive(serde::Serialize, serde::Deserialize))]
pub enum Reply {
    /// `done`: the reply to an append.
    Done,
    /// `[7 3]`: the reply to a read, oldest entry first.
    Entries(Vec<u64>),
}

/// The operations `append` and `read`.
pub const OPERATIONS: OperationTable<Request, Request, Reply> = OperationTable {
    names: &["append", "read"],
    draw: |kind, _, id, _| if kind == 0 { Request::Append(value_of(id)) } else { Request::Read },
    parse: |text, _| match *text.split_whitespace().collect::<Vec<_>>() {
        ["append", entry] => parse_value(entry).map(Request::Append),
        ["read"] => Ok(Request::Read),
        _ => Err("write `append 7` or `read`".into()),
    },
    parse_reply: |text| match text.trim() {
        "done" => Ok(Reply::Done),
        _ => (numbers::parse(text).map(Reply::Entries))
            .ok_or_else(|| "write `done` or the entries, such as `[7 3]`".into()),
    },
    reading: |_, request, reply| Some(reading(*request, reply)),
    ..OperationTable::NONE
};

/// `linearizable`: every operation appears to take effect at one instant between its request and
/// its reply.
#[must_use]
pub const fn linearizable<S: WorkloadSubject<Request, Reply>>() -> Property<S> {
    linearizability(|| checker(RequiredOrder::Time))
}

/// `consistent_prefix`: a read may be stale, but every read returns a prefix of the same log.
#[must_use]
pub const fn consistent_prefix<S: WorkloadSubject<Request, Reply>>() -> Property<S> {
    let about = "every read returns a prefix of the same log";
    Property::of_the_history("consistent_prefix", about, || checker(RequiredOrder::Nothing))
}

/// A sequential implementation of the log, for use as a replicated state machine.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serialize", derive(serde::Serialize, serde::Deserialize))]
pub struct StateMachine(Vec<u64>);

impl StateMachine {
    /// Executes a request.
    pub fn apply(&mut self, _: RequestId, request: &Request) -> Reply {
        match *request {
            Request::Append(entry) => {
                self.0.push(entry);
                Reply::Done
            }
            Request::Read => Reply::Entries(self.0.clone()),
        }
    }
}

/// Creates a checker that treats each operation as a transaction with a single access. For such transactions, strict
/// serializability is equivalent to linearizability (Herlihy & Wing, TOPLAS 1990).
fn checker(required_order: RequiredOrder) -> Box<dyn HistoryChecker<Request, Reply>> {
    let answers = |request: &Request, reply: &Reply| request.is_read() == (*reply != Reply::Done);
    let inner = Box::new(ListAppendChecker::new(
        ConsistencyModel::Serializable,
        required_order,
        OPERATIONS.reading,
    ));
    Box::new(ReplyKindChecker { answers, inner })
}

fn reading(request: Request, reply: Option<&Reply>) -> GenericOperation {
    let object = Value::Name("log".into());
    let found = match reply {
        Some(Reply::Entries(entries)) => {
            Some(Value::List(entries.iter().copied().map(Value::Number).collect()))
        }
        Some(Reply::Done) | None => None,
    };
    let access = match request {
        Request::Append(entry) => Access::Append { object, value: Value::Number(entry) },
        Request::Read => Access::Read { object, found },
    };
    GenericOperation {
        function: "transaction",
        object: None,
        given: Value::Nil,
        found: None,
        declined: false,
        accesses: Some(vec![access]),
    }
}

impl ReadWriteRequest for Request {
    fn is_read(&self) -> bool {
        *self == Self::Read
    }
}

impl fmt::Debug for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Append(entry) => write!(f, "append {entry}"),
            Self::Read => f.write_str("read"),
        }
    }
}

impl fmt::Debug for Reply {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Done => f.write_str("done"),
            Self::Entries(entries) => numbers::print(f, entries),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{StubReplica, assert_sound, assert_verdicts};

    type TestNode = StubReplica<Request, Reply>;

    #[test]
    fn the_sequential_log_is_linearizable() {
        assert_sound::<TestNode, _>(
            &OPERATIONS,
            StateMachine::apply,
            &[linearizable(), consistent_prefix()],
        );
    }

    #[test]
    fn only_linearizable_forbids_a_stale_prefix() {
        for (property, allows_stale) in [(linearizable(), false), (consistent_prefix(), true)] {
            let cases = [
                ("append 1 => done; append 2 => done; read => [1]", allows_stale),
                ("append 1 => done; read => []", allows_stale),
                ("append 1 => ?; append 2 => done; read => [2]; read => [2 1]", true),
                ("append 1 => ?; append 2 => ?; read => [1 2]; read => [2 1]", false),
                ("append 1 => done; read => [1 1]", false),
                ("append 1 => refused; read => [1]", false),
                ("read => [1]", false),
                ("read => done", false),
            ];
            assert_verdicts::<TestNode>(&OPERATIONS, &property, &cases);
        }
    }
}
