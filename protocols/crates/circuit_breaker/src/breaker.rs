//! The circuit breaker: the results of recent calls decide whether another one is made.

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::{Config, Shielded};

/// Lets calls through, or rejects them.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Breaker {
    config: Config,
    /// Its flaw, if any.
    pub(super) flaw: Option<Flaw>,
    circuit: Circuit,
    /// How often the circuit has changed.
    changes: u32,
}

/// The state of a circuit.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Circuit {
    /// Calls are let through. So many in a row have failed.
    Closed(u32),
    /// Calls are rejected, since this time of the caller's clock.
    Open(Time),
    /// A single call is in flight, to probe the service.
    HalfOpen,
}

/// The permission for a call: how often the circuit had changed before it.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) struct Permit(u32);

impl Breaker {
    pub(super) const fn new(config: Config, flaw: Option<Flaw>) -> Self {
        Self { config, flaw, circuit: Circuit::Closed(0), changes: 0 }
    }

    /// The state of the circuit.
    #[must_use]
    pub const fn circuit(&self) -> Circuit {
        self.circuit
    }

    /// Lets a call through, or rejects it.
    pub(super) fn admit(&mut self, cx: &mut Context<Shielded>) -> Option<Permit> {
        match self.circuit {
            Circuit::Closed(_) => {}
            Circuit::Open(since) if self.clock(cx) >= since.saturating_add(self.config.rest) => {
                cx.reached("tried_again");
                self.change(Circuit::HalfOpen);
            }
            Circuit::HalfOpen if self.admits_more() => {}
            Circuit::Open(_) | Circuit::HalfOpen => return None,
        }
        Some(self.permit())
    }

    /// The permission for a call that is made now.
    pub(super) const fn permit(&self) -> Permit {
        Permit(self.changes)
    }

    /// A call was answered in time.
    pub(super) fn succeeded(&mut self, cx: &mut Context<Shielded>, permit: Permit) {
        match self.circuit {
            Circuit::Closed(failures) => {
                self.circuit = Circuit::Closed(self.failures_after_success(failures));
            }
            Circuit::Open(_) | Circuit::HalfOpen => {
                if self.counts(permit) {
                    cx.reached("closed_again");
                    self.change(Circuit::Closed(0));
                }
            }
        }
    }

    /// A call was not answered in time.
    pub(super) fn failed(&mut self, cx: &mut Context<Shielded>, permit: Permit) {
        if !self.counts(permit) {
            return;
        }
        match self.circuit {
            Circuit::HalfOpen if !self.opens_again() => return,
            Circuit::Closed(failures) => {
                self.circuit = Circuit::Closed(failures + 1);
                if failures + 1 < self.config.failures {
                    return;
                }
            }
            Circuit::Open(_) | Circuit::HalfOpen => {}
        }
        cx.reached("opened");
        self.change(Circuit::Open(self.clock(cx)));
    }

    fn change(&mut self, circuit: Circuit) {
        self.circuit = circuit;
        self.changes += 1;
    }
}

#[cfg(test)]
mod tests {
    use sim_core::NodeId;
    use sim_core::time::Duration;

    use super::*;

    const fn after(millis: u64) -> Time {
        Time::from_nanos(millis * 1_000_000)
    }

    /// A breaker that opens after a single failure, and the context of its caller.
    fn breaker(flaw: Option<Flaw>) -> (Breaker, Context<Shielded>) {
        let rest = Duration::from_millis(500);
        let config = Config { failures: 1, rest, ..Config::default() };
        (Breaker::new(config, flaw), Context::bare(NodeId(1), 2))
    }

    #[test]
    fn after_a_rest_one_call_probes_the_service() {
        let (mut breaker, mut cx) = breaker(None);
        let before = breaker.admit(&mut cx).expect("all is well");
        cx.set_clocks(after(100), after(100));
        breaker.failed(&mut cx, before);
        assert_eq!(breaker.circuit(), Circuit::Open(after(100)));
        cx.set_clocks(after(599), after(9_999));
        assert_eq!(breaker.admit(&mut cx), None);
        cx.set_clocks(after(600), after(0));
        let first = breaker.admit(&mut cx).expect("the rest is over");
        assert_eq!(breaker.admit(&mut cx), None, "one is enough");
        breaker.succeeded(&mut cx, before);
        assert_eq!(breaker.circuit(), Circuit::HalfOpen, "that was long ago");
        breaker.failed(&mut cx, first);
        assert_eq!(breaker.circuit(), Circuit::Open(after(600)));
        cx.set_clocks(after(1_100), after(0));
        let second = breaker.admit(&mut cx).expect("another rest is over");
        breaker.succeeded(&mut cx, second);
        assert_eq!(breaker.circuit(), Circuit::Closed(0));
    }

    #[test]
    fn by_the_wall_clock_a_rest_may_take_any_time() {
        let (mut breaker, mut cx) = breaker(Some(Flaw::RestsByWallClock));
        let call = breaker.admit(&mut cx).expect("all is well");
        breaker.failed(&mut cx, call);
        cx.set_clocks(after(1), after(500));
        assert!(breaker.admit(&mut cx).is_some());
    }
}
