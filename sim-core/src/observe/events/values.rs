//! Type-erased views of a protocol's messages, node states and disk records.

use std::any::Any;
use std::fmt::{self, Debug};
use std::hash::Hash;

use crate::contract::protocol::{MessageKindId, RecoveredEntry, RecoveredRecords};
use crate::values::hash::content;

/// A message between nodes.
#[derive(Clone, Copy, Debug)]
pub struct Message<'a> {
    /// The message kind, as an index into the protocol's list of message names.
    pub kind: MessageKindId,
    /// The content of the message.
    pub payload: &'a dyn Payload,
}

/// A type-erased message body that can be printed and compared by hash.
///
/// ```
/// use sim_core::subject::Payload;
///
/// let payload: &dyn Payload = &7_u64;
/// assert_eq!((format!("{payload:?}").as_str(), payload.content()), ("7", 7_u64.content()));
/// ```
pub trait Payload: Debug {
    /// Returns a hash of the message's content. The hash is the same in every build.
    fn content(&self) -> u64;
}

impl<T: Debug + Hash> Payload for T {
    fn content(&self) -> u64 {
        content(self)
    }
}

/// A type-erased view of a process.
#[derive(Clone, Copy, Debug)]
pub struct ProcessView<'a> {
    /// The current role of the process.
    pub role: &'static str,
    /// The full state of the process.
    pub state: &'a dyn ErasedState,
}

/// A type-erased process state. It can be printed, or downcast by code that knows the protocol.
pub trait ErasedState: Debug + Any {}

impl<T: Debug + Any> ErasedState for T {}

/// A type-erased list of disk records, oldest first. The records either belong to a checkpoint or were recovered from
/// disk after a restart.
pub trait ErasedRecords {
    /// The number of records.
    fn count(&self) -> usize;
    /// Returns the record at the given index.
    ///
    /// # Panics
    ///
    /// Panics if the index is out of bounds.
    fn record(&self, index: usize) -> RecoveredEntry<&dyn Debug>;
}

impl<R: Debug> ErasedRecords for Vec<R> {
    fn count(&self) -> usize {
        self.len()
    }

    fn record(&self, index: usize) -> RecoveredEntry<&dyn Debug> {
        RecoveredEntry::Record(&self[index])
    }
}

impl<R: Debug> ErasedRecords for RecoveredRecords<R> {
    fn count(&self) -> usize {
        self.found().len()
    }

    fn record(&self, index: usize) -> RecoveredEntry<&dyn Debug> {
        match &self.found()[index] {
            RecoveredEntry::Record(record) => RecoveredEntry::Record(record),
            RecoveredEntry::Torn => RecoveredEntry::Torn,
            RecoveredEntry::Corrupt => RecoveredEntry::Corrupt,
        }
    }
}

impl Debug for dyn ErasedRecords + '_ {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let records = (0..self.count()).map(|index| self.record(index));
        f.debug_list().entries(records.map(RecordFormatter)).finish()
    }
}

/// Formats an entry without the `Record(…)` wrapper.
struct RecordFormatter<'a>(RecoveredEntry<&'a dyn Debug>);

impl Debug for RecordFormatter<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.0 {
            RecoveredEntry::Record(record) => record.fmt(f),
            RecoveredEntry::Torn => f.write_str("Torn"),
            RecoveredEntry::Corrupt => f.write_str("Corrupt"),
        }
    }
}
