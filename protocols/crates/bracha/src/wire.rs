//! Messages between nodes.

use sim_protocol_parts::prelude::*;

/// Identifies a broadcast by its origin and a sequence number.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug, Display)]
#[debug("{origin}/{number}")]
#[display("{self:?}")]
pub struct Id {
    /// The node that started the broadcast, as claimed in its messages.
    pub origin: NodeId,
    /// The position among the origin's broadcasts, starting at 1.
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
    /// The origin broadcasts a value.
    #[debug("Initial({id}: {value})")]
    Initial {
        /// The id of the broadcast.
        id: Id,
        /// The value.
        value: Value,
    },
    /// The sender echoes this value, and no other.
    #[debug("Echo({id}: {value})")]
    Echo {
        /// The id of the broadcast.
        id: Id,
        /// The value.
        value: Value,
    },
    /// The sender is ready to deliver this value, and knows that no honest node will be ready to deliver a different
    /// one.
    #[debug("Ready({id}: {value})")]
    Ready {
        /// The id of the broadcast.
        id: Id,
        /// The value.
        value: Value,
    },
}
