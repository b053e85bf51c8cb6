//! Messages, timers and disk records.

use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::state::{Operation, ReplicatedStateMachine};

/// A view specifies which server is the primary and which is the backup. Views are numbered in sequence.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash)]
pub struct View {
    /// The view number, starting at one. Zero means that there is no view yet.
    pub number: u64,
    /// The server that replies to clients, or `None` before the first view.
    pub primary: Option<NodeId>,
    /// The server that replicates the primary's state, or `None` if no server is available for this role.
    pub backup: Option<NodeId>,
}

/// A message between nodes. Except for `Ping` and `View`, a message is only valid in the view in which it was sent.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug, Named)]
pub enum Message<M: StateMachine> {
    /// A server's heartbeat to the view service.
    #[debug("Ping(view {view}{})", if *ready { ", ready" } else { "" })]
    Ping {
        /// The latest view known to the sender.
        view: u64,
        /// `true` if the sender is the primary in `view`, and either there is no backup or the backup is ready to take
        /// over.
        ready: bool,
    },
    /// The view service announces a view.
    View(View),
    /// The primary sends its backup the whole state.
    #[debug("State(view {view}, after {})", state.length())]
    State {
        /// The sender's view number.
        view: u64,
        /// The primary's state.
        state: Box<ReplicatedStateMachine<M>>,
    },
    /// The primary forwards operations to its backup.
    #[debug("Forward(view {view}, after {after}, {operations:?})")]
    Forward {
        /// The sender's view number.
        view: u64,
        /// The number of operations that precede `operations`.
        after: u64,
        /// All operations that the backup has not acknowledged.
        operations: Vec<Operation<M::Command>>,
    },
    /// The backup acknowledges a state transfer or forwarded operations.
    #[debug("Acknowledge(view {view}, {length})")]
    Acknowledge {
        /// The sender's view number.
        view: u64,
        /// The number of operations that the backup has applied.
        length: u64,
    },
}

/// A node's timers.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// The server's next ping is due.
    Ping,
    /// The backup's acknowledgement is overdue.
    Retry,
    /// Fires when no message has arrived from the given node for too long.
    Silence(NodeId),
}

/// A record on the disk of a node.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
pub enum Record<M: StateMachine> {
    /// The node has moved to this view.
    View(View),
    /// An operation that a server applied.
    Operation(Operation<M::Command>),
    /// A copy of the primary's state that this node received as the backup.
    #[debug("State(view {view}, after {})", state.length())]
    State {
        /// The view in which the state was transferred.
        view: u64,
        /// The transferred state.
        state: Box<ReplicatedStateMachine<M>>,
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
