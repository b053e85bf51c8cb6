//! The circuit breaker, which uses the results of recent calls to decide whether to allow the next one.

use sim_protocol_parts::prelude::*;

use super::{Config, PaymentNode};

/// A circuit breaker, which admits or rejects each call.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct CircuitBreaker {
    pub(super) config: Config,
    circuit: CircuitState,
    /// The number of state transitions so far.
    changes: u32,
}

/// The state of a circuit breaker.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum CircuitState {
    /// Calls are allowed. Holds the number of consecutive failures.
    Closed(u32),
    /// Calls are rejected. Holds the time at which the circuit opened, on the caller's clock.
    Open(Time),
    /// A single call is in flight, to probe the service.
    HalfOpen,
}

/// Permission to make a call. It records how many times the breaker had changed state when the call started, so that
/// the result can be recognised as stale if the state has changed since.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) struct CallPermit(u32);

impl CircuitBreaker {
    pub(super) const fn new(config: Config) -> Self {
        Self { config, circuit: CircuitState::Closed(0), changes: 0 }
    }

    /// Returns the current state of the circuit.
    #[must_use]
    pub const fn circuit(&self) -> CircuitState {
        self.circuit
    }

    /// Returns a permit if a call is allowed now.
    pub(super) fn admit(&mut self, cx: &mut Context<PaymentNode>) -> Option<CallPermit> {
        match self.circuit {
            CircuitState::Closed(_) => {}
            CircuitState::Open(since)
                if self.clock(cx) >= since.saturating_add(self.config.cooldown) =>
            {
                cx.reached("half_open_probe");
                self.change(CircuitState::HalfOpen);
            }
            CircuitState::HalfOpen if self.admits_calls_while_probing() => {}
            CircuitState::Open(_) | CircuitState::HalfOpen => return None,
        }
        Some(self.permit())
    }

    /// Creates a permit that stays current until the circuit next changes state.
    pub(super) const fn permit(&self) -> CallPermit {
        CallPermit(self.changes)
    }

    /// Records that a call was answered in time.
    pub(super) fn succeeded(&mut self, cx: &mut Context<PaymentNode>, permit: CallPermit) {
        match self.circuit {
            CircuitState::Closed(failures) => {
                self.circuit = CircuitState::Closed(self.failures_after_success(failures));
            }
            CircuitState::Open(_) | CircuitState::HalfOpen => {
                if self.is_current(permit) {
                    cx.reached("closed_again");
                    self.change(CircuitState::Closed(0));
                }
            }
        }
    }

    /// Records that a call timed out.
    pub(super) fn failed(&mut self, cx: &mut Context<PaymentNode>, permit: CallPermit) {
        if !self.is_current(permit) {
            return;
        }
        match self.circuit {
            CircuitState::HalfOpen if !self.reopens_after_failed_probe() => return,
            CircuitState::Closed(failures) => {
                self.circuit = CircuitState::Closed(failures + 1);
                if failures + 1 < self.config.failure_threshold {
                    return;
                }
            }
            CircuitState::Open(_) | CircuitState::HalfOpen => {}
        }
        cx.reached("opened");
        self.change(CircuitState::Open(self.clock(cx)));
    }

    fn change(&mut self, circuit: CircuitState) {
        self.circuit = circuit;
        self.changes += 1;
    }
}

#[cfg(test)]
mod tests {
    use sim_core::{Duration, NodeId};

    use super::super::flaw::Flaw;
    use super::*;

    const fn after(millis: u64) -> Time {
        Time::from_nanos(millis * 1_000_000)
    }

    /// Returns a breaker that opens after a single failure, and a context for calling it.
    fn breaker(flaw: Option<Flaw>) -> (CircuitBreaker, Context<PaymentNode>) {
        let cooldown = Duration::from_millis(500);
        let config = Config { failure_threshold: 1, cooldown, flaw, ..Config::default() };
        (CircuitBreaker::new(config), Context::bare(NodeId(1), 2))
    }

    #[test]
    fn one_call_probes_the_service_after_the_cool_down() {
        let (mut breaker, mut cx) = breaker(None);
        let before = breaker.admit(&mut cx).expect("the circuit is closed");
        cx.set_clocks(after(100), after(100));
        breaker.failed(&mut cx, before);
        assert_eq!(breaker.circuit(), CircuitState::Open(after(100)));
        cx.set_clocks(after(599), after(9_999));
        assert_eq!(breaker.admit(&mut cx), None);
        cx.set_clocks(after(600), after(0));
        let first = breaker.admit(&mut cx).expect("the cool-down has ended");
        assert_eq!(breaker.admit(&mut cx), None, "only one probe is allowed");
        breaker.succeeded(&mut cx, before);
        assert_eq!(breaker.circuit(), CircuitState::HalfOpen, "a stale result is ignored");
        breaker.failed(&mut cx, first);
        assert_eq!(breaker.circuit(), CircuitState::Open(after(600)));
        cx.set_clocks(after(1_100), after(0));
        let second = breaker.admit(&mut cx).expect("the second cool-down has ended");
        breaker.succeeded(&mut cx, second);
        assert_eq!(breaker.circuit(), CircuitState::Closed(0));
    }

    #[test]
    fn a_wall_clock_jump_cuts_a_flawed_cool_down_short() {
        let (mut breaker, mut cx) = breaker(Some(Flaw::CooldownByWallClock));
        let call = breaker.admit(&mut cx).expect("the circuit is closed");
        breaker.failed(&mut cx, call);
        cx.set_clocks(after(1), after(500));
        assert!(breaker.admit(&mut cx).is_some());
    }
}
