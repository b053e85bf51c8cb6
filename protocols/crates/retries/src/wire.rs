//! Requests, messages and timers.

use sim_protocol_parts::prelude::*;

/// A client's request to call the service.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[debug("call")]
pub struct Request;

/// The reply to a client.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
pub enum CallOutcome {
    /// The service answered.
    #[debug("answered")]
    Answered,
    /// The caller gave up, because every attempt to call the service timed out.
    #[debug("gave up")]
    GaveUp,
}

/// A single attempt to call the service.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{id}, {number}")]
pub struct Attempt {
    /// The client's request.
    pub id: RequestId,
    /// The attempt number, starting at one.
    pub number: u32,
}

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug, Named)]
pub enum Message {
    /// A request from a caller to the service.
    Call(Attempt),
    /// The service replies to the given attempt.
    Answer(Attempt),
}

/// The timers of a caller.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// A call was not answered in time.
    Silence(RequestId),
    /// The back-off before the next attempt has elapsed.
    Pause(RequestId),
}
