//! Retries with exponential back-off and jitter (Brooker 2015).
//!
//! `README.md`, which `sim list retries` prints, has the assumptions and references.
//!
//! # Guarantees
//!
//! A caller makes a limited number of attempts, and the minimum delay between them doubles each time. It gives up only
//! after the last attempt has timed out.
//!
//! Back-off does **not** limit the load on a service during a long outage. That requires a circuit breaker.
//!
//! # How it works
//!
//! The first node is the service. All other nodes are callers, which call the service on behalf of clients. A call
//! counts as failed if it times out. The caller then waits before it retries. The wait starts at `base_delay` and
//! doubles after each further failure, and a random delay of up to `jitter` is added to it.
//!
//! Without jitter, callers whose calls failed at the same time also retry at the same time. The service then receives
//! all of the retries at once, and may fail again.
//!
//! # Differences from the article
//!
//! * In the article, the whole delay is random ("full jitter"). Here, the jitter is added to a fixed delay, as it is in
//!   most programming exercises on this topic.

mod caller;
mod checks;
mod flaw;
mod highlight;
mod quantities;
mod renames;
mod rules;
mod subject;
mod usage;
mod wire;

use std::num::NonZeroU32;

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::turns::in_turn;

pub use self::caller::Caller;
pub use self::checks::{GivesUpAtAttemptLimit, MinimumBackoff};
pub use self::flaw::Flaw;
pub use self::subject::RetriesSubject;
pub use self::wire::{Attempt, CallOutcome, Message, Request, Timer};

sim_protocol_parts::engine!(RetriesSubject);

/// The ID of the node that runs the service. All other nodes are callers.
pub const SERVICE: NodeId = NodeId(0);

/// The settings of a caller.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Config {
    /// The maximum number of calls per request.
    pub attempts: NonZeroU32,
    /// The minimum back-off before the second call. It doubles with each further call.
    pub base_delay: Duration,
    /// The maximum random delay added to each back-off.
    pub jitter: Duration,
    /// How long a caller waits for an answer.
    pub timeout: Duration,
    /// The known bug to switch on, if any.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        let [base_delay, jitter, timeout] = [1_000, 1_000, 200].map(Duration::from_millis);
        Self {
            attempts: NonZeroU32::new(3).expect("3 is not zero"),
            base_delay,
            jitter,
            timeout,
            flaw: None,
        }
    }
}

/// A node that acts as either the service or a caller.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum RetryProtocolNode {
    /// The service, which replies to every call that reaches it.
    Service,
    /// A node that calls the service on behalf of clients.
    Caller(Caller),
}

impl Protocol for RetryProtocolNode {
    type Config = Config;
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Reply = CallOutcome;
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
            // Ignore messages meant for another role.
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

    fn kind(message: &Message) -> MessageKindId {
        message.kind()
    }

    fn role(&self) -> &'static str {
        match self {
            Self::Service => "service",
            Self::Caller(_) => "caller",
        }
    }
}
