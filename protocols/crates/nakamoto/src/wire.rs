//! Messages between nodes, replies to clients, and records on disk.

use sim_protocol_parts::prelude::*;

use super::block::{Block, BlockId, Payment};

/// A client's request to pay a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[debug("pay {} with {}", self.0.to, self.0.coin)]
pub struct Request(pub Payment);

/// The confirmed outcome of a payment request.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
pub enum Reply {
    /// The coin was paid to the requested node.
    #[debug("paid")]
    Paid,
    /// The coin was paid to a different node.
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
    /// The miner has found a block.
    Found,
    /// Fires once the payee has had enough time to ship the goods. The attacker can then try to reverse the payment.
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
