//! Messages between nodes, replies to clients, and records on disk.

use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;

use super::authenticator::SignedStatement;
use super::checkpoint::StableCheckpoint;
use super::statements::{
    Certificate, CheckpointVote, NewView, Phase, Proposal, Request, SequenceNumber, View,
    ViewChange, Vote,
};

/// A message between nodes. A signed statement is valid regardless of which node forwards it.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
// The debug formats for votes, checkpoints, view changes and new views omit the variant name, because the payload
// already prints it. They also dereference the signed payload, to keep signatures out of traces.
pub enum Message<M: StateMachine> {
    /// A client's request, forwarded to the primary.
    #[debug("Request({_0:?})")]
    Request(Request<M::Command>),
    /// The primary assigns a sequence number to a batch.
    #[debug("PrePrepare{_0:?}")]
    PrePrepare(Proposal<M::Command>),
    /// A replica votes for a batch: `Prepare` or `Commit`.
    #[debug("{:?}", **_0)]
    Vote(SignedStatement<Vote>),
    /// A replica took a checkpoint.
    #[debug("{:?}", **_0)]
    Checkpoint(SignedStatement<CheckpointVote>),
    /// A replica requests a new view.
    #[debug("{:?}", ***_0)]
    ViewChange(Rc<SignedStatement<ViewChange<M::Command>>>),
    /// A primary begins its view.
    #[debug("{:?}", ***_0)]
    NewView(Rc<SignedStatement<NewView<M::Command>>>),
    /// A replica reports its progress, so that peers can resend what it has missed.
    #[debug("Status({_0:?})")]
    Status(ReplicaStatus),
    /// The proof that a batch is committed.
    #[debug("Committed{_0:?}")]
    Committed(Rc<Certificate<M::Command>>),
    /// Asks the receiver for its stable checkpoint. The sender cannot catch up from the log, because the entries before
    /// that checkpoint have been discarded.
    Fetch,
    /// A stable checkpoint, with its proof.
    #[debug("State({_0:?})")]
    State(Rc<StableCheckpoint<M>>),
}

/// A replica's progress report.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[debug(
    "{}view {view}, executed {executed}, stable {stable}",
    if *entered { "" } else { "before " }
)]
pub struct ReplicaStatus {
    /// The replica's current or requested view.
    pub view: View,
    /// Whether the replica has entered `view`, rather than only requested it.
    pub entered: bool,
    /// The last sequence number that the replica has executed.
    pub executed: SequenceNumber,
    /// The sequence number of the replica's stable checkpoint.
    pub stable: SequenceNumber,
}

/// A replica's reply to a client.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{output:?} (view {view})")]
pub struct Reply<O> {
    /// The replica's current view, from which the client can work out which replica is the primary.
    pub view: View,
    /// The output of the state machine.
    pub output: O,
}

/// A record on a node's disk.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
pub enum Record<M: StateMachine> {
    /// The replica requested this view, and no longer votes in earlier ones.
    #[debug("Wanted(view {_0})")]
    Wanted(View),
    /// The replica entered a view.
    #[debug("Entered(view {})", _0.view)]
    Entered(Rc<SignedStatement<NewView<M::Command>>>),
    /// The replica made or accepted a proposal.
    #[debug("Accepted{_0:?}")]
    Accepted(Proposal<M::Command>),
    /// The replica prepared a batch.
    #[debug("Prepared{_0:?}")]
    Prepared(Rc<Certificate<M::Command>>),
    /// A stable checkpoint, which supersedes the log up to its sequence number.
    Stable(Rc<StableCheckpoint<M>>),
}

/// The timers of a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// The view-change timeout has expired.
    Patience,
    /// The next status message is due.
    Status,
}

/// The names of the messages, indexed by [`Message::kind`].
pub(super) const MESSAGES: &[&str] = &[
    "Request",
    "PrePrepare",
    "Prepare",
    "Commit",
    "Checkpoint",
    "ViewChange",
    "NewView",
    "Status",
    "Committed",
    "Fetch",
    "State",
];

impl<M: StateMachine> Message<M> {
    /// The kind of the message.
    #[must_use]
    pub fn kind(&self) -> MessageKindId {
        match self {
            Self::Request(_) => MessageKindId(0),
            Self::PrePrepare(_) => MessageKindId(1),
            Self::Vote(vote) => match vote.phase {
                Phase::PrePrepare => MessageKindId(1),
                Phase::Prepare => MessageKindId(2),
                Phase::Commit => MessageKindId(3),
            },
            Self::Checkpoint(_) => MessageKindId(4),
            Self::ViewChange(_) => MessageKindId(5),
            Self::NewView(_) => MessageKindId(6),
            Self::Status(_) => MessageKindId(7),
            Self::Committed(_) => MessageKindId(8),
            Self::Fetch => MessageKindId(9),
            Self::State(_) => MessageKindId(10),
        }
    }
}
