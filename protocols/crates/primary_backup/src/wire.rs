//! Messages, and records on disk.

use sim_protocol_parts::machine::Machine;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::state::{Operation, State};

/// The primary and the backup, until the next view.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash)]
pub struct View {
    /// Views are numbered from one; zero is the time before there is one.
    pub number: u64,
    /// The server that replies to clients.
    pub primary: Option<NodeId>,
    /// The server that has all answered requests.
    pub backup: Option<NodeId>,
}

/// A message between nodes. All but the first two belong to one view.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug, Named)]
pub enum Message<M: Machine> {
    /// The ping of a server.
    #[debug("Ping(view {view}{})", if *ready { ", ready" } else { "" })]
    Ping {
        /// The latest view that it knows.
        view: u64,
        /// Whether it is the primary of that view, and could be replaced by the backup, if there is
        /// one.
        ready: bool,
    },
    /// The view service announces a view.
    View(View),
    /// The primary sends its backup the whole state.
    #[debug("State(view {view}, after {})", state.length())]
    State {
        /// The view.
        view: u64,
        /// The state.
        state: Box<State<M>>,
    },
    /// The primary forwards operations to its backup.
    #[debug("Forward(view {view}, after {after}, {operations:?})")]
    Forward {
        /// The view.
        view: u64,
        /// The number of operations before these.
        after: u64,
        /// All operations that the backup has not acknowledged.
        operations: Vec<Operation<M::Command>>,
    },
    /// The backup reports the operations that it has.
    #[debug("Acknowledge(view {view}, {length})")]
    Acknowledge {
        /// The view.
        view: u64,
        /// Their number.
        length: u64,
    },
}

/// A timer of a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// The next ping of a server is due.
    Ping,
    /// The primary has waited too long for an acknowledgement of its backup.
    Retry,
    /// This node has been silent for too long.
    Silence(NodeId),
}

/// A record on the disk of a node.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
pub enum Record<M: Machine> {
    /// The latest view that a node knows.
    View(View),
    /// An operation that a server applied.
    Operation(Operation<M::Command>),
    /// The state that a backup received.
    #[debug("State(view {view}, after {})", state.length())]
    State {
        /// The view.
        view: u64,
        /// The state.
        state: Box<State<M>>,
    },
}

impl fmt::Debug for View {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "view {}", self.number)?;
        if let Some(primary) = self.primary {
            write!(f, ", primary {primary}")?;
        }
        if let Some(backup) = self.backup {
            write!(f, ", backup {backup}")?;
        }
        Ok(())
    }
}
