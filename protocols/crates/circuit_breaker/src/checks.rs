//! The invariants and liveness property of circuit breakers, checked against calls and replies.

mod table;

use sim_protocol_parts::prelude::*;

use self::table::RequestTable;
use super::wire::{Message, PaymentAttempt, PaymentOutcome, Record, Timer};
use super::{Caller, CircuitState, PaymentNode, SERVICE};

/// Returns the state of the node that took `step`, as of the end of that step, or `None` if the node is not a `Caller`.
fn caller<'a>(step: &Step<'a, PaymentNode>) -> Option<&'a Caller> {
    match step.state {
        Some(PaymentNode::Caller(caller)) => Some(caller),
        _ => None,
    }
}

/// Returns the call that the node sent to the service in `step`, if any.
fn call(step: &Step<'_, PaymentNode>) -> Option<PaymentAttempt> {
    step.messages().find_map(|message| match message {
        Message::Pay(attempt) => Some(*attempt),
        Message::Paid(_) => None,
    })
}

/// Returns the calls that the service answered in `step`.
fn answered<'a>(step: &Step<'a, PaymentNode>) -> impl Iterator<Item = PaymentAttempt> + use<'a> {
    step.messages().filter_map(|message| match message {
        Message::Paid(attempt) => Some(*attempt),
        Message::Pay(_) => None,
    })
}

/// `no_duplicate_payments`: no confirmed payment is made again.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct NoDuplicatePayments {
    confirmed: RequestTable<bool>,
}

impl Invariant<PaymentNode> for NoDuplicatePayments {
    fn observe(&mut self, step: &Step<'_, PaymentNode>) -> Result<(), String> {
        for Record::Paid(id) in step.records() {
            if self.confirmed.get(*id) {
                return Err(format!(
                    "{id} was paid a second time after the first payment had been confirmed"
                ));
            }
        }
        answered(step).for_each(|attempt| *self.confirmed.get_mut(attempt.id) = true);
        Ok(())
    }
}

/// The observed state of an open or half-open circuit.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct OpenCircuit {
    incarnation: u32,
    circuit: CircuitState,
    /// The last time that the circuit changed state or the caller called the service.
    since: Time,
    /// The configured cool-down period.
    cooldown: Duration,
    /// The caller's most recent call.
    call: Option<PaymentAttempt>,
}

/// All callers whose circuit is not closed.
#[derive(Clone, Default, Hash, Debug)]
struct OpenCircuits(SortedMap<NodeId, OpenCircuit>);

impl OpenCircuits {
    /// Returns the last recorded state of this caller's circuit, or `None` if it was closed.
    fn before(&self, step: &Step<'_, PaymentNode>) -> Option<OpenCircuit> {
        self.0.get(&step.node).copied().filter(|open| open.incarnation == step.incarnation)
    }

    fn update(&mut self, step: &Step<'_, PaymentNode>) {
        let Some(caller) = caller(step) else { return };
        let circuit = caller.breaker().circuit();
        if let CircuitState::Closed(_) = circuit {
            self.0.remove(&step.node);
            return;
        }
        let (call, before) = (call(step), self.before(step));
        let same = before.filter(|before| before.circuit == circuit && call.is_none());
        let since = same.map_or(step.time, |before| before.since);
        let call = call.or_else(|| before.and_then(|before| before.call));
        let (incarnation, cooldown) = (step.incarnation, caller.config.cooldown);
        self.0.insert(step.node, OpenCircuit { incarnation, circuit, since, cooldown, call });
    }
}

/// `no_calls_during_cooldown`: while its circuit is not closed, a caller makes at most one call per cool-down
/// period (`cooldown`).
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct NoCallsDuringCoolDown {
    callers: OpenCircuits,
}

impl Invariant<PaymentNode> for NoCallsDuringCoolDown {
    fn observe(&mut self, step: &Step<'_, PaymentNode>) -> Result<(), String> {
        if let (Some(OpenCircuit { since, cooldown, .. }), Some(_)) =
            (self.callers.before(step), call(step))
        {
            let waited = step.time.since(since);
            // Allow a margin of 1%, because the caller measures the cool-down with its own clock, which may run
            // slightly fast.
            if waited < Duration::from_nanos(cooldown.as_nanos() / 100 * 99) {
                return Err(format!(
                    "{} waited only {waited} before calling the service, but the \
                     cool-down period is {cooldown}",
                    step.node
                ));
            }
        }
        self.callers.update(step);
        Ok(())
    }
}

/// `closes_only_after_probe`: a circuit closes only when the service answers the probe call.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct NoCloseWithoutProbe {
    callers: OpenCircuits,
    /// The calls that the service has answered, by attempt number and request.
    answered: SortedMap<u32, RequestTable<bool>>,
}

