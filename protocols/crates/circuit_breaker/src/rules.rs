//! The decisions on which the protocol's correctness depends.
//!
//! Each function implements the correct behaviour and explains why it is needed. It also implements the *flaws* that
//! get the decision wrong: known bugs that a scenario can enable.

use sim_protocol_parts::prelude::*;

use super::breaker::{CallPermit, CircuitBreaker};
use super::flaw::Flaw;
use super::wire::{PaymentOutcome, Record};
use super::{Config, PaymentNode, PaymentService};

impl CircuitBreaker {
    /// Returns whether a half-open circuit admits calls besides the probe. It must not, or they would overload the
    /// service again.
    pub(super) fn admits_calls_while_probing(&self) -> bool {
        self.flaw == Some(Flaw::FloodsHalfOpen)
    }

    /// Returns the failure count after a successful call. It resets to zero, because even a healthy service fails
    /// occasionally.
    pub(super) fn failures_after_success(&self, failures: u32) -> u32 {
        if self.flaw != Some(Flaw::NeverForgives) { 0 } else { failures }
    }

    /// Returns whether a failed probe reopens the circuit. It must, so that another probe is sent later.
    pub(super) fn reopens_after_failed_probe(&self) -> bool {
        self.flaw != Some(Flaw::TriesOnce)
    }

    /// Returns whether a call's result should affect the circuit. The result is ignored if the circuit has changed
    /// state since the call was made.
    pub(super) fn is_current(&self, permit: CallPermit) -> bool {
        permit == self.permit() || self.flaw == Some(Flaw::CountsStragglers)
    }

    /// Handles an invalid request, which must not count as a failure: it is the fault of the caller or its client, and
    /// says nothing about the service's health.
    #[track_caller]
    pub(super) fn on_invalid_request(&mut self, cx: &mut Context<PaymentNode>) {
        if self.flaw == Some(Flaw::CountsOwnErrors) {
            self.failed(cx, self.permit());
        }
    }

    /// Returns the outcome of a request whose calls all timed out. The payment may or may not have been made.
    pub(super) fn unanswered(&self) -> PaymentOutcome {
        if self.flaw != Some(Flaw::ConfirmsTheUnanswered) {
            PaymentOutcome::Unanswered
        } else {
            PaymentOutcome::Paid
        }
    }

    /// Returns the back-off after `failed` failed calls. Retrying immediately would keep an overloaded service
    /// overloaded.
    pub(super) fn retry_delay(&self, config: &Config, failed: u32) -> Delay {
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

impl PaymentService {
    /// Makes a payment at most once, however often it is retried, and flushes it to disk before it is confirmed.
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
