//! Requests, messages, timers and records.

use sim_protocol_parts::client::ReadWriteRequest;
use sim_protocol_parts::prelude::*;

/// The unique ID of an edit. If the edit is an insertion, this is also the ID of the inserted character.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct EditId {
    /// The edit's sequence number at its node, starting at 1.
    pub number: u32,
    /// The node that made the edit.
    pub by: NodeId,
}

impl EditId {
    /// A sentinel ID for the start of the text. It comes before the first character.
    pub const BEGINNING: Self = Self { number: 0, by: NodeId(0) };
}

/// A change to the text, which is made at one node and applied at every node.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct Edit {
    /// The edit's unique ID.
    pub name: EditId,
    /// The insertion or deletion that the edit makes.
    pub change: TextChange,
}

/// An insertion or deletion of one letter.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub enum TextChange {
    /// Inserts a letter.
    Type {
        /// The character to insert.
        letter: char,
        /// The character immediately to the left of the insertion point.
        after: EditId,
        /// The character immediately to the right of the insertion point, or `None` at the end of the text. It may be a
        /// deleted character (a tombstone).
        before: Option<EditId>,
        /// Where the new character goes in the tree of characters. With `ChildSide::After`, it becomes a right child of
        /// `after`. Otherwise, it becomes a left child of `before`.
        side: ChildSide,
    },
    /// Erases a letter.
    Erase(EditId),
}

/// Whether a character is a left or right child of its parent in the tree that represents the text.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum ChildSide {
    /// A left child, which precedes its parent in the text.
    Before,
    /// A right child, which follows its parent in the text.
    After,
}

/// A user's request.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
pub enum Command {
    /// Type a word.
    #[debug("type {word} at {at}")]
    Type {
        /// The text to insert.
        word: String,
        /// The position in the visible text at which to insert the word. If it is past the end, the word is appended.
        at: u32,
    },
    /// Erase letters.
    #[debug("erase {letters} at {at}")]
    Erase {
        /// The maximum number of letters to erase.
        letters: u32,
        /// The position in the visible text of the first letter to erase.
        at: u32,
    },
    /// Read the text.
    #[debug("read")]
    Read,
}

/// A reply to a user. `Debug` prints it in the syntax that scenario scripts use for expected replies.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
pub enum Reply {
    /// The edit has been applied locally, and will reach the other nodes eventually.
    #[debug("done")]
    Done,
    /// The visible text, in reply to a read.
    #[debug("{}", if _0.is_empty() { "nothing" } else { _0 })]
    Text(String),
}

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug, Named)]
pub enum Message {
    /// A batch of edits, ordered so that each edit comes after any that it depends on.
    #[debug("Edits({:?})", _0.iter().format(", "))]
    Edits(Rc<[Edit]>),
    /// The sender's version vector. The receiver replies with any edits that the sender is missing.
    Known(Rc<[u32]>),
}

/// The timers of a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// Starts the next anti-entropy exchange.
    AntiEntropy,
}

/// A disk record with a batch of edits, which is stored atomically.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
#[debug("Edits({:?})", edits.iter().format(", "))]
pub struct Record {
    /// The edits, in the order in which they were applied.
    pub edits: Rc<[Edit]>,
    /// The request that produced the edits, or `None` if they came from another node.
    pub asked: Option<RequestId>,
}

impl ReadWriteRequest for Command {
    fn is_read(&self) -> bool {
        *self == Self::Read
    }
}

impl fmt::Debug for EditId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::BEGINNING => f.write_str("the beginning"),
            Self { number, by } => write!(f, "{number}/{by}"),
        }
    }
}

/// Formats the edit as in `h 1/n0 after the beginning`, followed by the right neighbour if there is one.
impl fmt::Debug for Edit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.change {
            TextChange::Type { letter, after, before, .. } => {
                write!(f, "{letter} {:?} after {after:?}", self.name)?;
                before.map_or(Ok(()), |before| write!(f, " before {before:?}"))
            }
            TextChange::Erase(letter) => write!(f, "{:?} erases {letter:?}", self.name),
        }
    }
}