impl Invariant<PaymentNode> for NoCloseWithoutProbe {
    fn observe(&mut self, step: &Step<'_, PaymentNode>) -> Result<(), String> {
        for PaymentAttempt { id, number } in answered(step) {
            *self.answered.entry(number).or_default().get_mut(id) = true;
        }
        let before = self.callers.before(step);
        self.callers.update(step);
        let is_closed = caller(step).is_some() && self.callers.before(step).is_none();
        let Some(OpenCircuit { call, .. }) = before.filter(|_| is_closed) else { return Ok(()) };
        let node = step.node;
        match call {
            Some(call) if self.answered.entry(call.number).or_default().get(call.id) => Ok(()),
            Some(call) => {
                Err(format!("{node} closed its circuit, but its call ({call:?}) was not answered"))
            }
            None => Err(format!("{node} closed its circuit without first probing the service")),
        }
    }
}

/// `opens_only_at_threshold`: a circuit opens only after the configured number of consecutive failures.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct FailureThresholdCheck {
    /// For each caller, its incarnation (restart count) and its number of consecutive failures.
    failed: SortedMap<NodeId, (u32, u32)>,
    callers: OpenCircuits,
}

impl Invariant<PaymentNode> for FailureThresholdCheck {
    fn observe(&mut self, step: &Step<'_, PaymentNode>) -> Result<(), String> {
        let Some(caller) = caller(step) else { return Ok(()) };
        let (incarnation, failed) = self.failed.entry(step.node).or_default();
        if *incarnation != step.incarnation {
            (*incarnation, *failed) = (step.incarnation, 0);
        }
        for effect in step.effects {
            match effect {
                Effect::CancelTimer { timer: Timer::Silence(_) } => *failed = 0,
                Effect::SetTimer { timer: Timer::Again(_), .. }
                | Effect::Reply { reply: PaymentOutcome::Unanswered, .. } => *failed += 1,
                _ => {}
            }
        }
        let (failed, was_closed) = (*failed, self.callers.before(step).is_none());
        self.callers.update(step);
        let is_open = self.callers.before(step).is_some();
        let needed = caller.config.failure_threshold;
        if was_closed && is_open && failed < needed {
            let node = step.node;
            return Err(format!(
                "{node} opened its circuit when the count of consecutive failures was {failed}, \
                 but the threshold is {needed}"
            ));
        }
        Ok(())
    }
}

/// `exponential_backoff`: a failed call is retried after a random back-off, whose upper limit doubles with
/// each attempt.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct ExponentialBackoffCheck {
    /// The latest attempt number for each caller and request.
    called: SortedMap<NodeId, RequestTable<u32>>,
    /// The requests that are currently backing off.
    backing_off: SortedSet<(NodeId, RequestId)>,
}

impl Invariant<PaymentNode> for ExponentialBackoffCheck {
    fn observe(&mut self, step: &Step<'_, PaymentNode>) -> Result<(), String> {
        let Some(caller) = caller(step) else { return Ok(()) };
        for effect in step.effects {
            if let Effect::SetTimer { timer: Timer::Again(id), delay } = effect {
                let failed = self.called.entry(step.node).or_default().get(*id).max(1);
                let due = caller.config.back_off(failed);
                if *delay != due && !caller.config.backoff.is_zero() {
                    return Err(format!(
                        "the back-off after attempt {failed} of {id} was {delay:?}, but \
                         should have been {due:?}"
                    ));
                }
                self.backing_off.insert((step.node, *id));
            }
        }
        let Some(PaymentAttempt { id, number }) = call(step) else { return Ok(()) };
        *self.called.entry(step.node).or_default().get_mut(id) = number;
        // Only retries must be preceded by a back-off. Attempt 1 is exempt, even when the caller is repeating it after
        // a crash.
        if !self.backing_off.remove(&(step.node, id)) && number > 1 {
            return Err(format!("{} retried {id} without backing off", step.node));
        }
        Ok(())
    }
}

/// `reply_matches_outcome`: a reply of `paid` means that the payment was made, and `turned_away` means
/// that the service was never called.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct ReplyMatchesOutcome {
    /// The payments that the service has confirmed.
    made: RequestTable<bool>,
    /// For each caller and request, the caller's incarnation (restart count) when it last called the service.
    called: SortedMap<NodeId, RequestTable<Option<u32>>>,
}

