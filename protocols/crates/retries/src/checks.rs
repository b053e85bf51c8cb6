//! Invariants that check retry behaviour by observing the calls that are sent to the service.

use sim_protocol_parts::prelude::*;

use super::wire::{CallOutcome, Message};
use super::{Config, RetryProtocolNode};

/// Maps each caller and request to its latest attempt: the attempt number, and the time at which the attempt was made.
type LatestAttempts = SortedMap<(NodeId, RequestId), (u32, Time)>;

/// Returns the configuration of the node that took `step`, or `None` if that node is not a caller.
fn config(step: &Step<'_, RetryProtocolNode>) -> Option<Config> {
    match step.state {
        Some(RetryProtocolNode::Caller(caller)) => Some(caller.config),
        _ => None,
    }
}

/// `exponential_backoff`: a caller waits for the configured back-off delay, which doubles with each retry.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct MinimumBackoff {
    calls: LatestAttempts,
}

impl Invariant<RetryProtocolNode> for MinimumBackoff {
    fn observe(&mut self, step: &Step<'_, RetryProtocolNode>) -> Result<(), String> {
        let Some(config) = config(step) else { return Ok(()) };
        for message in step.messages() {
            let Message::Call(attempt) = message else { continue };
            let now = (attempt.number, step.time);
            let before = self.calls.insert((step.node, attempt.id), now);
            let Some((number, made)) = before.filter(|(number, _)| number + 1 == attempt.number)
            else {
                continue;
            };
            let least = config.timeout.saturating_add(config.pause_after(number));
            let waited = step.time.since(made);
            // Allow 1 % of slack, because the caller measures the delay with its own clock, which may run slightly
            // fast.
            if waited < Duration::from_nanos(least.as_nanos() / 100 * 99) {
                let node = step.node;
                return Err(format!(
                    "{node} retried after {waited}, but should have waited at least {least}"
                ));
            }
        }
        for (id, _) in step.replies() {
            self.calls.remove(&(step.node, id));
        }
        Ok(())
    }
}

/// `exact_attempt_limit`: a caller gives up after exactly the configured number of attempts.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct GivesUpAtAttemptLimit {
    calls: LatestAttempts,
}

impl Invariant<RetryProtocolNode> for GivesUpAtAttemptLimit {
    fn observe(&mut self, step: &Step<'_, RetryProtocolNode>) -> Result<(), String> {
        let Some(config) = config(step) else { return Ok(()) };
        let attempts = config.attempts.get();
        for message in step.messages() {
            let Message::Call(attempt) = message else { continue };
            if attempt.number > attempts {
                let (node, number) = (step.node, attempt.number);
                return Err(format!(
                    "{node} made attempt {number} for {}, although the limit was {attempts}",
                    attempt.id
                ));
            }
            self.calls.insert((step.node, attempt.id), (attempt.number, step.time));
        }
        for (id, reply) in step.replies() {
            let made = self.calls.remove(&(step.node, id)).map_or(0, |(number, _)| number);
            if *reply == CallOutcome::GaveUp && made < attempts {
                return Err(format!(
                    "{} gave up on {id} too early, after attempt {made}",
                    step.node
                ));
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use sim_core::protocol::{Destination, Effect};

    use super::super::{Attempt, SERVICE};
    use super::*;
    use sim_protocol_parts::testing::{TestNode, request, step};

    /// Passes `check` a step that occurs `millis` milliseconds into the run and produces `effect`.
    fn at(
        millis: u64,
        check: &mut impl Invariant<RetryProtocolNode>,
        effect: Effect<RetryProtocolNode>,
    ) -> Result<(), String> {
        let node: TestNode<RetryProtocolNode> = TestNode::new(1, 2, Config::default());
        let time = Time::ZERO + Duration::from_millis(millis);
        check.observe(&Step { time, ..step(1, &node, &[effect]) })
    }

    fn calls(number: u32) -> Effect<RetryProtocolNode> {
        let message = Message::Call(Attempt { id: request(1), number });
        Effect::Send { to: Destination::One(SERVICE), message }
    }

    #[test]
    fn a_second_call_needs_the_timeout_and_a_pause() {
        let mut check = MinimumBackoff::default();
        assert_eq!(at(0, &mut check, calls(1)), Ok(()));
        assert_eq!(at(1_200, &mut check, calls(2)), Ok(()));
        let error = at(2_400, &mut check, calls(3)).expect_err("the pause did not double");
        assert_eq!(error, "n1 retried after 1200ms, but should have waited at least 2200ms");
    }

    #[test]
    fn a_caller_gives_up_after_three_calls() {
        let mut check = GivesUpAtAttemptLimit::default();
        assert_eq!(at(0, &mut check, calls(3)), Ok(()));
        assert_eq!(
            at(1, &mut check, calls(4)),
            Err("n1 made attempt 4 for c1#1, although the limit was 3".into())
        );
        let gives_up = || Effect::Reply { request: request(1), reply: CallOutcome::GaveUp };
        assert_eq!(at(2, &mut check, gives_up()), Ok(()));
        assert_eq!(at(3, &mut check, calls(2)), Ok(()));
        assert_eq!(
            at(4, &mut check, gives_up()),
            Err("n1 gave up on c1#1 too early, after attempt 2".into())
        );
    }
}
