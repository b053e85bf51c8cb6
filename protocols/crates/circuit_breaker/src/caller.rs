//! The caller role: a node that forwards client requests to the service through a circuit breaker.

use sim_protocol_parts::incidental::Incidental;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::sessions::Sessions;

use super::breaker::{CallPermit, CircuitBreaker};
use super::wire::{Message, PaymentAttempt, PaymentOutcome, Timer};
use super::{Config, PaymentNode, SERVICE};

/// A node that calls the service through a circuit breaker on behalf of clients.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Caller {
    pub(super) config: Config,
    breaker: CircuitBreaker,
    pub(super) calls: SortedMap<RequestId, PendingCall>,
    /// The last reply to each client, for answering retries.
    replies: Sessions<PaymentOutcome>,
    retry_delays: Incidental<RetryDelays>,
}

/// Measurements of the delay between a failed call and the next attempt.
#[derive(Clone, Default, Debug)]
pub(super) struct RetryDelays {
    since: SortedMap<RequestId, Time>,
    pub(super) lengths: Vec<Duration>,
}

/// A request in progress.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) struct PendingCall {
    /// The number of times that the service has been called for this request.
    attempts: u32,
    /// The permit that the circuit breaker issued for the latest call, or `None` once that call has timed out.
    awaited: Option<CallPermit>,
}

impl Caller {
    pub(super) fn new(config: Config) -> Self {
        let breaker = CircuitBreaker::new(config);
        let (calls, replies, retry_delays) =
            (SortedMap::new(), Sessions::default(), Incidental::default());
        Self { config, breaker, calls, replies, retry_delays }
    }

    /// Returns the back-off delays measured so far.
    pub(super) fn retry_delays(&self) -> &[Duration] {
        &self.retry_delays.lengths
    }

    /// Returns the circuit breaker of this caller.
    #[must_use]
    pub const fn breaker(&self) -> &CircuitBreaker {
        &self.breaker
    }

    /// Handles a client's payment request, which may be a retry.
    pub(super) fn on_request(&mut self, cx: &mut Context<PaymentNode>, id: RequestId) {
        if let Some(outcome) = self.replies.output(id) {
            return cx.reply(id, *outcome);
        }
        if self.calls.contains_key(&id) || self.replies.is_past(id) {
            return;
        }
        if cx.buggify("invalid_request") {
            cx.reached("invalid_request_rejected");
            self.breaker.on_invalid_request(cx);
            return self.end(cx, id, PaymentOutcome::TurnedAway);
        }
        self.call(cx, PaymentAttempt { id, number: 1 });
    }

    fn call(&mut self, cx: &mut Context<PaymentNode>, attempt: PaymentAttempt) {
        let PaymentAttempt { id, number } = attempt;
        let Some(permit) = self.breaker.admit(cx) else {
            cx.reached("call_short_circuited");
            let was_called = number > 1;
            let outcome =
                if was_called { PaymentOutcome::Unanswered } else { PaymentOutcome::TurnedAway };
            return self.end(cx, id, outcome);
        };
        self.calls.insert(id, PendingCall { attempts: number, awaited: Some(permit) });
        cx.send(SERVICE, Message::Pay(attempt));
        cx.set_timer(Timer::Silence(id), self.config.timeout);
    }

    /// Handles a payment confirmation. It is ignored if it belongs to an earlier attempt or arrives after the timeout.
    pub(super) fn on_paid(&mut self, cx: &mut Context<PaymentNode>, attempt: PaymentAttempt) {
        let PaymentAttempt { id, number } = attempt;
        let call = self.calls.get(&id).filter(|call| call.attempts == number);
        let Some(&PendingCall { awaited: Some(permit), .. }) = call else {
            return cx.reached("late_reply");
        };
        cx.cancel_timer(Timer::Silence(id));
        self.breaker.succeeded(cx, permit);
        self.end(cx, id, PaymentOutcome::Paid);
    }

