//! Requests, messages, timers and disk records. A payment is identified by its request ID.

use sim_protocol_parts::prelude::*;

/// A client's request to make a payment.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[debug("pay")]
pub struct PaymentRequest;

/// The reply to a client.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
pub enum PaymentOutcome {
    /// The payment was made.
    #[debug("paid")]
    Paid,
    /// The request was rejected without calling the service, because the circuit is open or the request is invalid. The
    /// service may still have received the same request from another caller, or from this caller before a crash.
    #[debug("turned_away")]
    TurnedAway,
    /// The service did not answer. The payment may already have been made, or may be made later.
    #[debug("unanswered")]
    Unanswered,
}

/// A single attempt to make a payment.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{id}, {number}")]
pub struct PaymentAttempt {
    /// The client's request.
    pub id: RequestId,
    /// The attempt number, starting at 1.
    pub number: u32,
}

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug, Named)]
pub enum Message {
    /// A caller requests a payment.
    Pay(PaymentAttempt),
    /// The service confirms that the payment has been made, either by this attempt or by an earlier one.
    Paid(PaymentAttempt),
}

/// The timers of a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// The service has finished processing a call.
    Work,
    /// A call was not answered in time.
    Silence(RequestId),
    /// The back-off before the next attempt is over.
    Again(RequestId),
}

/// A record on disk.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
pub enum Record {
    /// The service has made a payment.
    #[debug("Paid({_0})")]
    Paid(RequestId),
}
