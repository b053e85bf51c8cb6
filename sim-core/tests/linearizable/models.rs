//! Sequential specifications: registers, with hints and without, and an append-only list.

use super::*;

#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) enum Ask {
    Put(char, u64),
    Get(char),
    Delete(char),
    Cas(char, u64, u64),
}

#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) enum Told {
    Done,
    Value(Option<u64>),
    Swapped(bool),
}

/// A map of registers.
pub(crate) struct Registers;

impl Model for Registers {
    type Operation = Ask;
    type Result = Told;
    type Key = char;
    type State = Option<u64>;

    fn key(operation: &Ask) -> char {
        match *operation {
            Ask::Put(key, _) | Ask::Get(key) | Ask::Delete(key) | Ask::Cas(key, ..) => key,
        }
    }

    fn initial(_: &char) -> Option<u64> {
        None
    }

    fn apply(state: &Option<u64>, operation: &Ask) -> (Option<u64>, Told) {
        match *operation {
            Ask::Put(_, value) => (Some(value), Told::Done),
            Ask::Get(_) => (*state, Told::Value(*state)),
            Ask::Delete(_) => (None, Told::Done),
            Ask::Cas(_, old, new) if *state == Some(old) => (Some(new), Told::Swapped(true)),
            Ask::Cas(..) => (*state, Told::Swapped(false)),
        }
    }

    fn is_read(operation: &Ask) -> bool {
        matches!(operation, Ask::Get(_))
    }

    fn overwrites(operation: &Ask) -> bool {
        matches!(operation, Ask::Put(..) | Ask::Delete(_))
    }
}

/// Like `Registers`, but without the optional hints to the checker.
pub(crate) struct Unhinted;

impl Model for Unhinted {
    type Operation = Ask;
    type Result = Told;
    type Key = char;
    type State = Option<u64>;

    fn key(operation: &Ask) -> char {
        Registers::key(operation)
    }

    fn initial(key: &char) -> Option<u64> {
        Registers::initial(key)
    }

    fn apply(state: &Option<u64>, operation: &Ask) -> (Option<u64>, Told) {
        Registers::apply(state, operation)
    }
}

/// One append-only list: a put appends, and returns the length; a get returns the sum. Its state
/// keeps all appends, and equal appends differ in their results.
pub(crate) struct List;

impl Model for List {
    type Operation = Ask;
    type Result = Told;
    type Key = ();
    type State = Vec<u64>;

    fn key(_: &Ask) {}

    fn initial((): &()) -> Vec<u64> {
        Vec::new()
    }

    fn apply(state: &Vec<u64>, operation: &Ask) -> (Vec<u64>, Told) {
        let mut after = state.clone();
        let told = match *operation {
            Ask::Put(_, value) | Ask::Cas(_, _, value) => {
                after.push(value);
                after.len() as u64
            }
            Ask::Get(_) | Ask::Delete(_) => state.iter().sum(),
        };
        (after, Told::Value(Some(told)))
    }
}