impl Invariant<PaymentNode> for ReplyMatchesOutcome {
    fn observe(&mut self, step: &Step<'_, PaymentNode>) -> Result<(), String> {
        answered(step).for_each(|attempt| *self.made.get_mut(attempt.id) = true);
        let (node, incarnation) = (step.node, step.incarnation);
        if let Some(PaymentAttempt { id, .. }) = call(step) {
            *self.called.entry(node).or_default().get_mut(id) = Some(incarnation);
        }
        for (id, outcome) in step.replies() {
            let was_called = self.called.entry(node).or_default().get(id) == Some(incarnation);
            let is_true = match outcome {
                PaymentOutcome::Paid => self.made.get(id),
                PaymentOutcome::TurnedAway => !was_called,
                PaymentOutcome::Unanswered => was_called,
            };
            if !is_true {
                return Err(format!(
                    "{node} replied `{outcome:?}` to {id}, but that was not the actual outcome"
                ));
            }
        }
        Ok(())
    }
}

/// `circuits_eventually_close`: eventually all circuits are closed and the service answers in time.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct EventualRecovery {
    callers: OpenCircuits,
    is_overloaded: bool,
    since: Option<Time>,
}

impl EventualRecovery {
    /// Returns a caller that is blocked because its circuit is half-open and its probe call has not been answered yet.
    /// A caller whose circuit is open does not count as blocked, because it can make another call once the cool-down
    /// ends.
    fn waiting(&self) -> Option<NodeId> {
        let waits = |open: &OpenCircuit| !matches!(open.circuit, CircuitState::Open(_));
        self.callers.0.iter().find(|(_, open)| waits(open)).map(|(node, _)| *node)
    }

    fn update(&mut self, now: Time) {
        let is_healthy = !self.is_overloaded && self.waiting().is_none();
        // Compute in advance when the last cool-down will end. This checker only runs when a node takes a step, and
        // there may be no step at that time.
        let cooldown_ends =
            self.callers.0.values().map(|open| open.since.saturating_add(open.cooldown));
        let from = cooldown_ends.max().filter(|end| *end > now);
        let known = self.since.filter(|since| *since <= now);
        self.since = is_healthy.then(|| from.or(known).unwrap_or(now));
    }
}

impl LivenessChecker<PaymentNode> for EventualRecovery {
    fn observe(&mut self, step: &Step<'_, PaymentNode>) {
        self.callers.update(step);
        if let Some(PaymentNode::Service(service)) = step.state {
            self.is_overloaded = service.is_overloaded();
        }
        self.update(step.time);
    }

    fn crashed(&mut self, time: Time, node: NodeId) {
        self.callers.0.remove(&node);
        self.is_overloaded &= node != SERVICE;
        self.update(time);
    }

    fn met_since(&self) -> Option<Time> {
        self.since
    }

    fn waiting_for(&self) -> String {
        match self.waiting() {
            _ if self.is_overloaded => {
                format!("{SERVICE} is overloaded: its queueing delay exceeds the callers' timeout")
            }
            Some(node) => format!("{node} is waiting for an answer before it calls again"),
            None => format!("the circuits of {:?} are open", self.callers.0.keys().collect_vec()),
        }
    }

    fn obstacle(&self) -> Option<&'static str> {
        Some(match self.waiting() {
            _ if self.is_overloaded => "overload",
            Some(_) => "unanswered call",
            None => "open circuit",
        })
    }
}

#[cfg(test)]
mod tests {
    use sim_core::protocol::Destination;

    use super::super::PaymentRequest;
    use super::super::testing::{self, ID};
    use super::*;
    use sim_protocol_parts::testing::{TestNode, request, step};

    const CALLER: u32 = 1;

    /// Returns a caller whose circuit has just opened after three consecutive failed calls, along with the effects
    /// produced by the last failure.
    fn opened() -> (TestNode<PaymentNode>, [Effect<PaymentNode>; 1]) {
        let mut node = testing::node(CALLER, None);
        (1..=3).for_each(|number| drop(node.deliver_request(number, PaymentRequest)));
        (1..=3).for_each(|number| drop(node.fire_timer(Timer::Silence(request(number)))));
        (node, [fails()])
    }

    fn fails() -> Effect<PaymentNode> {
        Effect::SetTimer { timer: Timer::Again(ID), delay: Duration::ZERO.into() }
    }

    fn sends(to: NodeId, message: Message) -> Effect<PaymentNode> {
        Effect::Send { to: Destination::One(to), message }
    }

    const fn attempt(number: u32) -> PaymentAttempt {
        PaymentAttempt { id: ID, number }
    }

