//! Retries with exponential back-off and jitter (Brooker 2015).
//!
//! # Guarantees
//!
//! A caller makes a limited number of attempts, and pauses before each further one, at least twice as long each time.
//! It gives up only after the last attempt has timed out.
//!
//! It does **not** limit the load on a service that stays down for longer: that is what a circuit breaker is for.
//!
//! # How it works
//!
//! The first node is the service, all others are callers. Clients send requests to the callers, and these call the
//! service. A call that is not answered in time has failed. Before the next one the caller pauses for `base`, doubled with
//! each failure, plus a random part of `jitter`.
//!
//! Without that part, all callers that failed together return together, again and again: the service gets all retries
//! within an instant, and may fail once more.
//!
//! # Assumptions
//!
//! A call may be repeated without harm. Messages may be lost, delayed, duplicated and reordered.
//!
//! # Differences from the article
//!
//! * There the whole pause is random ("full jitter"). Here only what is added to it is, as in most exercises.
//!
//! # Read first
//!
//! Marc Brooker, *Exponential Backoff And Jitter*, AWS Architecture Blog, 2015.

mod caller;
mod checks;
mod flaw;
mod quantities;
mod rules;
mod subject;
mod wire;

use std::num::NonZeroU32;

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::turns::in_turn;

pub use self::caller::Caller;
pub use self::checks::{BacksOff, TriesEnough};
pub use self::flaw::Flaw;
pub use self::subject::RetriedCalls;
pub use self::wire::{Attempt, Message, Outcome, Request, Timer};

sim_protocol_parts::engine!(RetriedCalls);

/// The service: the first node. All others are callers.
pub const SERVICE: NodeId = NodeId(0);

/// The settings of a caller.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Config {
    /// The greatest number of calls for one request.
    pub attempts: NonZeroU32,
    /// The least pause before the second call. It doubles before each further one.
    pub base: Duration,
    /// The greatest random part that is added to each pause.
    pub jitter: Duration,
    /// How long a caller waits for an answer.
    pub timeout: Duration,
    /// The flaw to run with.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        let [base, jitter, timeout] = [1_000, 1_000, 200].map(Duration::from_millis);
        Self { attempts: NonZeroU32::new(3).expect("not zero"), base, jitter, timeout, flaw: None }
    }
}

/// A node: the service or a caller.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Retries {
    /// Answers calls.
    Service,
    /// Calls the service for clients.
    Caller(Caller),
}

impl Protocol for Retries {
    type Config = Config;
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Reply = Outcome;
    type Record = Never;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        match me {
            SERVICE => Self::Service,
            _ => Self::Caller(Caller::new(*cluster.config(me))),
        }
    }

    fn on_start(&mut self, _: &mut Context<Self>) {}

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        match (self, message) {
            (Self::Service, Message::Call(attempt)) => cx.send(from, Message::Answer(attempt)),
            (Self::Caller(caller), Message::Answer(attempt)) => caller.on_answer(cx, attempt),
            // Sent to the wrong role.
            _ => {}
        }
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, timer: Timer) {
        match (self, timer) {
            (Self::Caller(caller), Timer::Silence(id)) => caller.on_timeout(cx, id),
            (Self::Caller(caller), Timer::Pause(id)) => caller.on_pause_over(cx, id),
            (Self::Service, _) => {}
        }
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, Request: Request) {
        match self {
            Self::Caller(caller) => caller.on_request(cx, id),
            Self::Service => cx.redirect(id, in_turn(cx, SERVICE, id.client.index())),
        }
    }

    fn kind(message: &Message) -> Kind {
        message.kind()
    }

    fn role(&self) -> &'static str {
        match self {
            Self::Service => "service",
            Self::Caller(_) => "caller",
        }
    }
}
