//! A caller, which calls the service on behalf of clients and retries with back-off.

use sim_protocol_parts::prelude::*;

use super::wire::{Attempt, CallOutcome, Message, Timer};
use super::{Config, RetryProtocolNode, SERVICE};

/// A node that calls the service on behalf of clients and retries with back-off.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Caller {
    pub(super) config: Config,
    /// The requests in progress.
    pub(super) calls: SortedMap<RequestId, PendingCall>,
    pub(super) statistics: RetryStatistics,
}

/// A request in progress.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) struct PendingCall {
    /// The number of times that the service has been called for this request.
    attempts: u32,
    /// The time at which the latest attempt was sent. If that attempt has timed out, this is the time of the timeout
    /// instead.
    since: Time,
}

/// Statistics about a caller's calls since it started.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct RetryStatistics {
    /// The number of attempts that each finished request took.
    pub(super) attempts: Vec<u32>,
    /// The time of each retry, and the back-off that preceded it.
    pub(super) retries: Vec<(Time, Duration)>,
}

impl Config {
    /// Returns the minimum time to wait before retrying, given the number of attempts that have failed so far.
    pub(super) fn pause_after(&self, failed: u32) -> Duration {
        Duration::from_nanos(self.base_delay.as_nanos().saturating_mul(1 << (failed - 1).min(16)))
    }
}

impl Caller {
    pub(super) fn new(config: Config) -> Self {
        Self { config, calls: SortedMap::new(), statistics: RetryStatistics::default() }
    }

    /// Calls the service for a client's request, unless that request is already in progress.
    pub(super) fn on_request(&mut self, cx: &mut Context<RetryProtocolNode>, id: RequestId) {
        if !self.calls.contains_key(&id) {
            self.call(cx, Attempt { id, number: 1 });
        }
    }

    fn call(&mut self, cx: &mut Context<RetryProtocolNode>, attempt: Attempt) {
        self.calls.insert(attempt.id, PendingCall { attempts: attempt.number, since: cx.now() });
        cx.send(SERVICE, Message::Call(attempt));
        cx.set_timer(Timer::Silence(attempt.id), self.config.timeout);
    }

    /// Completes a request when the service replies, even if the reply is to an earlier attempt.
    pub(super) fn on_answer(&mut self, cx: &mut Context<RetryProtocolNode>, attempt: Attempt) {
        if self.calls.contains_key(&attempt.id) {
            cx.cancel_timer(Timer::Silence(attempt.id));
            cx.cancel_timer(Timer::Pause(attempt.id));
            self.end(cx, attempt.id, CallOutcome::Answered);
        }
    }

    /// Handles a call timeout by scheduling a retry or giving up.
    pub(super) fn on_timeout(&mut self, cx: &mut Context<RetryProtocolNode>, id: RequestId) {
        let Some(call) = self.calls.get_mut(&id) else { return };
        call.since = cx.now();
        let attempts = call.attempts;
        if self.is_last(attempts) {
            cx.reached("gave_up");
            return self.end(cx, id, CallOutcome::GaveUp);
        }
        let least = self.min_back_off(attempts);
        cx.set_timer(Timer::Pause(id), least..=least.saturating_add(self.config.jitter));
    }

    /// Retries a call once its back-off delay has elapsed.
    pub(super) fn on_pause_over(&mut self, cx: &mut Context<RetryProtocolNode>, id: RequestId) {
        let Some(&PendingCall { attempts, since }) = self.calls.get(&id) else { return };
        cx.reached("retried");
        self.statistics.retries.push((cx.now(), cx.now().since(since)));
        self.call(cx, Attempt { id, number: attempts + 1 });
    }

    fn end(&mut self, cx: &mut Context<RetryProtocolNode>, id: RequestId, outcome: CallOutcome) {
        self.statistics.attempts.extend(self.calls.remove(&id).map(|call| call.attempts));
        cx.reply(id, outcome);
    }
}

#[cfg(test)]
mod tests {
    use super::super::{Flaw, Request};
    use super::*;
    use sim_protocol_parts::testing::{TestNode, request};

    const ID: RequestId = request(1);
    const SILENCE: &str = "timer Silence(c1#1) in 200ms";

    fn caller(flaw: Option<Flaw>) -> TestNode<RetryProtocolNode> {
        TestNode::new(1, 3, Config { flaw, ..Config::default() })
    }

    #[test]
    fn each_pause_is_twice_as_long_and_a_random_part_is_added() {
        let mut node = caller(None);
        assert_eq!(node.deliver_request(1, Request), ["-> n0 Call(c1#1, 1)", SILENCE]);
        assert_eq!(node.fire_timer(Timer::Silence(ID)), ["timer Pause(c1#1) in 1s..2s"]);
        let again = ["reached retried", "-> n0 Call(c1#1, 2)", SILENCE];
        assert_eq!(node.fire_timer(Timer::Pause(ID)), again);
        assert_eq!(node.fire_timer(Timer::Silence(ID)), ["timer Pause(c1#1) in 2s..3s"]);
        node.fire_timer(Timer::Pause(ID));
        assert_eq!(node.fire_timer(Timer::Silence(ID)), ["reached gave_up", "=> c1#1 gave up"]);
    }

    #[test]
    fn an_answer_ends_the_retries() {
        let mut node = caller(None);
        node.deliver_request(1, Request);
        node.fire_timer(Timer::Silence(ID));
        let answer = || Message::Answer(Attempt { id: ID, number: 1 });
        assert_eq!(
            node.deliver_message(0, answer()).last().map(String::as_str),
            Some("=> c1#1 answered")
        );
        assert!(node.deliver_message(0, answer()).is_empty(), "a duplicate");
    }

    #[test]
    fn a_flawed_caller_makes_one_call_more() {
        let mut node = caller(Some(Flaw::AttemptLimitOffByOne));
        node.deliver_request(1, Request);
        for _ in 1..=3 {
            node.fire_timer(Timer::Silence(ID));
            assert_eq!(node.fire_timer(Timer::Pause(ID))[0], "reached retried");
        }
        assert_eq!(node.fire_timer(Timer::Silence(ID))[0], "reached gave_up");
    }
}
