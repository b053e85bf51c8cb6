//! Lists that clients append to and read.
//!
//! A write to a register hides whatever happened to the writes before it. A list keeps them all, so every later reply
//! shows a write that was lost, repeated or reordered (Kingsbury & Alvaro, "Elle", VLDB 2020).

mod checker;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use sim_core::history::{Access, GenericOperation, Value};

pub use self::checker::linearizable;
use crate::client::ReadWriteRequest;
use crate::kv::{parse_key, parse_value, value_of};
use crate::machine::StateMachine;
use crate::operations::below;
use crate::prelude::*;

/// A request for one list. It is written as `append x 7` or `read x`, and either way the reply is the whole list.
#[non_exhaustive]
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serialize", derive(serde::Serialize, Deserialize))]
pub struct Command {
    /// The key of the list.
    pub key: Key,
    /// The element to add to the end of the list, or `None` if the request only reads.
    pub element: Option<u64>,
}

impl Command {
    /// Creates a request that appends `element`. No other request may append the same element to this list.
    #[must_use]
    pub const fn append(key: Key, element: u64) -> Self {
        Self { key, element: Some(element) }
    }

    /// Creates a request that reads a list.
    #[must_use]
    pub const fn read(key: Key) -> Self {
        Self { key, element: None }
    }
}

/// An immutable list of numbers, written as `[7 3]`. Cloning or hashing it takes constant time.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct List(Arc<Contents>);

#[derive(Default, PartialEq, Eq)]
struct Contents {
    /// A hash of `elements`. It is cached because every reply and every snapshot is hashed.
    digest: u64,
    elements: Vec<u64>,
}

/// Leaves out the digest, which is computed again.
#[cfg(feature = "serialize")]
impl serde::Serialize for List {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(&self.0.elements)
    }
}

#[cfg(feature = "serialize")]
impl<'de> Deserialize<'de> for List {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Ok(Vec::<u64>::deserialize(deserializer)?.into_iter().collect())
    }
}

impl List {
    /// Returns the elements, oldest first.
    #[must_use]
    pub fn elements(&self) -> &[u64] {
        &self.0.elements
    }

    /// Returns a copy of the list with `element` appended.
    #[must_use]
    pub fn with(&self, element: u64) -> Self {
        let elements = [self.elements(), &[element]].concat();
        Self(Arc::new(Contents { digest: extend_digest(self.0.digest, element), elements }))
    }
}

impl FromIterator<u64> for List {
    fn from_iter<I: IntoIterator<Item = u64>>(elements: I) -> Self {
        let elements = Vec::from_iter(elements);
        let digest = elements.iter().copied().fold(0, extend_digest);
        Self(Arc::new(Contents { digest, elements }))
    }
}

fn extend_digest(digest: u64, element: u64) -> u64 {
    content(&(digest, element))
}

impl Hash for List {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.0.digest.hash(state);
    }
}

/// A store with one list per key. Every list is initially empty.
#[derive(Clone, Default, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{_0:?}")]
#[cfg_attr(feature = "serialize", derive(serde::Serialize, Deserialize))]
pub struct Lists(BTreeMap<Key, List>);

impl Lists {
    #[inline]
    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Iterates over the lists that have elements, in key order.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (ListName, &List)> {
        self.0.iter().map(|(key, list)| (ListName(*key), list))
    }

    fn get(&self, key: Key) -> List {
        self.0.get(&key).cloned().unwrap_or_default()
    }
}

impl StateMachine for Lists {
    type Command = Command;
    type Output = List;

    fn apply(&mut self, command: &Command) -> List {
        let Some(element) = command.element else { return self.get(command.key) };
        let list = self.0.entry(command.key).or_default();
        *list = list.with(element);
        list.clone()
    }

    fn read(&self, command: &Command) -> Option<List> {
        command.is_read().then(|| self.get(command.key))
    }
}

/// The name of a list in states and histories, which tells it apart from a register with the same key.
pub(crate) struct ListName(Key);

impl fmt::Debug for ListName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "list {:?}", self.0)
    }
}

/// The operations `append` and `read`.
///
/// Every reply contains a whole list, so a history would be quadratic in the length of a run if the lists kept growing.
/// Each client therefore moves on to fresh keys after 64 requests per key, and the protocol must accept any key.
pub const OPERATIONS: OperationTable<Command, Command, List> = OperationTable {
    names: &["append", "read"],
    draw,
    parse: |text, _| parse_command(text),
    parse_reply: parse_list,
    reading: |_, command, list| Some(reading(command, list)),
    ..OperationTable::NONE
};

/// A lower number would make the lists shorter, but clients that progress at different speeds would share fewer of them.
const REQUESTS_PER_KEY: u32 = 64;

fn draw(operation: usize, limits: ArgumentLimits, id: RequestId, rng: &mut KeyedRng) -> Command {
    let keys = limits.keys.max(1);
    let retired = id.number.saturating_sub(1) / REQUESTS_PER_KEY / keys * keys;
    let key = Key(retired + below(keys, rng));
    match OPERATIONS.names[operation] {
        "append" => Command::append(key, value_of(id)),
        _ => Command::read(key),
    }
}

pub(crate) fn parse_command(text: &str) -> Result<Command, String> {
    match *text.split_whitespace().collect_vec() {
        ["append", key, element] => Ok(Command::append(parse_key(key)?, parse_value(element)?)),
        ["read", key] => parse_key(key).map(Command::read),
        _ => Err("write `append x 7` or `read x`".into()),
    }
}

pub(crate) fn parse_list(text: &str) -> Result<List, String> {
    let elements = text.trim().strip_prefix('[').and_then(|rest| rest.strip_suffix(']'));
    let elements = elements.ok_or("write a list, such as `[7 3]` or `[]`")?;
    elements.split_whitespace().map(parse_value).collect()
}

/// Describes a request as a transaction that may append to a list, and then reads it.
pub(crate) fn reading(command: &Command, list: Option<&List>) -> GenericOperation {
    let object = Value::Name(format!("{:?}", ListName(command.key)));
    let append = |element| Access::Append { object: object.clone(), value: Value::Number(element) };
    let append = command.element.map(append);
    let found = list.map(|list| list.elements().iter().copied().map(Value::Number).collect());
    let read = Access::Read { object, found: found.map(Value::List) };
    GenericOperation {
        function: "transaction",
        object: None,
        given: Value::Nil,
        found: None,
        declined: false,
        accesses: Some(append.into_iter().chain([read]).collect()),
    }
}

/// Returns the request that reads a list, for `Subject::read_request`.
#[must_use]
pub fn read_request(object: &Value) -> Option<Command> {
    let Value::Name(name) = object else { return None };
    parse_key(name.strip_prefix("list ")?).ok().map(Command::read)
}

impl ReadWriteRequest for Command {
    fn is_read(&self) -> bool {
        self.element.is_none()
    }
}

impl fmt::Debug for Command {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.element {
            Some(element) => write!(f, "append {:?} {element}", self.key),
            None => write!(f, "read {:?}", self.key),
        }
    }
}

impl fmt::Debug for List {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "[{}]", self.elements().iter().format(" "))
    }
}
