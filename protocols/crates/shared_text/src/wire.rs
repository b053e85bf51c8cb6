//! Requests, messages, timers and records.

use sim_protocol_parts::client::MayBeRead;
use sim_protocol_parts::prelude::*;

/// The name of an edit, and of the letter that it types: a number for each edit of a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Name {
    /// Counted from 1.
    pub number: u32,
    /// The node that made the edit.
    pub by: NodeId,
}

impl Name {
    /// The beginning of the text, which the first letter stands after.
    pub const BEGINNING: Self = Self { number: 0, by: NodeId(0) };
}

/// A change of the text, made at one node and applied at all.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct Edit {
    /// Its name.
    pub name: Name,
    /// The change.
    pub change: Change,
}

/// A change of the text.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub enum Change {
    /// A letter is typed.
    Type {
        /// The character.
        letter: char,
        /// The letter that it is typed after.
        after: Name,
        /// The next letter, visible or erased; `None` at the end.
        before: Option<Name>,
        /// Its side of its parent: with `After` that is the letter `after`, else the letter
        /// `before`.
        side: Side,
    },
    /// A letter is erased.
    Erase(Name),
}

/// A side of a letter, on which it has children.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Side {
    /// These children are read before it.
    Before,
    /// These children are read after it.
    After,
}

/// A user's request.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
pub enum Command {
    /// Type a word.
    #[debug("type {word} at {at}")]
    Type {
        /// The word.
        word: String,
        /// The number of visible letters before it; if there are fewer, it goes to the end.
        at: u32,
    },
    /// Erase letters.
    #[debug("erase {letters} at {at}")]
    Erase {
        /// The number of letters, or as many as there are.
        letters: u32,
        /// The number of visible letters before them.
        at: u32,
    },
    /// Read the text.
    #[debug("read")]
    Read,
}

/// The reply to a user. It prints in the syntax of scripts.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
pub enum Reply {
    /// The edit is done here, and will reach the other nodes.
    #[debug("done")]
    Done,
    /// The text.
    #[debug("{}", if _0.is_empty() { "nothing" } else { _0 })]
    Text(String),
}

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug, Named)]
pub enum Message {
    /// Edits, in an order in which they can be applied.
    #[debug("Edits({:?})", _0.iter().format(", "))]
    Edits(Rc<[Edit]>),
    /// The number of edits of each node that the sender knows. It asks for the others.
    Known(Rc<[u32]>),
}

/// The timers of a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// Time to ask another node for the edits that this one lacks.
    AntiEntropy,
}

/// A record on disk: edits that a node knows from now on, all of them or none.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
#[debug("Edits({:?})", edits.iter().format(", "))]
pub struct Record {
    /// The edits.
    pub edits: Rc<[Edit]>,
    /// The user's request that made them, if it was made at this node.
    pub asked: Option<RequestId>,
}

impl MayBeRead for Command {
    fn is_read(&self) -> bool {
        *self == Self::Read
    }
}

impl fmt::Debug for Name {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::BEGINNING => f.write_str("the beginning"),
            Self { number, by } => write!(f, "{number}/{by}"),
        }
    }
}

/// `h 1/n0 after the beginning`, and the next letter, if there is one.
impl fmt::Debug for Edit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.change {
            Change::Type { letter, after, before, .. } => {
                write!(f, "{letter} {:?} after {after:?}", self.name)?;
                before.map_or(Ok(()), |before| write!(f, " before {before:?}"))
            }
            Change::Erase(letter) => write!(f, "{:?} erases {letter:?}", self.name),
        }
    }
}
