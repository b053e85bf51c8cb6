//! Messages, timers and disk records. A trip is identified by its request ID.

use sim_protocol_parts::prelude::*;

/// A request to reserve a seat at every service on the given day.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[debug("book {_0:?}")]
pub struct BookingRequest(pub Key);

/// The outcome of a trip, which is also the reply to its client.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
pub enum Outcome {
    /// Every service has reserved a seat.
    #[debug("booked")]
    Booked,
    /// A service had no seats left, so the trip's other reservations were cancelled.
    #[debug("sold_out")]
    SoldOut,
    /// A service did not answer, so the trip's reservations were cancelled.
    #[debug("given_up")]
    GivenUp,
}

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug, Named)]
pub enum Message {
    /// The coordinator requests a seat.
    #[debug("Do({id}, {day:?})")]
    Do {
        /// The ID of the client request that started the trip.
        id: RequestId,
        /// The day of the trip.
        day: Key,
    },
    /// The service has reserved a seat for the trip.
    #[debug("Done({_0})")]
    Done(RequestId),
    /// The service has no seat left.
    #[debug("Full({_0})")]
    Full(RequestId),
    /// The coordinator asks a service to cancel the trip's reservation.
    #[debug("Undo({_0})")]
    Undo(RequestId),
    /// The service confirms that it holds no reservation for the trip and will not make one in the future.
    #[debug("Undone({_0})")]
    Undone(RequestId),
}

/// The timers of a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// The coordinator's current request for this trip has timed out.
    Silence(RequestId),
}

/// A record on disk.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
pub enum Record {
    /// The coordinator has begun a trip.
    #[debug("Begun({id}, {day:?})")]
    Begun {
        /// The ID of the client request that started the trip.
        id: RequestId,
        /// The day of the trip.
        day: Key,
    },
    /// A trip has failed, and the coordinator has started to cancel its reservations.
    #[debug("Failed({id}, {outcome:?})")]
    Failed {
        /// The ID of the client request that started the trip.
        id: RequestId,
        /// The reason for the failure.
        outcome: Outcome,
    },
    /// A trip's saga has ended.
    #[debug("Ended({id}, {outcome:?})")]
    Ended {
        /// The ID of the client request that started the trip.
        id: RequestId,
        /// The outcome reported to the client.
        outcome: Outcome,
    },
    /// A service has reserved a seat.
    #[debug("Done({id}, {day:?})")]
    Done {
        /// The ID of the client request that started the trip.
        id: RequestId,
        /// The day of the trip.
        day: Key,
    },
    /// A service has cancelled its reservation for this trip. If it had not made the reservation yet, it never will.
    #[debug("Undone({_0})")]
    Undone(RequestId),
}
