//! Messages, timers and records. A trip is identified by the request that asked for it.

use sim_protocol_parts::prelude::*;

/// A client's request: a trip on this day, with a seat at every service.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[debug("book {_0:?}")]
pub struct Trip(pub Key);

/// The outcome of a trip, which is also the reply to its client.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
pub enum Outcome {
    /// Every service has a seat for it.
    #[debug("booked")]
    Booked,
    /// A service had no seat left, and the trip was compensated.
    #[debug("sold_out")]
    SoldOut,
    /// A service did not answer, and the trip was compensated.
    #[debug("given_up")]
    GivenUp,
}

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug, Named)]
pub enum Message {
    /// The coordinator requests a seat.
    #[debug("Do({id}, {day:?})")]
    Do {
        /// The trip.
        id: RequestId,
        /// The day of the trip.
        day: Key,
    },
    /// The service has a seat for the trip.
    #[debug("Done({_0})")]
    Done(RequestId),
    /// The service has no seat left.
    #[debug("Full({_0})")]
    Full(RequestId),
    /// The coordinator compensates the trip.
    #[debug("Undo({_0})")]
    Undo(RequestId),
    /// The service has no seat for the trip, and will never take one.
    #[debug("Undone({_0})")]
    Undone(RequestId),
}

/// The timers of a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// The awaited service of this trip did not answer the coordinator in time.
    Silence(RequestId),
}

/// A record on disk.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
pub enum Record {
    /// The coordinator has begun a trip.
    #[debug("Begun({id}, {day:?})")]
    Begun {
        /// The trip.
        id: RequestId,
        /// The day of the trip.
        day: Key,
    },
    /// The coordinator compensates a trip.
    #[debug("Failed({id}, {outcome:?})")]
    Failed {
        /// The trip.
        id: RequestId,
        /// The reason.
        outcome: Outcome,
    },
    /// A trip is over.
    #[debug("Ended({id}, {outcome:?})")]
    Ended {
        /// The trip.
        id: RequestId,
        /// Its outcome.
        outcome: Outcome,
    },
    /// A service has taken a seat.
    #[debug("Done({id}, {day:?})")]
    Done {
        /// The trip.
        id: RequestId,
        /// The day of the trip.
        day: Key,
    },
    /// A service has undone its step, or will not perform it.
    #[debug("Undone({_0})")]
    Undone(RequestId),
}
