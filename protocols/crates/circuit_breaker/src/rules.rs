//! The rules that the protocol's correctness depends on.
//!
//! Each rule gives its reason and the correct behaviour first, followed by the flaws that break it.

use sim_protocol_parts::prelude::*;

use super::breaker::{Breaker, Permit};
use super::flaw::Flaw;
use super::wire::{Outcome, Record};
use super::{Config, PaymentNode, Service};

impl Breaker {
    /// Returns whether a half-open circuit admits calls besides the probe. It must not, or they would overload the
    /// service again.
    pub(super) fn admits_more(&self) -> bool {
        self.flaw == Some(Flaw::FloodsHalfOpen)
    }

    /// Returns the failure count after a successful call. It resets to zero, because even a healthy service fails
    /// occasionally.
    pub(super) fn failures_after_success(&self, failures: u32) -> u32 {
        if self.flaw != Some(Flaw::NeverForgives) { 0 } else { failures }
    }

    /// Returns whether a failed probe reopens the circuit. It must, so that another probe is sent later.
    pub(super) fn opens_again(&self) -> bool {
        self.flaw != Some(Flaw::TriesOnce)
    }

    /// Returns whether a call's result is still relevant, which it is not if the circuit has changed state since the
    /// call.
    pub(super) fn counts(&self, permit: Permit) -> bool {
        permit == self.permit() || self.flaw == Some(Flaw::CountsStragglers)
    }

    /// Ignores an invalid request. It is the fault of the caller or its client, and says nothing about the service's
    /// health.
    #[track_caller]
    pub(super) fn note_own_error(&mut self, cx: &mut Context<PaymentNode>) {
        if self.flaw == Some(Flaw::CountsOwnErrors) {
            self.failed(cx, self.permit());
        }
    }

    /// Returns the outcome of a request whose calls all timed out. The payment may or may not have been made.
    pub(super) fn unanswered(&self) -> Outcome {
        if self.flaw != Some(Flaw::ConfirmsTheUnanswered) {
            Outcome::Unanswered
        } else {
            Outcome::Paid
        }
    }

    /// Returns the back-off after `failed` failed calls. Retrying immediately would keep an overloaded service
    /// overloaded.
    pub(super) fn pause(&self, config: &Config, failed: u32) -> Delay {
        if self.flaw != Some(Flaw::NeverPauses) {
            return config.back_off(failed);
        }
        Duration::ZERO.into()
    }

    /// Reads the monotonic clock. The wall clock is unsuitable for the cool-down because it can jump.
    pub(super) fn clock(&self, cx: &Context<PaymentNode>) -> Time {
        if self.flaw != Some(Flaw::RestsByWallClock) { cx.now() } else { cx.wall() }
    }
}

impl Service {
    /// Makes a payment at most once, however often it is retried, and syncs it before it is confirmed.
    #[track_caller]
    pub(super) fn pay(&mut self, cx: &mut Context<PaymentNode>, id: RequestId) {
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
