//! The state machine that Raft replicates.

use std::collections::BTreeMap;
use std::rc::Rc;

use serde::{Deserialize, Serialize};
use sim_raft::StateMachine;

/// The most bytes in a key or a value.
pub(crate) const LONGEST: usize = 16 << 10;
/// The most bytes in the store. A snapshot is one message of at most 64 MiB, which also holds each client's last output.
pub(crate) const CAPACITY: usize = 32 << 20;
/// What a pair counts in addition to its text.
const OVERHEAD: usize = 8;

/// Strings by key. They are shared, so that a snapshot copies no text.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Store {
    pairs: BTreeMap<Rc<str>, Rc<str>>,
    size: usize,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) enum Command {
    Get { key: Rc<str> },
    Put { key: Rc<str>, value: Rc<str> },
    Delete { key: Rc<str> },
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) enum Output {
    Value(Option<Rc<str>>),
    Done,
    Full,
}

impl Store {
    fn size_of(&self, key: &str) -> usize {
        self.pairs.get(key).map_or(0, |value| key.len() + value.len() + OVERHEAD)
    }
}

impl StateMachine for Store {
    type Command = Command;
    type Output = Output;

    fn apply(&mut self, command: &Command) -> Output {
        match command {
            Command::Get { key } => return Output::Value(self.pairs.get(key).cloned()),
            Command::Put { key, value } => {
                let size = self.size - self.size_of(key) + key.len() + value.len() + OVERHEAD;
                if size > CAPACITY {
                    return Output::Full;
                }
                self.size = size;
                self.pairs.insert(Rc::clone(key), Rc::clone(value));
            }
            Command::Delete { key } => {
                self.size -= self.size_of(key);
                self.pairs.remove(key);
            }
        }
        Output::Done
    }

    fn read(&self, command: &Command) -> Option<Output> {
        let Command::Get { key } = command else { return None };
        Some(Output::Value(self.pairs.get(key).cloned()))
    }
}
