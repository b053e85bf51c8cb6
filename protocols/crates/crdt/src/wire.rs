//! Requests and replies, the messages between replicas, and the records on disk.

use sim_protocol_parts::client::MayBeRead;
use sim_protocol_parts::prelude::*;

use super::{Dot, State};

/// An operation that a client asks for.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
pub enum Command {
    /// Adds to the counter.
    #[debug("increment {_0}")]
    Increment(u32),
    /// Takes away from the counter.
    #[debug("decrement {_0}")]
    Decrement(u32),
    /// Reads the counter.
    #[debug("count")]
    Count,
    /// Puts an element into the set.
    #[debug("add {_0:?}")]
    Add(Key),
    /// Takes an element out of the set.
    #[debug("remove {_0:?}")]
    Remove(Key),
    /// Reads the set.
    #[debug("members")]
    Members,
    /// Writes to the register.
    #[debug("write {_0}")]
    Write(i64),
    /// Reads the register.
    #[debug("read")]
    Read,
}

/// The reply to an operation.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
pub enum Reply {
    /// The update is durable at this replica, and will reach the others.
    #[debug("done")]
    Done,
    /// The value of the counter or of the register.
    #[debug("{_0}")]
    Number(i64),
    /// The elements of the set.
    #[debug("{:?}", _0.iter().format(" "))]
    Members(Vec<Key>),
    /// The set is empty, or the register has never been written.
    #[debug("nothing")]
    Nothing,
}

/// A message between replicas.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug, Named)]
pub enum Message {
    /// All that a replica has.
    #[debug("State({state:?})")]
    State {
        /// This.
        state: Rc<State>,
        /// The number of the sender's last change, if the receiver is to acknowledge it.
        up_to: Option<u64>,
    },
    /// All that a replica has learned since the receiver last acknowledged something.
    #[debug("Delta {up_to}({delta:?})")]
    Delta {
        /// This.
        delta: Rc<State>,
        /// The number of the sender's last change.
        up_to: u64,
    },
    /// A replica has on disk what it was sent.
    #[debug("Acknowledged {up_to}")]
    Acknowledged {
        /// The number that came with it.
        up_to: u64,
    },
}

/// A timer.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// The next message to another replica is due.
    AntiEntropy,
}

/// A record on disk: one change of a replica's state.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Record {
    /// The part of the state that was new.
    pub delta: Rc<State>,
    /// The update of a client at this replica that it is, if it did not come from another replica.
    pub update: Option<Update>,
}

/// An update, as a client asked for it.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Update {
    /// Its name.
    pub dot: Dot,
    /// The request.
    pub id: RequestId,
    /// The operation that the client asked for.
    pub command: Command,
}

impl Command {
    /// By how much it changes the counter.
    #[must_use]
    pub fn amount(&self) -> i64 {
        match *self {
            Self::Increment(amount) => amount.into(),
            Self::Decrement(amount) => -i64::from(amount),
            _ => 0,
        }
    }
}

impl MayBeRead for Command {
    fn is_read(&self) -> bool {
        matches!(self, Self::Count | Self::Members | Self::Read)
    }
}

/// `increment 5 as 1/n0`, or `Heard(n0+5; of ..1/n0)`.
impl fmt::Debug for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.update {
            Some(Update { dot, command, .. }) => write!(f, "{command:?} as {dot:?}"),
            None => write!(f, "Heard({:?})", self.delta),
        }
    }
}
