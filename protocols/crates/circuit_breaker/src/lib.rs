//! Circuit breakers: a caller stops calling a failing service, and probes it again after a cool-down (Nygard 2007).
//!
//! `README.md`, which `sim list circuit_breaker` prints, has the assumptions and references.
//!
//! # Guarantees
//!
//! The service recovers quickly from an overload or a pause. A confirmed payment is never made twice, no matter how
//! often the request is retried.
//!
//! There is **no** guarantee that a payment is made, since requests are rejected while a circuit is open.
//!
//! # How it works
//!
//! The first node is the service. It processes payments one at a time in arrival order, and each payment takes a fixed
//! time. All other nodes are callers, which call the service on behalf of clients. A call that times out counts as a
//! failure and is retried after a back-off.
//!
//! Retries can prevent an overloaded service from recovering. The longer its queue gets, the more calls time out and
//! are retried, until the service spends all its time on calls that have already been abandoned. An overload that
//! persists after its original cause has gone is called a *metastable failure* (Bronson et al. 2021).
//!
//! To prevent this, each caller has a [`CircuitBreaker`]. After too many consecutive failures, the circuit opens and no
//! calls are made. After a cool-down, the caller probes the service with a single call. A reply closes the circuit, and
//! a timeout starts another cool-down.
//!
//! A call's result counts only if the circuit has not changed state since the call was made. Replies that arrive after
//! the timeout are ignored.
//!
//! # Differences from the book
//!
//! * In the book, a half-open circuit admits all calls or a chosen few. Here it admits exactly one.
//! * The delay before a retry is chosen at random, between zero and a limit that doubles with each attempt ("full
//!   jitter", Brooker 2015).

mod breaker;
mod caller;
mod checks;
mod early;
mod flaw;
mod highlight;
mod renames;
mod rules;
mod service;
mod subject;
#[cfg(test)]
mod testing;
mod usage;
mod wire;

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::turns::in_turn;

pub use self::breaker::{CircuitBreaker, CircuitState};
pub use self::caller::Caller;
pub use self::checks::{
    EventualRecovery, ExponentialBackoffCheck, FailureThresholdCheck, NoCallsDuringCoolDown,
    NoCloseWithoutProbe, NoDuplicatePayments, ReplyMatchesOutcome,
};
pub use self::flaw::Flaw;
pub use self::service::PaymentService;
pub use self::subject::CircuitBreakerSubject;
pub use self::wire::{Message, PaymentAttempt, PaymentOutcome, PaymentRequest, Record, Timer};

sim_protocol_parts::engine!(CircuitBreakerSubject);

/// The ID of the payment service, which is the first node. All other nodes are callers.
pub const SERVICE: NodeId = NodeId(0);

/// The settings of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    /// How long the service takes to process one payment.
    pub service_time: Duration,
    /// How long a caller waits for an answer.
    pub timeout: Duration,
    /// The maximum number of calls per request.
    pub attempts: u32,
    /// The maximum back-off before the second attempt. It doubles with each further attempt.
    pub backoff: Duration,
    /// The number of failed calls in a row after which the circuit opens.
    pub failure_threshold: u32,
    /// How long the circuit stays open.
    pub cooldown: Duration,
    /// The known bug to switch on, if any.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        Self {
            service_time: Duration::from_millis(10),
            timeout: Duration::from_millis(200),
            attempts: 3,
            backoff: Duration::from_millis(100),
            failure_threshold: 3,
            cooldown: Duration::from_millis(500),
            flaw: None,
        }
    }
}

impl Config {
    /// Returns how long to wait before retrying, given the number of calls that have failed. The delay is random so
    /// that callers do not retry in lockstep, and its upper limit doubles with each failure.
    fn back_off(&self, failed: u32) -> DelayDistribution {
        let longest = self.backoff.as_nanos() << (failed - 1).min(16);
        (Duration::ZERO..=Duration::from_nanos(longest)).into()
    }
}

/// A node: the service or a caller.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum PaymentNode {
    /// The service, which processes payments.
    Service(PaymentService),
    /// A caller, which forwards clients' requests to the service through a circuit breaker.
    Caller(Caller),
}

impl Protocol for PaymentNode {
    type Config = Config;
    type Message = Message;
    type Timer = Timer;
    type Request = PaymentRequest;
    type Reply = PaymentOutcome;
    type Record = Record;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let config = *cluster.config(me);
        match me {
            SERVICE => Self::Service(PaymentService::new(config)),
            _ => Self::Caller(Caller::new(config)),
        }
    }

    fn restore(&mut self, found: RecoveredRecords<Record>) {
        if let Self::Service(service) = self {
            service.paid.extend(found.records().map(|Record::Paid(id)| id));
        }
    }

    fn on_start(&mut self, _: &mut Context<Self>) {}

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        match (self, message) {
            (Self::Service(node), Message::Pay(attempt)) => node.on_pay(cx, from, attempt),
            (Self::Caller(node), Message::Paid(attempt)) => node.on_paid(cx, attempt),
            // Ignore messages meant for another role.
            _ => {}
        }
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, timer: Timer) {
        match (self, timer) {
            (Self::Service(node), Timer::Work) => node.on_work(cx),
            (Self::Caller(node), Timer::Silence(id)) => node.on_timeout(cx, id),
            (Self::Caller(node), Timer::Again(id)) => node.retry(cx, id),
            _ => {}
        }
    }

    fn on_request(
        &mut self,
        cx: &mut Context<Self>,
        id: RequestId,
        PaymentRequest: PaymentRequest,
    ) {
        match self {
            Self::Caller(caller) => caller.on_request(cx, id),
            Self::Service(_) => cx.redirect(id, in_turn(cx, SERVICE, id.client.index())),
        }
    }

    fn kind(message: &Message) -> MessageKindId {
        message.kind()
    }

    fn role(&self) -> &'static str {
        match self {
            Self::Service(_) => "service",
            Self::Caller(_) => "caller",
        }
    }
}
