//! The trait that the invariant checkers use to inspect a node. Implementing it allows other Raft implementations to be
//! checked too.

use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;

use crate::log::{Index, Log, Term};
use crate::members::MembershipConfig;
use crate::wire::Message;
use crate::{Raft, Reply};

/// A node in any Raft implementation.
pub trait RaftNode: Protocol {
    /// The type of the commands in the log.
    type Command;

    /// Returns the node's current term.
    fn term(&self) -> Term;
    /// Returns the candidate that the node voted for in its current term.
    fn vote(&self) -> Option<NodeId>;
    /// Returns the node's log.
    fn log(&self) -> &Log<Self::Command>;
    /// Returns the node's commit index.
    fn commit(&self) -> Index;
    /// Returns whether the node is the leader of its current term.
    fn is_leader(&self) -> bool;
    /// Returns the membership at the commit index, if the implementation exposes it.
    fn committed_members(&self) -> Option<&MembershipConfig> {
        None
    }

    /// Returns the role and term that a node must have had in order to send `message`. If a node crashes during a step,
    /// its state is lost, so checkers can only infer these from the messages it sent.
    fn claimed_by(message: &Self::Message) -> Option<(ClaimedRole, Term)>;
    /// Returns whether `reply` is the result of a command that went through the log, as opposed to a read that bypassed
    /// it or an administrative command.
    fn is_applied(reply: &Self::Reply) -> bool;
}

/// The role that a node must have had in order to send a particular message.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum ClaimedRole {
    /// The sender is the leader of the term.
    Leader,
    /// The sender is requesting votes, and has therefore voted for itself.
    Candidate,
    /// The sender has voted for the receiver.
    Voter,
}

impl<M: StateMachine> RaftNode for Raft<M> {
    type Command = M::Command;

    #[inline]
    fn term(&self) -> Term {
        self.term
    }

    fn committed_members(&self) -> Option<&MembershipConfig> {
        Some(self.configurations.at(self.commit))
    }

    #[inline]
    fn vote(&self) -> Option<NodeId> {
        self.vote
    }

    #[inline]
    fn log(&self) -> &Log<M::Command> {
        &self.log
    }

    #[inline]
    fn commit(&self) -> Index {
        self.commit
    }

    #[inline]
    fn is_leader(&self) -> bool {
        self.is_leader()
    }

    fn claimed_by(message: &Message<M>) -> Option<(ClaimedRole, Term)> {
        match message {
            Message::AppendEntries { term, .. } => Some((ClaimedRole::Leader, *term)),
            Message::RequestVote { term, .. } => Some((ClaimedRole::Candidate, *term)),
            Message::Vote { term, granted: true } => Some((ClaimedRole::Voter, *term)),
            _ => None,
        }
    }

    #[inline]
    fn is_applied(reply: &Self::Reply) -> bool {
        matches!(reply, Reply::Applied(_))
    }
}
