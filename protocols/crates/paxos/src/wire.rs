//! Messages, timers and disk records.

use sim_protocol_parts::prelude::*;

/// A ballot, called a proposal number in Paxos Made Simple. Ballots are totally ordered, and each belongs to one
/// proposer (§2.4). In an `Option<Ballot>`, `None` means "no ballot" and is lower than any ballot.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug, Display)]
#[debug("{round}/{proposer}")]
#[display("{self:?}")]
pub struct Ballot {
    /// The round number, starting at 1.
    pub round: u32,
    /// The proposer that owns the ballot.
    pub proposer: NodeId,
}

/// A value to agree on.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug, Display)]
#[debug("{self}")]
#[display("{}", StoredValue::of(u64::from(*_0)))]
pub struct Value(pub u32);

/// A value, and the ballot in which it is proposed.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("ballot {ballot}: {value}")]
pub struct Proposal {
    /// The ballot in which the value is proposed.
    pub ballot: Ballot,
    /// The proposed value.
    pub value: Value,
}

/// A client's request to propose a value. The reply is the chosen value.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("propose {_0}")]
pub struct Request(pub Value);

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, Named)]
pub enum Message {
    /// A proposer asks acceptors to promise not to accept any lower ballot (phase 1a).
    Prepare {
        /// The new ballot.
        ballot: Ballot,
    },
    /// An acceptor promises not to accept any lower ballot (phase 1b).
    Promise {
        /// The promised ballot.
        ballot: Ballot,
        /// The proposal that the acceptor accepted last.
        accepted: Option<Proposal>,
    },
    /// A proposer asks acceptors to accept a proposal (phase 2a).
    Accept {
        /// The proposal to accept.
        proposal: Proposal,
    },
    /// An acceptor accepted a proposal (phase 2b).
    Accepted {
        /// The proposal that was accepted.
        proposal: Proposal,
    },
    /// An acceptor rejects a request because it has promised a higher ballot.
    Refused {
        /// The ballot that the acceptor has promised.
        promised: Ballot,
    },
    /// A learner asks for the chosen value.
    Ask,
    /// A proposer sends the chosen value to a learner that asked for it.
    Chosen {
        /// The chosen value.
        value: Value,
    },
}

/// A record on the disk of a node.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Record {
    /// The proposer has used this round.
    Tried(u32),
    /// The acceptor has promised not to accept any ballot lower than this one.
    Promised(Ballot),
    /// The acceptor has accepted this proposal. This also counts as a promise not to accept any lower ballot.
    Accepted(Proposal),
}

/// The timers of a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// The proposer's ballot did not succeed in time.
    Retry,
    /// Fires if the learner still does not know the chosen value and should ask for it.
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
