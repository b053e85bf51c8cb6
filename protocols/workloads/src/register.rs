//! A single register that clients write and read. It starts empty.

use std::fmt;

use sim_core::RequestId;
use sim_core::check::linearizable::{Model, RegisterAccess, judge};
use sim_core::history::GenericOperation;
use sim_core::subject::{OperationTable, Property};
use sim_protocol_parts::client::ReadWriteRequest;
use sim_protocol_parts::kv::{self, Command, Key, Output, linearizability, parse_value, value_of};

use crate::WorkloadSubject;
pub use crate::convergence::converges;
pub use crate::read_back::read_register as read_request;

/// A request to the register.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serialize", derive(serde::Serialize, serde::Deserialize))]
pub enum Request {
    /// Stores a value. Written as `write 7` in a script. Every randomly generated write uses a different value.
    Write(u64),
    /// Returns the current value. Written as `read` in a script.
    Read,
}

/// A reply from the register.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serialize", derive(serde::Serialize, serde::Deserialize))]
pub enum Reply {
    /// The reply to a write, shown as `done`.
    Done,
    /// The reply to a read. It is shown as a number such as `7`, or as `absent` if nothing has been written yet.
    Value(Option<u64>),
}

/// The operations `write` and `read`.
pub const OPERATIONS: OperationTable<Request, Request, Reply> = OperationTable {
    names: &["write", "read"],
    draw: |kind, _, id, _| if kind == 0 { Request::Write(value_of(id)) } else { Request::Read },
    parse: |text, _| match *text.split_whitespace().collect::<Vec<_>>() {
        ["write", value] => parse_value(value).map(Request::Write),
        ["read"] => Ok(Request::Read),
        _ => Err("write `write 7` or `read`".into()),
    },
    parse_reply: |text| match text.trim() {
        "done" => Ok(Reply::Done),
        "absent" => Ok(Reply::Value(None)),
        value => (value.parse().map(|value| Reply::Value(Some(value))))
            .map_err(|_| "write `done`, `absent` or a value, such as `7`".into()),
    },
    reading: |_, request, reply| Some(reading(*request, reply)),
    ..OperationTable::NONE
};

/// `linearizable`: every operation appears to take effect at one instant between its request and
/// its reply.
#[must_use]
pub const fn linearizable<S: WorkloadSubject<Request, Reply>>() -> Property<S> {
    linearizability(judge::<StateMachine>)
}

/// A sequential implementation of the register, for use as a replicated state machine.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serialize", derive(serde::Serialize, serde::Deserialize))]
pub struct StateMachine(Option<u64>);

impl StateMachine {
    /// Executes a request.
    pub const fn apply(&mut self, _: RequestId, request: &Request) -> Reply {
        let reply;
        (self.0, reply) = step(self.0, *request);
        reply
    }
}

const fn step(value: Option<u64>, request: Request) -> (Option<u64>, Reply) {
    match request {
        Request::Write(value) => (Some(value), Reply::Done),
        Request::Read => (value, Reply::Value(value)),
    }
}

impl Model for StateMachine {
    type Operation = Request;
    type Result = Reply;
    type Key = Key;
    type State = Option<u64>;

    const HAS_KEYS: bool = false;

    fn key(_: &Request) -> Key {
        KEY
    }

    fn initial(_: &Key) -> Option<u64> {
        None
    }

    fn apply(value: &Option<u64>, request: &Request) -> (Option<u64>, Reply) {
        step(*value, *request)
    }

    fn is_read(request: &Request) -> bool {
        request.is_read()
    }

    fn overwrites(request: &Request) -> bool {
        !request.is_read()
    }

    fn register_access(
        request: &Request,
        reply: Option<&Reply>,
    ) -> Option<RegisterAccess<Option<u64>>> {
        match (*request, reply) {
            (Request::Read, Some(&Reply::Value(value))) => Some(RegisterAccess::Read(value)),
            (Request::Write(value), None | Some(Reply::Done)) => {
                Some(RegisterAccess::Write(Some(value)))
            }
            _ => None,
        }
    }
}

/// The key that represents the register in exports, which treat it as a key-value store with the single key
/// `x`.
const KEY: Key = Key(0);

fn reading(request: Request, reply: Option<&Reply>) -> GenericOperation {
    let command = match request {
        Request::Write(value) => Command::Put { key: KEY, value },
        Request::Read => Command::Get { key: KEY },
    };
    let output = reply.map(|reply| match reply {
        Reply::Done => Output::Done,
        Reply::Value(value) => value.map_or(Output::Absent, Output::Value),
    });
    kv::reading(&command, output.as_ref())
}

impl ReadWriteRequest for Request {
    fn is_read(&self) -> bool {
        *self == Self::Read
    }
}

impl fmt::Debug for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Write(value) => write!(f, "write {value}"),
            Self::Read => f.write_str("read"),
        }
    }
}

impl fmt::Debug for Reply {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Done => f.write_str("done"),
            Self::Value(Some(value)) => write!(f, "{value}"),
            Self::Value(None) => f.write_str("absent"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{StubReplica, assert_sound, assert_verdicts};

    type TestNode = StubReplica<Request, Reply>;

    #[test]
    fn the_sequential_register_is_linearizable() {
        assert_sound::<TestNode, _>(&OPERATIONS, StateMachine::apply, &[linearizable()]);
    }

    #[test]
    fn a_read_may_not_go_back_to_an_older_value() {
        let cases = [
            ("write 1 => ?; read => absent; read => 1", true),
            ("write 1 => ?; read => 1; read => absent", false),
            ("write 1 => done; read => done", false),
        ];
        assert_verdicts::<TestNode>(&OPERATIONS, &linearizable(), &cases);
    }
}
