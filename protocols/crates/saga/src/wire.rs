//! Messages, timers and disk records. A trip is identified by its request ID.

use sim_protocol_parts::prelude::*;

/// A request to reserve a seat at every service on the given day.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[debug("book {_0:?}")]
pub struct BookingRequest(pub Key);

/// The name by which a booking refers to a saga definition.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{_0}")]
pub struct SagaDefinitionName(pub String);

/// A client's request.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
#[non_exhaustive]
pub enum Request {
    /// Books a seat at every service, in node order.
    #[debug("{_0:?}")]
    Book(BookingRequest),
    /// Books a trip using the named definition.
    #[debug("{_0:?} as {_1:?}")]
    BookAs(BookingRequest, SagaDefinitionName),
    /// Defines a saga that books a seat at each of these services, in order. Trips in progress keep their original
    /// steps.
    #[debug("define {_0:?} {}", _1.iter().format(","))]
    Define(SagaDefinitionName, Vec<NodeId>),
}

/// The reply to a client.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[non_exhaustive]
pub enum Reply {
    /// The trip's saga has ended with this outcome.
    #[debug("{_0:?}")]
    Ended(Outcome),
    /// The definition has been stored durably.
    #[debug("defined")]
    Defined,
    /// No definition has the requested name.
    #[debug("unknown")]
    Unknown,
}

/// The outcome of a trip.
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
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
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
    /// A new or updated definition.
    #[debug("Defined({_0}, {_1:?}, {})", _2.iter().format(","))]
    Defined(RequestId, SagaDefinitionName, Vec<NodeId>),
    /// Records that a booking was rejected because its definition did not exist. This ensures that a delayed duplicate
    /// of the request is also rejected.
    #[debug("Unknown({_0})")]
    Unknown(RequestId),
    /// The definition and steps of a trip that is about to start.
    #[debug("Steps({_0}, {_1:?}, {})", _2.iter().format(","))]
    Steps(RequestId, SagaDefinitionName, Vec<NodeId>),
}
