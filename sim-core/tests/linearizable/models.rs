//! The sequential models used in these tests: registers (with and without the optional search hints) and an append-only
//! list.

use super::*;

#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) enum Request {
    Put(char, u64),
    Get(char),
    Delete(char),
    Cas(char, u64, u64),
}

#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) enum Reply {
    Done,
    Value(Option<u64>),
    Swapped(bool),
}

/// A map of registers.
pub(crate) struct RegisterModel;

impl Model for RegisterModel {
    type Operation = Request;
    type Result = Reply;
    type Key = char;
    type State = Option<u64>;

    fn key(operation: &Request) -> char {
        match *operation {
            Request::Put(key, _)
            | Request::Get(key)
            | Request::Delete(key)
            | Request::Cas(key, ..) => key,
        }
    }

    fn initial(_: &char) -> Option<u64> {
        None
    }

    fn apply(state: &Option<u64>, operation: &Request) -> (Option<u64>, Reply) {
        match *operation {
            Request::Put(_, value) => (Some(value), Reply::Done),
            Request::Get(_) => (*state, Reply::Value(*state)),
            Request::Delete(_) => (None, Reply::Done),
            Request::Cas(_, old, new) if *state == Some(old) => (Some(new), Reply::Swapped(true)),
            Request::Cas(..) => (*state, Reply::Swapped(false)),
        }
    }

    fn is_read(operation: &Request) -> bool {
        matches!(operation, Request::Get(_))
    }

    fn overwrites(operation: &Request) -> bool {
        matches!(operation, Request::Put(..) | Request::Delete(_))
    }
}

/// Like `RegisterModel`, but does not implement the optional `Model` methods that speed up the checker's search.
pub(crate) struct RegisterModelWithoutHints;

impl Model for RegisterModelWithoutHints {
    type Operation = Request;
    type Result = Reply;
    type Key = char;
    type State = Option<u64>;

    fn key(operation: &Request) -> char {
        RegisterModel::key(operation)
    }

    fn initial(key: &char) -> Option<u64> {
        RegisterModel::initial(key)
    }

    fn apply(state: &Option<u64>, operation: &Request) -> (Option<u64>, Reply) {
        RegisterModel::apply(state, operation)
    }
}

/// A model of a single append-only list. `Put` appends a value and returns the list's new length, and `Get` returns the
/// sum of the values. Unlike in a register, a write is never overwritten, and repeating a write gives a different
/// result.
pub(crate) struct AppendOnlyList;

impl Model for AppendOnlyList {
    type Operation = Request;
    type Result = Reply;
    type Key = ();
    type State = Vec<u64>;

    fn key(_: &Request) {}

    fn initial((): &()) -> Vec<u64> {
        Vec::new()
    }

    fn apply(state: &Vec<u64>, operation: &Request) -> (Vec<u64>, Reply) {
        let mut after = state.clone();
        let reply = match *operation {
            Request::Put(_, value) | Request::Cas(_, _, value) => {
                after.push(value);
                after.len() as u64
            }
            Request::Get(_) | Request::Delete(_) => state.iter().sum(),
        };
        (after, Reply::Value(Some(reply)))
    }
}
