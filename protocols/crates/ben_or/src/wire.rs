//! Messages between nodes.

use sim_protocol_parts::prelude::*;

/// The values to decide between: 0 and 1.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug, Display)]
#[display("{self:?}")]
pub enum Value {
    /// 0.
    #[debug("0")]
    Zero,
    /// 1.
    #[debug("1")]
    One,
}

impl Value {
    /// Both values.
    pub const BOTH: [Self; 2] = [Self::Zero, Self::One];
}

/// A client's proposal to a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("propose {_0}")]
pub struct Request(pub Value);

/// The two phases of a round.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Phase {
    /// Each node reports its value.
    Report,
    /// Each node votes for the value that more than half of all nodes reported, if it received so
    /// many reports.
    Vote,
}

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, Named)]
pub enum Message {
    /// The sender has this value.
    Report {
        /// The round, from one.
        round: u32,
        /// The value.
        value: Value,
    },
    /// The sender received this value from more than half of all nodes, or neither value from so
    /// many.
    Vote {
        /// The round, from one.
        round: u32,
        /// The value that it votes for; `None` for neither.
        value: Option<Value>,
    },
    /// The sender has decided.
    Decided(Value),
    /// A heartbeat.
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
