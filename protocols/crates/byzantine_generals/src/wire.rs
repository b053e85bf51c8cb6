//! Messages between generals.

use sim_core::signed::Signed;
use sim_protocol_parts::prelude::*;

/// An order to all generals.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug, Display)]
#[display("{self:?}")]
pub enum Order {
    /// Also the decision where there is no order.
    #[debug("retreat")]
    Retreat,
    /// It fails unless all loyal generals attack.
    #[debug("attack")]
    Attack,
}

impl Order {
    /// The order that a traitor sends in its place.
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
pub struct Request(pub Order);

/// The timers of a general.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// A round is over, and the next begins.
    Round,
}

/// A message between generals.
#[derive(Clone, PartialEq, Eq, Hash, Named)]
pub enum Message {
    /// The sender relays an order, without proof.
    Oral {
        /// The generals who relayed it: the commander first, the sender last.
        path: Vec<NodeId>,
        /// The order.
        order: Order,
    },
    /// The signatures of all who relayed an order: the commander first, the sender last.
    Written(Vec<Signed<Order>>),
}

impl fmt::Debug for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (order, through): (_, Vec<NodeId>) = match self {
            Self::Oral { path, order } => (Some(*order), path.clone()),
            Self::Written(signatures) => {
                (signatures.first().map(|it| **it), signatures.iter().map(Signed::by).collect())
            }
        };
        let by = if through.is_empty() { "" } else { " by " };
        write!(f, "{}({}{by}{})", self.name(), order.iter().format(""), through.iter().format(", "))
    }
}
