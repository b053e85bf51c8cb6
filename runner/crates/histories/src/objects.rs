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

use sim_core::check::linearizable::{self, RegisterAccess};

pub(crate) use self::garbage::find as garbage;
use self::members::ValueSet;
pub(crate) use self::missing::find as missing;
pub(crate) use self::translate::history;
use super::symbols::Symbol;

/// Identifies an object, and determines its type and initial state.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(crate) enum ObjectKey {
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
    /// One element of an unordered queue. Each queue operation involves only one element, so every element can be
    /// checked as a separate object.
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

impl ObjectKey {
    /// Returns the name that the history file uses for this object, or `nil` if the object is unnamed.
    pub(crate) const fn name(self) -> Symbol {
        match self {
            Self::Register { name, .. }
            | Self::Text { name }
            | Self::Members { name }
            | Self::Element { name, .. }
            | Self::Queue { name }
            | Self::Mutex { name } => name,
        }
    }
}

/// An operation on an object.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Invocation {
    /// The object's index, where objects are numbered in the order in which they first appear in the history. The
    /// checker's key for an object starts with this index, so keys are inserted in nearly sorted order. That is faster
    /// when there are millions of objects.
    pub(crate) index: u32,
    pub(crate) key: ObjectKey,
    pub(crate) function: ObjectOperation,
}

/// The argument of a put or an append.
#[derive(PartialEq, Eq, Debug)]
pub(crate) struct WrittenText {
    text: Rc<str>,
    /// A sorted list of every value that was read from the object in the history.
    read: Rc<[Rc<str>]>,
}

impl WrittenText {
    /// Returns the state of the object with the given contents.
    ///
    /// If `text` is not a prefix of any value that was read, no further appends can make it match a read. All such
    /// strings are equivalent, so they share the single state `Unread`. This keeps the state space small when many
    /// clients append concurrently.
    fn state(&self, text: Rc<str>) -> ObjectState {
        let next = self.read.partition_point(|other| **other < *text);
        let is_read = self.read.get(next).is_some_and(|other| other.starts_with(&*text));
        if is_read { ObjectState::Text(text) } else { ObjectState::Unread }
    }
}

/// An operation on one of the built-in data types, with its arguments.
#[derive(Clone, PartialEq, Debug)]
pub(crate) enum ObjectOperation {
    Read,
    Write(Symbol),
    Cas(Symbol, Symbol),
    Put(Rc<WrittenText>),
    Append(Rc<WrittenText>),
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

/// The state of an object of a built-in data type.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) enum ObjectState {
    Value(Symbol),
    Text(Rc<str>),
    /// Represents any string that is not a prefix of a value read in the history. No read can match such a string, so
    /// its contents do not matter.
    Unread,
    Members(ValueSet),
    Count(u32),
    Queue(Rc<VecDeque<Symbol>>),
    Held(bool),
}

/// Formats the state in a user-friendly way, because it appears in the explanation of a violation.
impl std::fmt::Debug for ObjectState {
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
    type Key = (u32, ObjectKey);
    type State = ObjectState;

    fn key(operation: &Invocation) -> (u32, ObjectKey) {
        (operation.index, operation.key)
    }

    fn initial((_, key): &(u32, ObjectKey)) -> ObjectState {
        match key {
            ObjectKey::Register { initial, .. } => ObjectState::Value(*initial),
            ObjectKey::Text { .. } => ObjectState::Text("".into()),
            ObjectKey::Members { .. } => ObjectState::Members(ValueSet::default()),
            ObjectKey::Element { .. } => ObjectState::Count(0),
            ObjectKey::Queue { .. } => ObjectState::Queue(Rc::default()),
            ObjectKey::Mutex { .. } => ObjectState::Held(false),
        }
    }

