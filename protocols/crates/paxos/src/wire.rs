//! Messages, and records on disk.

use sim_protocol_parts::prelude::*;

/// A ballot: the paper calls it a proposal number. Each belongs to one proposer (Paxos Made Simple
/// §2.4), and all are totally ordered. *No ballot*, which is below all, is `None`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug, Display)]
#[debug("{round}/{proposer}")]
#[display("{self:?}")]
pub struct Ballot {
    /// The number of the attempt, from one.
    pub round: u32,
    /// The proposer that began it.
    pub proposer: NodeId,
}

/// A value to agree on.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug, Display)]
#[debug("{_0}")]
pub struct Value(pub u32);

/// A value, and the ballot in which it is proposed.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("ballot {ballot}: {value}")]
pub struct Proposal {
    /// The ballot.
    pub ballot: Ballot,
    /// The value.
    pub value: Value,
}

/// A client's proposal of a value. The reply is the chosen one.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("propose {_0}")]
pub struct Request(pub Value);

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, Named)]
pub enum Message {
    /// A proposer asks for the promise to accept nothing in a lower ballot (phase 1a).
    Prepare {
        /// The new ballot.
        ballot: Ballot,
    },
    /// An acceptor promises that (phase 1b).
    Promise {
        /// The promised ballot.
        ballot: Ballot,
        /// The proposal that it accepted last.
        accepted: Option<Proposal>,
    },
    /// A proposer asks to accept its proposal (phase 2a).
    Accept {
        /// The proposal.
        proposal: Proposal,
    },
    /// An acceptor accepted a proposal (phase 2b).
    Accepted {
        /// The proposal.
        proposal: Proposal,
    },
    /// An acceptor refuses a request because of a promise.
    Refused {
        /// The ballot that it has promised.
        promised: Ballot,
    },
    /// A learner asks for the chosen value.
    Ask,
    /// The reply to a learner.
    Chosen {
        /// The chosen value.
        value: Value,
    },
}

/// A record on the disk of a node.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Record {
    /// As proposer, it used this round.
    Tried(u32),
    /// As acceptor, it promised to accept nothing below this ballot.
    Promised(Ballot),
    /// As acceptor, it accepted this proposal, and so promised its ballot too.
    Accepted(Proposal),
}

/// The timers of a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// As proposer: the ballot did not succeed in time.
    Retry,
    /// As learner: the chosen value is still unknown.
    Ask,
}

impl fmt::Debug for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())?;
        match self {
            Self::Prepare { ballot } => write!(f, "(ballot {ballot})"),
            Self::Promise { ballot, accepted: None } => write!(f, "(ballot {ballot})"),
            Self::Promise { ballot, accepted: Some(last) } => {
                write!(f, "(ballot {ballot}, accepted {} in {})", last.value, last.ballot)
            }
            Self::Accept { proposal } | Self::Accepted { proposal } => write!(f, "({proposal:?})"),
            Self::Refused { promised } => write!(f, "(promised {promised})"),
            Self::Ask => Ok(()),
            Self::Chosen { value } => write!(f, "({value})"),
        }
    }
}
