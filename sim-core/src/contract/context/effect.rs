//! The effects that a handler can record.

use std::fmt;

use crate::contract::protocol::{Protocol, Tag};
use crate::values::chance::DelayDistribution;
use crate::values::hash::content;
use crate::values::id::{NodeId, NodeSet, RequestId};

/// An action that a handler has requested, such as sending a message or writing to disk.
///
/// ```
/// use sim_core::protocol::{Destination, Effect};
/// # use sim_core::internal::example::MaxGossipNode;
/// # use sim_core::{Context, NodeId};
/// # let mut cx = Context::<MaxGossipNode>::bare(NodeId(0), 3);
///
/// cx.send(NodeId(1), 7);
/// let Effect::Send { to: Destination::One(to), message } = &cx.effects()[0] else { panic!() };
/// assert_eq!((*to, *message), (NodeId(1), 7));
/// // An effect can also be compared with its `Debug` output.
/// assert_eq!(cx.effects(), ["-> n1 7"]);
/// ```
// Give the enum an explicit discriminant. This saves about ten instructions per message, compared with letting the
// compiler store the discriminant in a field's niche.
#[repr(u8)]
pub enum Effect<P: Protocol> {
    /// Sends a message to one node, several nodes, or all others.
    Send {
        /// The receivers.
        to: Destination,
        /// The message to send.
        message: P::Message,
    },
    /// Sets a timer, replacing any pending timer with the same name.
    SetTimer {
        /// The name of the timer.
        timer: P::Timer,
        /// The time until the timer fires, measured on the node's own clock.
        delay: DelayDistribution,
    },
    /// Cancels a timer.
    CancelTimer {
        /// The name of the timer.
        timer: P::Timer,
    },
    /// Writes a record to the disk. It is buffered, and not yet durable.
    Write {
        /// The record to append.
        record: P::Record,
    },
    /// Replaces everything on the disk with these records. The change is not durable until it has been synced.
    Checkpoint {
        /// The new records, oldest first.
        records: Vec<P::Record>,
    },
    /// Makes earlier writes durable, and reports the result through [`on_disk`](Protocol::on_disk).
    Sync {
        /// An identifier that is passed back to the node when this sync completes.
        tag: Tag,
    },
    /// Blocks the node until all its earlier writes have been made durable (rule 3 in the crate docs).
    Flush,
    /// Answers a client.
    Reply {
        /// The ID of the request that is being answered.
        request: RequestId,
        /// The result to send to the client.
        reply: P::Reply,
    },
    /// Redirects a client: this node did not execute the request and never will.
    Redirect {
        /// The ID of the request that is being redirected.
        request: RequestId,
        /// The node to ask instead; `None` if it is not known.
        to: Option<NodeId>,
    },
    /// Notes that the run reached a coverage point.
    Reached {
        /// The name of the point, which the protocol must declare.
        point: &'static str,
    },
    /// Ends the process, as a crash would.
    Halt,
}

/// The receivers of a message.
// Give the enum an explicit discriminant, which is faster to match on than a discriminant stored in a field's niche.
#[repr(u8)]
#[derive(Clone, PartialEq, Eq, Hash)]
pub enum Destination {
    /// A single node. The message travels over the network even if a node sends it to itself.
    One(NodeId),
    /// Each of these nodes.
    Many(NodeSet),
    /// Every other node.
    Others,
}

impl fmt::Debug for Destination {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::One(node) => fmt::Debug::fmt(node, f),
            Self::Many(nodes) => fmt::Debug::fmt(nodes, f),
            Self::Others => f.write_str("*"),
        }
    }
}

impl Destination {
    /// Encodes the destination as a number, to be hashed into the run's fingerprint.
    #[inline]
    pub(crate) fn word(&self) -> u64 {
        match self {
            Self::One(node) => u64::from(node.0),
            Self::Others => 1 << 32,
            Self::Many(nodes) => content(nodes) | 1 << 33,
        }
    }
}

impl<P: Protocol> Effect<P> {
    /// Encodes the kind of effect as a number, to be hashed into the run's fingerprint.
    pub(crate) const fn discriminant(&self) -> u64 {
        match self {
            Self::Send { .. } => 1,
            Self::SetTimer { .. } => 2,
            Self::CancelTimer { .. } => 3,
            Self::Write { .. } => 4,
            Self::Checkpoint { .. } => 5,
            Self::Sync { .. } => 6,
            Self::Flush => 7,
            Self::Reply { .. } => 8,
            Self::Redirect { .. } => 9,
            Self::Reached { .. } => 10,
            Self::Halt => 11,
        }
    }
}

impl<P: Protocol> Clone for Effect<P> {
    fn clone(&self) -> Self {
        match self {
            Self::Send { to, message } => Self::Send { to: to.clone(), message: message.clone() },
            Self::SetTimer { timer, delay } => Self::SetTimer { timer: *timer, delay: *delay },
            Self::CancelTimer { timer } => Self::CancelTimer { timer: *timer },
            Self::Write { record } => Self::Write { record: record.clone() },
            Self::Checkpoint { records } => Self::Checkpoint { records: records.clone() },
            Self::Sync { tag } => Self::Sync { tag: *tag },
            Self::Flush => Self::Flush,
            Self::Reply { request, reply } => {
                Self::Reply { request: *request, reply: reply.clone() }
            }
            Self::Redirect { request, to } => Self::Redirect { request: *request, to: *to },
            Self::Reached { point } => Self::Reached { point },
            Self::Halt => Self::Halt,
        }
    }
}

impl<P: Protocol> fmt::Debug for Effect<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Send { to, message } => write!(f, "-> {to:?} {message:?}"),
            Self::SetTimer { timer, delay } => write!(f, "timer {timer:?} in {delay}"),
            Self::CancelTimer { timer } => write!(f, "cancel {timer:?}"),
            Self::Write { record } => write!(f, "write {record:?}"),
            Self::Checkpoint { records } => write!(f, "checkpoint {records:?}"),
            Self::Sync { tag } => write!(f, "sync {}", tag.0),
            Self::Flush => f.write_str("flush"),
            Self::Reply { request, reply } => write!(f, "=> {request} {reply:?}"),
            Self::Redirect { request, to: Some(to) } => write!(f, "=> {request} ask {to}"),
            Self::Redirect { request, to: None } => write!(f, "=> {request} ask another"),
            Self::Reached { point } => write!(f, "reached {point}"),
            Self::Halt => f.write_str("halt"),
        }
    }
}

/// Compares an effect's `Debug` output with a string. This lets tests check effects even if the message type does not
/// implement `PartialEq`.
impl<P: Protocol> PartialEq<&str> for Effect<P> {
    fn eq(&self, printed: &&str) -> bool {
        format!("{self:?}") == *printed
    }
}
