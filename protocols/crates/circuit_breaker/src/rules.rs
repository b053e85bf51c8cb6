//! The rules on which the circuit breaker rests. Each begins with its reason and the correct line; the flaws that break it
//! follow.

use sim_protocol_parts::prelude::*;

use super::breaker::{Breaker, Permit};
use super::flaw::Flaw;
use super::wire::{Outcome, Record};
use super::{Config, Service, Shielded};

impl Breaker {
    /// A half-open circuit lets a single call through, to probe the service: the others would overload it again.
    pub(super) fn admits_more(&self) -> bool {
        self.flaw == Some(Flaw::FloodsHalfOpen)
    }

    /// The failed calls in a row after an answer: none, because a healthy service answers most calls.
    pub(super) fn failures_after_success(&self, failures: u32) -> u32 {
        if self.flaw == Some(Flaw::NeverForgives) { failures } else { 0 }
    }

    /// If the call that probes the service fails, the circuit opens again, and another call will probe the service later.
    pub(super) fn opens_again(&self) -> bool {
        self.flaw != Some(Flaw::TriesOnce)
    }

    /// If the circuit has changed since a call was made, the result of the call says nothing about the service now.
    pub(super) fn counts(&self, permit: Permit) -> bool {
        permit == self.permit() || self.flaw == Some(Flaw::CountsStragglers)
    }

    /// An invalid request is an error of the caller or its client, and says nothing about the service.
    #[track_caller]
    pub(super) fn note_own_error(&mut self, cx: &mut Context<Shielded>) {
        if self.flaw == Some(Flaw::CountsOwnErrors) {
            self.failed(cx, self.permit());
        }
    }

    /// The outcome of a request whose calls were not answered: the payment may have been made, or not.
    pub(super) fn unanswered(&self) -> Outcome {
        let confirms = self.flaw == Some(Flaw::ConfirmsTheUnanswered);
        if confirms { Outcome::Paid } else { Outcome::Unanswered }
    }

    /// The pause before the next call, after so many failed ones: callers that returned at once would keep an overloaded
    /// service overloaded.
    pub(super) fn pause(&self, config: &Config, failed: u32) -> Delay {
        if self.flaw == Some(Flaw::NeverPauses) {
            return Duration::ZERO.into();
        }
        config.back_off(failed)
    }

    /// The monotonic clock measures time: a wall clock can be set forward or back.
    pub(super) fn clock(&self, cx: &Context<Shielded>) -> Time {
        if self.flaw == Some(Flaw::RestsByWallClock) { cx.wall() } else { cx.now() }
    }
}

impl Service {
    /// Makes a payment once, however often a caller repeats its call. It is on disk before it is confirmed.
    #[track_caller]
    pub(super) fn pay(&mut self, cx: &mut Context<Shielded>, id: RequestId) {
        let is_new = self.paid.insert(id);
        if !is_new {
            cx.reached("paid_before");
        }
        if is_new || self.flaw == Some(Flaw::PaysAgain) {
            cx.write(Record::Paid(id));
            if self.flaw != Some(Flaw::PaidUnwritten) {
                cx.flush();
            }
        }
    }
}
