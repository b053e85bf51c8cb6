//! Requests and replies, the messages between replicas, and the records on disk.

use sim_protocol_parts::client::ReadWriteRequest;
use sim_protocol_parts::prelude::*;

use super::{CrdtState, Dot};

/// An operation requested by a client.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
pub enum Command {
    /// Adds to the counter.
    #[debug("increment {_0}")]
    Increment(u32),
    /// Subtracts from the counter.
    #[debug("decrement {_0}")]
    Decrement(u32),
    /// Reads the counter.
    #[debug("count")]
    Count,
    /// Adds an element to the set.
    #[debug("add {_0:?}")]
    Add(Key),
    /// Removes an element from the set.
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
    /// The update is durable on this replica, and will eventually be propagated to the other replicas.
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
    /// Carries a replica's full state.
    #[debug("State({state:?})")]
    State {
        /// The sender's state.
        state: Rc<CrdtState>,
        /// The sequence number of the sender's latest change, if the sender wants an acknowledgement.
        up_to: Option<u64>,
    },
    /// Carries the changes that the receiver has not acknowledged.
    #[debug("Delta {up_to}({delta:?})")]
    Delta {
        /// All unacknowledged changes, merged into one delta.
        delta: Rc<CrdtState>,
        /// The sequence number of the sender's latest change.
        up_to: u64,
    },
    /// Acknowledges that a state or delta has been stored on disk.
    #[debug("Acknowledged {up_to}")]
    Acknowledged {
        /// The sequence number from the acknowledged message.
        up_to: u64,
    },
}

/// A replica's timers.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// Triggers the next anti-entropy message.
    AntiEntropy,
}

/// A disk record of one change to a replica's state.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Record {
    /// The change, as a delta to merge into the state.
    pub delta: Rc<CrdtState>,
    /// The client update that caused the change, or `None` if the change came from another replica.
    pub update: Option<Update>,
}

/// An update requested by a client.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Update {
    /// The update's unique ID.
    pub dot: Dot,
    /// The ID of the client's request.
    pub id: RequestId,
    /// The operation that the client asked for.
    pub command: Command,
}

impl Command {
    /// Returns the signed amount by which the command changes the counter.
    #[must_use]
    pub fn amount(&self) -> i64 {
        match *self {
            Self::Increment(amount) => amount.into(),
            Self::Decrement(amount) => -i64::from(amount),
            _ => 0,
        }
    }
}

impl ReadWriteRequest for Command {
    fn is_read(&self) -> bool {
        matches!(self, Self::Count | Self::Members | Self::Read)
    }
}

/// Formats the record for traces. A local update looks like `increment 5 as 1/n0`, and a change received from another
/// replica looks like `Heard(n0+5; of ..1/n0)`.
impl fmt::Debug for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.update {
            Some(Update { dot, command, .. }) => write!(f, "{command:?} as {dot:?}"),
            None => write!(f, "Heard({:?})", self.delta),
        }
    }
}
