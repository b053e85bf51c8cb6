//! Messages between nodes, replies to clients, and records on disk.

use sim_protocol_parts::prelude::*;

use super::block::{Block, BlockId, Payment};

/// A client's request to pay a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[debug("pay {} with {}", self.0.to, self.0.coin)]
pub struct Request(pub Payment);

/// The confirmed use of a coin.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
pub enum Reply {
    /// It paid the requested node.
    #[debug("paid")]
    Paid,
    /// It had paid another node.
    #[debug("spent")]
    Spent,
}

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug, Named)]
pub enum Message {
    /// A new payment.
    #[debug("Payment({_0})")]
    Payment(Payment),
    /// A new block.
    Block(Rc<Block>),
    /// A request for a block that the sender lacks.
    #[debug("Ask({_0})")]
    Ask(BlockId),
}

/// The timers of a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// It finds a block.
    Found,
    /// The payee had the time to ship goods for a payment that will be reversed.
    Goods,
}

/// A record on a node's disk.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
pub enum Record {
    /// A block that the node accepted.
    Block(Rc<Block>),
    /// The node shipped the goods for this payment.
    #[debug("Shipped({_0})")]
    Shipped(Payment),
}
