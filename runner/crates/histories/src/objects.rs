//! Sequential specifications for registers, strings, sets, queues and locks.
//!
//! The semantics follow `knossos.model` (<https://github.com/jepsen-io/knossos>) and the key-value store in Porcupine's
//! tests (<https://github.com/anishathalye/porcupine>).

mod garbage;
mod members;
mod missing;
mod translate;

use std::collections::VecDeque;
use std::rc::Rc;

use sim_core::check::linearizable;

pub(crate) use self::garbage::find as garbage;
use self::members::ValueSet;
pub(crate) use self::missing::find as missing;
pub(crate) use self::translate::history;
use super::symbols::Symbol;

/// Identifies an object, and determines its type and initial state.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(crate) enum Key {
    Register {
        name: Symbol,
        initial: Symbol,
    },
    Text {
        name: Symbol,
    },
    Members {
        name: Symbol,
    },
    /// One element of an unordered queue. Each operation concerns a single element, so elements are checked
    /// independently.
    Element {
        name: Symbol,
        element: Symbol,
    },
    Queue {
        name: Symbol,
    },
    Mutex {
        name: Symbol,
    },
}

impl Key {
    /// Returns the object's name in the file, or `nil` if it has none.
    pub(crate) const fn name(&self) -> Symbol {
        match self {
            Self::Register { name, .. }
            | Self::Text { name }
            | Self::Members { name }
            | Self::Element { name, .. }
            | Self::Queue { name }
            | Self::Mutex { name } => *name,
        }
    }
}

/// An operation on an object.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Invocation {
    /// The object's index in order of first appearance. This keeps keys nearly sorted, which helps with millions of
    /// objects.
    pub(crate) index: u32,
    pub(crate) key: Key,
    pub(crate) what: Function,
    /// For a string, the sorted values that reads of it returned.
    read: Option<Rc<[Rc<str>]>>,
}

impl Invocation {
    const fn new(key: Key, what: Function) -> Self {
        Self { index: 0, key, what, read: None }
    }

    /// Returns the state of a string object with the given contents.
    ///
    /// Strings that are not a prefix of any value read are equivalent, because no appends can make them match a read.
    /// Merging them keeps the state space small when many clients append concurrently.
    fn state(&self, text: Rc<str>) -> State {
        let is_read = self.read.as_ref().is_none_or(|read| {
            let next = read.partition_point(|other| **other < *text);
            read.get(next).is_some_and(|other| other.starts_with(&*text))
        });
        if is_read { State::Text(text) } else { State::Unread }
    }
}

#[derive(Clone, PartialEq, Debug)]
pub(crate) enum Function {
    Read,
    Write(Symbol),
    Cas(Symbol, Symbol),
    Put(Rc<str>),
    Append(Rc<str>),
    Add(Symbol),
    Remove(Symbol),
    Enqueue(Symbol),
    Dequeue,
    Acquire,
    Release,
}

/// The result of an operation.
#[derive(Clone, PartialEq, Debug)]
pub(crate) enum Response {
    Done,
    Declined,
    Value(Symbol),
    Text(Rc<str>),
    Members(ValueSet),
}

#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) enum State {
    Value(Symbol),
    Text(Rc<str>),
    /// A string that is not a prefix of any value that was read.
    Unread,
    Members(ValueSet),
    Count(u32),
    Queue(Rc<VecDeque<Symbol>>),
    Held(bool),
}

/// This output is shown to users in explanations.
impl std::fmt::Debug for State {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Value(value) => write!(f, "{value:?}"),
            Self::Text(text) => write!(f, "{text:?}"),
            Self::Unread => f.write_str("a text that was never read"),
            Self::Members(members) => write!(f, "{members:?}"),
            Self::Count(0) => f.write_str("without it"),
            Self::Count(count) => write!(f, "one with it {count} times"),
            Self::Queue(queue) => f.debug_list().entries(queue.iter()).finish(),
            Self::Held(true) => f.write_str("held"),
            Self::Held(false) => f.write_str("free"),
        }
    }
}

/// A single sequential specification that covers all built-in data types.
pub(crate) struct BuiltInModel;

impl linearizable::Model for BuiltInModel {
    type Operation = Invocation;
    type Result = Response;
    type Key = (u32, Key);
    type State = State;

    fn key(operation: &Invocation) -> (u32, Key) {
        (operation.index, operation.key.clone())
    }

    fn initial((_, key): &(u32, Key)) -> State {
        match key {
            Key::Register { initial, .. } => State::Value(*initial),
            Key::Text { .. } => State::Text("".into()),
            Key::Members { .. } => State::Members(ValueSet::default()),
            Key::Element { .. } => State::Count(0),
            Key::Queue { .. } => State::Queue(Rc::default()),
            Key::Mutex { .. } => State::Held(false),
        }
    }

    fn apply(state: &State, operation: &Invocation) -> (State, Response) {
        let declined = || (state.clone(), Response::Declined);
        match (state, &operation.what) {
            (State::Value(value), Function::Read) => (state.clone(), Response::Value(*value)),
            (State::Value(_), Function::Write(value)) => (State::Value(*value), Response::Done),
            (State::Value(value), Function::Cas(expected, new)) if value == expected => {
                (State::Value(*new), Response::Done)
            }
            (State::Text(text), Function::Read) => (state.clone(), Response::Text(Rc::clone(text))),
            (State::Text(_) | State::Unread, Function::Put(text)) => {
                (operation.state(Rc::clone(text)), Response::Done)
            }
            (State::Text(text), Function::Append(more)) => {
                (operation.state([&**text, &**more].concat().into()), Response::Done)
            }
            (State::Unread, Function::Append(_)) => (State::Unread, Response::Done),
            (State::Members(members), Function::Read) => {
                (state.clone(), Response::Members(members.clone()))
            }
            (State::Members(members), Function::Add(element)) => {
                (State::Members(members.with(*element)), Response::Done)
            }
            (State::Members(members), Function::Remove(element)) => {
                (State::Members(members.without(*element)), Response::Done)
            }
            (State::Count(count), Function::Enqueue(_)) => {
                (State::Count(count + 1), Response::Done)
            }
            (State::Count(1..), Function::Dequeue) => {
                let State::Count(count) = state else { return declined() };
                (State::Count(count - 1), Response::Done)
            }
            (State::Queue(queue), Function::Enqueue(element)) => {
                let mut queue = VecDeque::clone(queue);
                queue.push_back(*element);
                (State::Queue(queue.into()), Response::Done)
            }
            (State::Queue(queue), Function::Dequeue) => {
                let mut queue = VecDeque::clone(queue);
                let first = queue.pop_front().unwrap_or(Symbol::NIL);
                (State::Queue(queue.into()), Response::Value(first))
            }
            (State::Held(false), Function::Acquire) => (State::Held(true), Response::Done),
            (State::Held(true), Function::Release) => (State::Held(false), Response::Done),
            _ => declined(),
        }
    }

    fn is_read(operation: &Invocation) -> bool {
        operation.what == Function::Read
    }

    fn overwrites(operation: &Invocation) -> bool {
        matches!(operation.what, Function::Write(_) | Function::Put(_))
    }
}
