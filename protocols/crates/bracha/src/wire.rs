//! Messages between nodes.

use sim_protocol_parts::prelude::*;

/// Identifies a broadcast by its origin and a sequence number.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug, Display)]
#[debug("{origin}/{number}")]
#[display("{self:?}")]
pub struct BroadcastId {
    /// The node that started the broadcast, as claimed in its messages.
    pub origin: NodeId,
    /// The sequence number of this broadcast at the node that started it. The first broadcast has number 1.
    pub number: u32,
}

/// A value that is broadcast.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug, Display)]
#[debug("{_0}")]
pub struct Value(pub u32);

/// A client's request that a node broadcast a value.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("broadcast {_0}")]
pub struct Request(pub Value);

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug, Named)]
pub enum Message {
    /// Starts a broadcast by sending its value to all nodes.
    #[debug("Initial({id}: {value})")]
    Initial {
        /// The id of the broadcast.
        id: BroadcastId,
        /// The value being broadcast.
        value: Value,
    },
    /// The sender repeats the value that it received. An honest node echoes only one value per broadcast.
    #[debug("Echo({id}: {value})")]
    Echo {
        /// The id of the broadcast.
        id: BroadcastId,
        /// The value being echoed.
        value: Value,
    },
    /// The sender is ready to deliver this value, and knows that no honest node will be ready to deliver a different
    /// one.
    #[debug("Ready({id}: {value})")]
    Ready {
        /// The id of the broadcast.
        id: BroadcastId,
        /// The value that the sender is ready to deliver.
        value: Value,
    },
}
