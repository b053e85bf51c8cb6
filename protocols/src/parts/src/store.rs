//! The state machine that the built-in consensus protocols replicate: the registers of [`kv`], and beside them the lists
//! of [`appends`]. With one type for both, each protocol is compiled only once.
//!
//! A run that uses no list is hashed and printed exactly as with [`Kv`].

mod checker;
mod operations;
#[cfg(test)]
mod tests;

use itertools::Either;

pub use self::operations::{
    LIST_SUBSTITUTES, OPERATIONS, OPERATIONS_WITH_ADMIN, REPLY_KINDS_WITH_ADMIN, read_request,
};
use crate::appends::{self, List, Lists};
use crate::highlight::{StateSummaryWriter, show_keys};
use crate::kv::{self, Kv};
use crate::machine::StateMachine;
use crate::prelude::*;
use crate::request::{KvStoreModel, Reply, Request};

/// An operation on a register or a list.
#[derive(Clone, Copy, PartialEq, Eq, CustomDebug)]
pub enum Command {
    /// An operation on a register.
    #[debug("{_0:?}")]
    Register(kv::Command),
    /// Appends an element to a list. Wrapping an [`appends::Command`] instead would make every log entry larger.
    #[debug("{:?}", appends::Command::append(*_0, *_1))]
    Append(Key, u64),
    /// Reads a list.
    #[debug("{:?}", appends::Command::read(*_0))]
    Read(Key),
}

/// The result of a [`Command`].
#[derive(Clone, PartialEq, Eq, CustomDebug)]
pub enum Output {
    /// The result of an operation on a register.
    #[debug("{_0:?}")]
    Register(kv::Output),
    /// A list, after the operation.
    #[debug("{_0:?}")]
    List(List),
}

/// A register and a list for each key, which are independent of each other.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct Store {
    registers: Kv,
    lists: Lists,
}

impl StateMachine for Store {
    type Command = Command;
    type Output = Output;

    #[inline]
    fn apply(&mut self, command: &Command) -> Output {
        match command.split() {
            Either::Left(command) => Output::Register(self.registers.apply(command)),
            Either::Right(command) => Output::List(self.lists.apply(&command)),
        }
    }

    #[inline]
    fn read(&self, command: &Command) -> Option<Output> {
        match command.split() {
            Either::Left(command) => self.registers.read(command).map(Output::Register),
            Either::Right(command) => self.lists.read(&command).map(Output::List),
        }
    }
}

impl Store {
    /// Creates a linearizability checker.
    #[must_use]
    pub fn checker() -> Box<dyn HistoryChecker<Command, Output>> {
        checker::linearizable(Kv::linearizable())
    }

    /// Creates a linearizability checker for a history that also has administrative requests.
    #[must_use]
    pub fn checker_with_admin() -> Box<dyn HistoryChecker<Request<Command>, Reply<Output>>> {
        checker::linearizable(KvStoreModel::linearizable())
    }

    /// Displays the first keys.
    pub fn highlight(&self, highlights: &mut dyn StateSummaryWriter) {
        show_keys(highlights, self.registers.iter());
        show_keys(highlights, self.lists.iter());
    }
}

impl Command {
    #[inline]
    const fn split(&self) -> Either<&kv::Command, appends::Command> {
        match *self {
            Self::Register(ref command) => Either::Left(command),
            Self::Append(key, element) => Either::Right(appends::Command::append(key, element)),
            Self::Read(key) => Either::Right(appends::Command::read(key)),
        }
    }
}

impl Output {
    const fn split(&self) -> Either<&kv::Output, &List> {
        match self {
            Self::Register(output) => Either::Left(output),
            Self::List(list) => Either::Right(list),
        }
    }
}

impl From<kv::Command> for Command {
    fn from(command: kv::Command) -> Self {
        Self::Register(command)
    }
}

impl From<appends::Command> for Command {
    fn from(appends::Command { key, element }: appends::Command) -> Self {
        element.map_or(Self::Read(key), |element| Self::Append(key, element))
    }
}

/// Precedes the hash of anything that concerns lists. It differs from every discriminant in [`kv`].
const LIST_TAG: u8 = u8::MAX;

impl Hash for Command {
    #[inline]
    fn hash<H: Hasher>(&self, state: &mut H) {
        match self.split() {
            Either::Left(command) => command.hash(state),
            Either::Right(command) => (LIST_TAG, command).hash(state),
        }
    }
}

impl Hash for Output {
    #[inline]
    fn hash<H: Hasher>(&self, state: &mut H) {
        match self {
            Self::Register(output) => output.hash(state),
            Self::List(list) => (LIST_TAG, list).hash(state),
        }
    }
}

impl Hash for Store {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.registers.hash(state);
        if !self.lists.is_empty() {
            (LIST_TAG, &self.lists).hash(state);
        }
    }
}

impl fmt::Debug for Store {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self.registers.iter()).entries(self.lists.iter()).finish()
    }
}
