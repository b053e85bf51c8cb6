//! Registers, sets, queues and locks: what each operation does to its object, and what it returns.
//!
//! The objects are those of `knossos.model` (<https://github.com/jepsen-io/knossos>), and the key-value store of Porcupine's
//! tests (<https://github.com/anishathalye/porcupine>).

mod garbage;
mod members;
mod missing;
mod reading;

use std::collections::VecDeque;
use std::rc::Rc;

use sim_core::check::linearizable;

pub(crate) use self::garbage::find as garbage;
use self::members::Members;
pub(crate) use self::missing::find as missing;
pub(crate) use self::reading::history;
use super::symbols::Symbol;

/// An object, with the state in which it begins.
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
    /// No operation on an unordered queue tells anything of more than one element: each is judged alone.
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
    /// The name of the object in its file; `nil` if it has none.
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
pub(crate) struct Asked {
    /// The place of its object among all, in the order in which they come: so a checker finds a million of them sorted.
    pub(crate) place: u32,
    pub(crate) key: Key,
    pub(crate) what: Function,
    /// Of a text, all that was read of it, in order.
    read: Option<Rc<[Rc<str>]>>,
}

impl Asked {
    const fn new(key: Key, what: Function) -> Self {
        Self { place: 0, key, what, read: None }
    }

    /// The state of an object that has this text.
    ///
    /// Texts that no read text begins with are all alike: no read finds them, whatever is appended. That leaves few states
    /// where many clients append at once.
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
pub(crate) enum Told {
    Done,
    Declined,
    Value(Symbol),
    Text(Rc<str>),
    Members(Members),
}

#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) enum State {
    Value(Symbol),
    Text(Rc<str>),
    /// A text with which none begins that was read.
    Unread,
    Members(Members),
    Count(u32),
    Queue(Rc<VecDeque<Symbol>>),
    Held(bool),
}

/// As it is told to people.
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

/// All objects, as one sequential specification.
pub(crate) struct Objects;

impl linearizable::Model for Objects {
    type Operation = Asked;
    type Result = Told;
    type Key = (u32, Key);
    type State = State;

    fn key(operation: &Asked) -> (u32, Key) {
        (operation.place, operation.key.clone())
    }

    fn initial((_, key): &(u32, Key)) -> State {
        match key {
            Key::Register { initial, .. } => State::Value(*initial),
            Key::Text { .. } => State::Text("".into()),
            Key::Members { .. } => State::Members(Members::default()),
            Key::Element { .. } => State::Count(0),
            Key::Queue { .. } => State::Queue(Rc::default()),
            Key::Mutex { .. } => State::Held(false),
        }
    }

    fn apply(state: &State, operation: &Asked) -> (State, Told) {
        let declined = || (state.clone(), Told::Declined);
        match (state, &operation.what) {
            (State::Value(value), Function::Read) => (state.clone(), Told::Value(*value)),
            (State::Value(_), Function::Write(value)) => (State::Value(*value), Told::Done),
            (State::Value(value), Function::Cas(expected, new)) if value == expected => {
                (State::Value(*new), Told::Done)
            }
            (State::Text(text), Function::Read) => (state.clone(), Told::Text(Rc::clone(text))),
            (State::Text(_) | State::Unread, Function::Put(text)) => {
                (operation.state(Rc::clone(text)), Told::Done)
            }
            (State::Text(text), Function::Append(more)) => {
                (operation.state([&**text, &**more].concat().into()), Told::Done)
            }
            (State::Unread, Function::Append(_)) => (State::Unread, Told::Done),
            (State::Members(members), Function::Read) => {
                (state.clone(), Told::Members(members.clone()))
            }
            (State::Members(members), Function::Add(element)) => {
                (State::Members(members.with(*element)), Told::Done)
            }
            (State::Members(members), Function::Remove(element)) => {
                (State::Members(members.without(*element)), Told::Done)
            }
            (State::Count(count), Function::Enqueue(_)) => (State::Count(count + 1), Told::Done),
            (State::Count(1..), Function::Dequeue) => {
                let State::Count(count) = state else { return declined() };
                (State::Count(count - 1), Told::Done)
            }
            (State::Queue(queue), Function::Enqueue(element)) => {
                let mut queue = VecDeque::clone(queue);
                queue.push_back(*element);
                (State::Queue(queue.into()), Told::Done)
            }
            (State::Queue(queue), Function::Dequeue) => {
                let mut queue = VecDeque::clone(queue);
                let first = queue.pop_front().unwrap_or(Symbol::NIL);
                (State::Queue(queue.into()), Told::Value(first))
            }
            (State::Held(false), Function::Acquire) => (State::Held(true), Told::Done),
            (State::Held(true), Function::Release) => (State::Held(false), Told::Done),
            _ => declined(),
        }
    }

    fn is_read(operation: &Asked) -> bool {
        operation.what == Function::Read
    }

    fn overwrites(operation: &Asked) -> bool {
        matches!(operation.what, Function::Write(_) | Function::Put(_))
    }
}