    /// Runs `check` on a step that the caller takes `millis` milliseconds into the run.
    fn at(
        millis: u64,
        check: &mut impl Invariant<PaymentNode>,
        node: &TestNode<PaymentNode>,
        effects: &[Effect<PaymentNode>],
    ) -> Result<(), String> {
        let time = Time::ZERO + Duration::from_millis(millis);
        check.observe(&Step { time, ..step(CALLER, node, effects) })
    }

    #[test]
    fn a_confirmed_payment_is_not_made_again() {
        let (mut check, service) = (NoDuplicatePayments::default(), testing::node(SERVICE.0, None));
        let pays = [Effect::Write { record: Record::Paid(ID) }];
        let confirms = [sends(NodeId(CALLER), Message::Paid(attempt(1)))];
        let mut observe = |effects: &[_]| check.observe(&step(SERVICE.0, &service, effects));
        assert_eq!(observe(&pays), Ok(()));
        assert_eq!(observe(&pays), Ok(()), "the first payment was never confirmed");
        assert_eq!(observe(&confirms), Ok(()));
        assert_eq!(
            observe(&pays),
            Err("c1#1 was paid a second time after the first payment had been confirmed".into())
        );
    }

    #[test]
    fn an_open_circuit_must_wait_for_the_cool_down() {
        let (mut check, (node, failed)) = (NoCallsDuringCoolDown::default(), opened());
        let calls = [sends(SERVICE, Message::Pay(attempt(2)))];
        assert_eq!(at(0, &mut check, &node, &failed), Ok(()));
        assert_eq!(at(500, &mut check, &node, &calls), Ok(()));
        let error = at(600, &mut check, &node, &calls).expect_err("a second probe is too early");
        assert_eq!(
            error,
            "n1 waited only 100ms before calling the service, but the \
             cool-down period is 500ms"
        );
    }

    #[test]
    fn a_circuit_opens_at_the_failure_threshold() {
        let (node, failed) = opened();
        let closed = testing::node(CALLER, None);
        let answered = [Effect::CancelTimer { timer: Timer::Silence(ID) }];
        let mut check = FailureThresholdCheck::default();
        (1..=2).for_each(|_| assert_eq!(at(0, &mut check, &closed, &failed), Ok(())));
        let mut other = check.clone();
        assert_eq!(at(0, &mut check, &node, &failed), Ok(()));
        assert_eq!(at(0, &mut other, &closed, &answered), Ok(()));
        let error = at(0, &mut other, &node, &failed).expect_err("a success reset the count");
        let expected = "n1 opened its circuit when the count of consecutive failures was 1, but \
                        the threshold is 3";
        assert_eq!(error, expected);
    }

    #[test]
    fn a_circuit_closes_when_the_probing_call_is_answered() {
        let (mut check, (node, failed)) = (NoCloseWithoutProbe::default(), opened());
        let closed = testing::node(CALLER, None);
        let calls = [sends(SERVICE, Message::Pay(attempt(2)))];
        assert_eq!(at(0, &mut check, &node, &failed), Ok(()));
        let error = at(1, &mut check.clone(), &closed, &[]).expect_err("no probe was sent");
        assert_eq!(error, "n1 closed its circuit without first probing the service");
        assert_eq!(at(500, &mut check, &node, &calls), Ok(()));
        let error = at(501, &mut check.clone(), &closed, &[]).expect_err("too early");
        assert_eq!(error, "n1 closed its circuit, but its call (c1#1, 2) was not answered");
        let confirms = [sends(NodeId(CALLER), Message::Paid(attempt(2)))];
        let service = testing::node(SERVICE.0, None);
        assert_eq!(check.observe(&step(SERVICE.0, &service, &confirms)), Ok(()));
        assert_eq!(at(501, &mut check, &closed, &[]), Ok(()));
    }

    #[test]
    fn recovery_requires_closed_circuits_and_no_overload() {
        let (mut liveness, (node, _)) = (EventualRecovery::default(), opened());
        let mut service = testing::node(SERVICE.0, None);
        let mut update = |me, state: &TestNode<PaymentNode>| {
            liveness.observe(&step(me, state, &[]));
            let is_met = liveness.met_since().is_some_and(|since| since <= Time::from_nanos(1));
            (is_met, liveness.waiting_for())
        };
        assert!(update(SERVICE.0, &service).0);
        assert_eq!(update(CALLER, &node), (false, format!("the circuits of [n{CALLER}] are open")));
        assert!(update(CALLER, &testing::node(CALLER, None)).0);
        (1..=21).for_each(|number| {
            drop(service.deliver_message(CALLER, Message::Pay(attempt(number))))
        });
        assert_eq!(
            update(0, &service).1,
            "n0 is overloaded: its queueing delay exceeds the callers' timeout"
        );
    }
}
