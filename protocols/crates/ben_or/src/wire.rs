//! Messages between nodes.

use sim_protocol_parts::prelude::*;

/// One of the two values that the nodes can agree on, 0 or 1.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug, Display)]
#[display("{self:?}")]
pub enum BinaryValue {
    /// The value 0.
    #[debug("0")]
    Zero,
    /// The value 1.
    #[debug("1")]
    One,
}

impl BinaryValue {
    /// Both values.
    pub const BOTH: [Self; 2] = [Self::Zero, Self::One];
}

/// A client request that proposes a value to a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("propose {_0}")]
pub struct Request(pub BinaryValue);

/// The two phases of a round.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Phase {
    /// Each node reports its value.
    Report,
    /// Each node votes for a value if a majority of all nodes reported it, and otherwise abstains.
    Vote,
}

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, Named)]
pub enum Message {
    /// The sender reports its current value.
    Report {
        /// The round number, starting at 1.
        round: u32,
        /// The sender's value in this round.
        value: BinaryValue,
    },
    /// The sender's vote. It votes for a value if a majority of all nodes reported that value to it, and abstains
    /// otherwise.
    Vote {
        /// The round number, starting at 1.
        round: u32,
        /// The value voted for, or `None` for an abstention.
        value: Option<BinaryValue>,
    },
    /// The sender has decided this value.
    Decided(BinaryValue),
    /// A heartbeat for the receiver's failure detector.
    Alive,
}

impl fmt::Debug for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Report { round, value } => write!(f, "Report(round {round}, {value})"),
            Self::Vote { round, value: Some(value) } => write!(f, "Vote(round {round}, {value})"),
            Self::Vote { round, value: None } => write!(f, "Vote(round {round}, neither)"),
            Self::Decided(value) => write!(f, "Decided({value})"),
            Self::Alive => f.write_str("Alive"),
        }
    }
}
