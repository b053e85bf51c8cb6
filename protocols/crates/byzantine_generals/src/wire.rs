//! Messages between generals.

use sim_core::protocol::Signed;
use sim_protocol_parts::prelude::*;

/// The order on which the generals must agree: attack or retreat.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug, Display)]
#[display("{self:?}")]
pub enum BattleOrder {
    /// Retreat. This is also the default when no order arrives.
    #[debug("retreat")]
    Retreat,
    /// Attack. An attack fails unless all loyal generals take part.
    #[debug("attack")]
    Attack,
}

impl BattleOrder {
    /// Returns the opposite order.
    pub(super) const fn other(self) -> Self {
        match self {
            Self::Retreat => Self::Attack,
            Self::Attack => Self::Retreat,
        }
    }
}

/// A client's request that the commander give this order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("order {_0}")]
pub struct Request(pub BattleOrder);

/// The timers of a general.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// A round is over, and the next begins.
    Round,
}

/// A message between generals.
#[derive(Clone, PartialEq, Eq, Hash, Named)]
pub enum Message {
    /// An order that is relayed without signatures.
    Oral {
        /// The generals who relayed the order, from the commander to the sender.
        path: Vec<NodeId>,
        /// The order being relayed.
        order: BattleOrder,
    },
    /// An order signed by everyone who relayed it, from the commander to the sender.
    Written(Vec<Signed<BattleOrder>>),
}

impl fmt::Debug for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (order, through): (_, Vec<NodeId>) = match self {
            Self::Oral { path, order } => (Some(*order), path.clone()),
            Self::Written(signatures) => (
                signatures.first().map(|signature| **signature),
                signatures.iter().map(Signed::by).collect(),
            ),
        };
        let by = if through.is_empty() { "" } else { " by " };
        write!(f, "{}({}{by}{})", self.name(), order.iter().format(""), through.iter().format(", "))
    }
}
