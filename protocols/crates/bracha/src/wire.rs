//! Messages between nodes.

use sim_protocol_parts::prelude::*;

/// The id of a broadcast: its origin, and its number among those of the origin, from one.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug, Display)]
#[debug("{origin}/{number}")]
#[display("{self:?}")]
pub struct Id {
    /// The node that began it, by what its messages say.
    pub origin: NodeId,
    /// Its number among the broadcasts of the origin.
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
    /// The sender is ready for this value, and knows that no honest node will be ready for another.
    #[debug("Ready({id}: {value})")]
    Ready {
        /// The id of the broadcast.
        id: Id,
        /// The value.
        value: Value,
    },
}