    fn apply(state: &ObjectState, operation: &Invocation) -> (ObjectState, Response) {
        let declined = || (state.clone(), Response::Declined);
        match (state, &operation.function) {
            (ObjectState::Value(value), ObjectOperation::Read) => {
                (state.clone(), Response::Value(*value))
            }
            (ObjectState::Value(_), ObjectOperation::Write(value)) => {
                (ObjectState::Value(*value), Response::Done)
            }
            (ObjectState::Value(value), ObjectOperation::Cas(expected, new))
                if value == expected =>
            {
                (ObjectState::Value(*new), Response::Done)
            }
            (ObjectState::Text(text), ObjectOperation::Read) => {
                (state.clone(), Response::Text(Rc::clone(text)))
            }
            (ObjectState::Text(_) | ObjectState::Unread, ObjectOperation::Put(put)) => {
                (put.state(Rc::clone(&put.text)), Response::Done)
            }
            (ObjectState::Text(text), ObjectOperation::Append(more)) => {
                (more.state([&**text, &*more.text].concat().into()), Response::Done)
            }
            (ObjectState::Unread, ObjectOperation::Append(_)) => {
                (ObjectState::Unread, Response::Done)
            }
            (ObjectState::Members(members), ObjectOperation::Read) => {
                (state.clone(), Response::Members(members.clone()))
            }
            (ObjectState::Members(members), ObjectOperation::Add(element)) => {
                (ObjectState::Members(members.with(*element)), Response::Done)
            }
            (ObjectState::Members(members), ObjectOperation::Remove(element)) => {
                (ObjectState::Members(members.without(*element)), Response::Done)
            }
            (ObjectState::Count(count), ObjectOperation::Enqueue(_)) => {
                (ObjectState::Count(count + 1), Response::Done)
            }
            (ObjectState::Count(1..), ObjectOperation::Dequeue) => {
                let ObjectState::Count(count) = state else { return declined() };
                (ObjectState::Count(count - 1), Response::Done)
            }
            (ObjectState::Queue(queue), ObjectOperation::Enqueue(element)) => {
                let mut queue = VecDeque::clone(queue);
                queue.push_back(*element);
                (ObjectState::Queue(queue.into()), Response::Done)
            }
            (ObjectState::Queue(queue), ObjectOperation::Dequeue) => {
                let mut queue = VecDeque::clone(queue);
                let first = queue.pop_front().unwrap_or(Symbol::NIL);
                (ObjectState::Queue(queue.into()), Response::Value(first))
            }
            (ObjectState::Held(false), ObjectOperation::Acquire) => {
                (ObjectState::Held(true), Response::Done)
            }
            (ObjectState::Held(true), ObjectOperation::Release) => {
                (ObjectState::Held(false), Response::Done)
            }
            _ => declined(),
        }
    }

    fn is_read(operation: &Invocation) -> bool {
        operation.function == ObjectOperation::Read
    }

    fn overwrites(operation: &Invocation) -> bool {
        matches!(operation.function, ObjectOperation::Write(_) | ObjectOperation::Put(_))
    }

    fn register_access(
        operation: &Invocation,
        response: Option<&Response>,
    ) -> Option<RegisterAccess<ObjectState>> {
        let state = |value: &Symbol| ObjectState::Value(*value);
        Some(match (&operation.function, response) {
            (ObjectOperation::Read, Some(Response::Value(value))) => {
                RegisterAccess::Read(state(value))
            }
            (ObjectOperation::Read, Some(Response::Text(text))) => {
                RegisterAccess::Read(ObjectState::Text(Rc::clone(text)))
            }
            (ObjectOperation::Write(value), None | Some(Response::Done)) => {
                RegisterAccess::Write(state(value))
            }
            (ObjectOperation::Put(put), None | Some(Response::Done)) => {
                RegisterAccess::Write(put.state(Rc::clone(&put.text)))
            }
            (ObjectOperation::Cas(expected, new), None | Some(Response::Done)) => {
                RegisterAccess::Swap { expected: state(expected), new: state(new) }
            }
            (ObjectOperation::Cas(expected, _), Some(Response::Declined)) => {
                RegisterAccess::Mismatch(state(expected))
            }
            _ => return None,
        })
    }
}