    /// Handles a call timeout by scheduling a retry or giving up.
    pub(super) fn on_timeout(&mut self, cx: &mut Context<PaymentNode>, id: RequestId) {
        let Some(call) = self.calls.get_mut(&id) else { return };
        let attempts = call.attempts;
        if let Some(permit) = call.awaited.take() {
            self.breaker.failed(cx, permit);
        }
        if attempts >= self.config.attempts {
            return self.end(cx, id, self.breaker.unanswered());
        }
        self.retry_delays.since.insert(id, cx.now());
        cx.set_timer(Timer::Again(id), self.breaker.retry_delay(&self.config, attempts));
    }

    pub(super) fn retry(&mut self, cx: &mut Context<PaymentNode>, id: RequestId) {
        let pause = self.retry_delays.since.remove(&id).map(|since| cx.now().since(since));
        self.retry_delays.lengths.extend(pause);
        if let Some(PendingCall { attempts, .. }) = self.calls.get(&id) {
            self.call(cx, PaymentAttempt { id, number: attempts + 1 });
        }
    }

    fn end(&mut self, cx: &mut Context<PaymentNode>, id: RequestId, outcome: PaymentOutcome) {
        self.calls.remove(&id);
        self.replies.remember(id, outcome);
        cx.reply(id, outcome);
    }
}

#[cfg(test)]
mod tests {
    use super::super::PaymentRequest;
    use super::super::testing::{self, ID};
    use super::*;
    use sim_protocol_parts::testing::{TestNode, request};

    const SILENCE: &str = "timer Silence(c1#1) in 200ms";

    fn caller() -> TestNode<PaymentNode> {
        testing::node(1, None)
    }

    fn paid(number: u32) -> Message {
        Message::Paid(PaymentAttempt { id: ID, number })
    }

    #[test]
    fn a_call_is_retried_until_it_is_answered_in_time() {
        let mut node = caller();
        assert_eq!(node.deliver_request(1, PaymentRequest), ["-> n0 Pay(c1#1, 1)", SILENCE]);
        assert!(node.deliver_request(1, PaymentRequest).is_empty(), "the request is in progress");
        assert_eq!(node.fire_timer(Timer::Silence(ID)), ["timer Again(c1#1) in 0s..100ms"]);
        assert_eq!(node.deliver_message(0, paid(1)), ["reached late_reply"]);
        assert_eq!(node.fire_timer(Timer::Again(ID)), ["-> n0 Pay(c1#1, 2)", SILENCE]);
        assert_eq!(node.deliver_message(0, paid(1)), ["reached late_reply"]);
        assert_eq!(node.deliver_message(0, paid(2)), ["cancel Silence(c1#1)", "=> c1#1 paid"]);
    }

    #[test]
    fn a_caller_gives_up_after_the_last_attempt() {
        let mut node = caller();
        node.deliver_request(1, PaymentRequest);
        for longest in ["100ms", "200ms"] {
            let again = format!("timer Again(c1#1) in 0s..{longest}");
            assert_eq!(node.fire_timer(Timer::Silence(ID)), [again]);
            node.fire_timer(Timer::Again(ID));
        }
        assert_eq!(node.fire_timer(Timer::Silence(ID)), ["reached opened", "=> c1#1 unanswered"]);
        assert_eq!(
            node.deliver_request(1, PaymentRequest),
            ["=> c1#1 unanswered"],
            "it may have been paid"
        );
    }

    #[test]
    fn requests_are_rejected_while_the_circuit_is_open() {
        let mut node = caller();
        (1..=3).for_each(|number| drop(node.deliver_request(number, PaymentRequest)));
        (1..=2).for_each(|number| drop(node.fire_timer(Timer::Silence(request(number)))));
        assert_eq!(node.fire_timer(Timer::Silence(request(3)))[0], "reached opened");
        assert_eq!(
            node.deliver_request(4, PaymentRequest),
            ["reached call_short_circuited", "=> c1#4 turned_away"]
        );
        assert_eq!(
            node.fire_timer(Timer::Again(ID)),
            ["reached call_short_circuited", "=> c1#1 unanswered"]
        );
    }
}
