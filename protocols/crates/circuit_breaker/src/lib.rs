//! Circuit breakers: a caller stops calling a service that fails, and tries again after a rest
//! (Nygard 2007).
//!
//! # Guarantees
//!
//! A service that was overloaded or paused recovers soon after. A confirmed payment is not made
//! again, however often it is requested.
//!
//! It does **not** promise that a payment is made: while a circuit is open, requests are rejected.
//!
//! # How it works
//!
//! The first node is the service. It makes one payment after another, in the order of the calls,
//! and each takes time. All other nodes are callers: clients send requests to them, and they call
//! the service. A call that is not answered in time has failed, and is retried after a back-off.
//!
//! Such retries keep an overloaded service overloaded: the longer its queue, the more calls time
//! out and are repeated, until it works only for callers that have given up. The overload outlasts
//! its cause: a *metastable failure* (Bronson et al. 2021). So each caller has a [`Breaker`]. When
//! too many calls in a row have failed, its circuit opens, and no call is made. After a rest a
//! single call probes the service: an answer closes the circuit, a timeout begins another rest.
//!
//! The result of a call counts only if the circuit has not changed since the call was made, and an
//! answer after the timeout counts as none.
//!
//! # Assumptions
//!
//! The service has the capacity for all requests, if none is retried. Monotonic clocks run at about
//! the same rate; wall clocks may be wrong.
//!
//! # Differences from the book
//!
//! * There a half-open circuit lets all calls through, or a chosen few. Here it is one.
//! * Back-offs are drawn between zero and a limit that doubles with each attempt ("full jitter",
//!   Brooker 2015).
//!
//! # Read first
//!
//! Michael Nygard, *Release It!*, 2007, §5.2; Nathan Bronson et al., *Metastable Failures in
//! Distributed Systems*, HotOS 2021; Marc Brooker, *Exponential Backoff And Jitter*, AWS
//! Architecture Blog, 2015.

mod breaker;
mod caller;
mod checks;
mod early;
pub mod flaw;
mod released;
mod rules;
mod service;
mod subject;
#[cfg(test)]
mod testing;
mod wire;

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::turns::in_turn;

pub use self::breaker::{Breaker, Circuit};
pub use self::caller::Caller;
pub use self::checks::{
    BacksOff, ClosesWhenAnswered, LeftAlone, OpensForAReason, OutcomeIsTrue, PaidOnce, Recovers,
};
pub use self::released::Flaw;
pub use self::service::Service;
pub use self::subject::Payments;
pub use self::wire::{Attempt, Message, Outcome, Pay, Record, Timer};

sim_protocol_parts::engine!(Payments);

/// The service: the first node. All others are callers.
pub const SERVICE: NodeId = NodeId(0);

/// The settings of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    /// The time that the service needs for a payment.
    pub work: Duration,
    /// How long a caller waits for an answer.
    pub timeout: Duration,
    /// The number of calls for one request, after which the caller gives up.
    pub attempts: u32,
    /// The longest back-off before the second attempt. It doubles before each further one.
    pub pause: Duration,
    /// The number of failed calls in a row after which the circuit opens.
    pub failures: u32,
    /// How long the circuit stays open.
    pub rest: Duration,
    /// The flaw to run with.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        Self {
            work: Duration::from_millis(10),
            timeout: Duration::from_millis(200),
            attempts: 3,
            pause: Duration::from_millis(100),
            failures: 3,
            rest: Duration::from_millis(500),
            flaw: None,
        }
    }
}

impl Config {
    /// The pause after so many failed calls: random, so that callers do not return together, and twice as long at most after
    /// each further one.
    fn back_off(&self, failed: u32) -> Delay {
        let longest = self.pause.as_nanos() << (failed - 1).min(16);
        (Duration::ZERO..=Duration::from_nanos(longest)).into()
    }
}

/// A node: the service or a caller.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Shielded {
    /// Makes payments.
    Service(Service),
    /// Calls the service for clients.
    Caller(Caller),
}

impl Protocol for Shielded {
    type Config = Config;
    type Message = Message;
    type Timer = Timer;
    type Request = Pay;
    type Reply = Outcome;
    type Record = Record;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let config = *cluster.config(me);
        let flaw = released::flaw_of(cluster.mutant(me), config.flaw);
        match me {
            SERVICE => Self::Service(Service::new(config, flaw)),
            _ => Self::Caller(Caller::new(config, flaw)),
        }
    }

    fn restore(&mut self, found: Recovered<Record>) {
        if let Self::Service(service) = self {
            service.paid.extend(found.records().map(|Record::Paid(id)| id));
        }
    }

    fn on_start(&mut self, _: &mut Context<Self>) {}

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        match (self, message) {
            (Self::Service(node), Message::Pay(attempt)) => node.on_pay(cx, from, attempt),
            (Self::Caller(node), Message::Paid(attempt)) => node.on_paid(cx, attempt),
            // Sent to the wrong role.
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

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, Pay: Pay) {
        match self {
            Self::Caller(caller) => caller.on_request(cx, id),
            Self::Service(_) => cx.redirect(id, in_turn(cx, SERVICE, id.client.index())),
        }
    }

    fn kind(message: &Message) -> Kind {
        message.kind()
    }

    fn role(&self) -> &'static str {
        match self {
            Self::Service(_) => "service",
            Self::Caller(_) => "caller",
        }
    }
}
