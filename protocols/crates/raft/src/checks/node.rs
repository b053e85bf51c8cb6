//! A node of an implementation of Raft, as the invariants see it. So they judge other implementations too.

use sim_protocol_parts::machine::Machine;
use sim_protocol_parts::prelude::*;

use crate::log::{Index, Log, Term};
use crate::members::Members;
use crate::wire::Message;
use crate::{Raft, Reply};

/// A node of an implementation of Raft.
pub trait Node: Protocol {
    /// A command in its log.
    type Command;

    /// The latest term that it has heard of.
    fn term(&self) -> Term;
    /// The candidate that it voted for in this term.
    fn vote(&self) -> Option<NodeId>;
    /// Its log.
    fn log(&self) -> &Log<Self::Command>;
    /// The last entry that it knows to be committed.
    fn commit(&self) -> Index;
    /// Whether it leads its term.
    fn is_leader(&self) -> bool;
    /// The members at its commit index, if the implementation reveals them.
    fn committed_members(&self) -> Option<&Members> {
        None
    }

    /// The role that the sender of a message claims, and the term. After a step that a crash
    /// interrupted, messages are all that is known of it.
    fn claimed_by(message: &Self::Message) -> Option<(Claim, Term)>;
    /// Whether a reply reports a command as applied at its position in the log.
    fn is_applied(reply: &Self::Reply) -> bool;
}

/// The role that a message claims for its sender.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Claim {
    /// It leads the term.
    Leader,
    /// It asks for votes, and so has voted for itself.
    Candidate,
    /// It votes for the receiver.
    Voter,
}

impl<M: Machine> Node for Raft<M> {
    type Command = M::Command;

    #[inline]
    fn term(&self) -> Term {
        self.term
    }

    fn committed_members(&self) -> Option<&Members> {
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

    fn claimed_by(message: &Message<M>) -> Option<(Claim, Term)> {
        match message {
            Message::AppendEntries { term, .. } => Some((Claim::Leader, *term)),
            Message::RequestVote { term, .. } => Some((Claim::Candidate, *term)),
            Message::Vote { term, granted: true } => Some((Claim::Voter, *term)),
            _ => None,
        }
    }

    #[inline]
    fn is_applied(reply: &Self::Reply) -> bool {
        matches!(reply, Reply::Applied(_))
    }
}
