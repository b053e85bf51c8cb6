//! The decisions on which the protocol's correctness depends.
//!
//! Each function makes one decision, and its comment explains why that decision matters. The correct behaviour comes
//! first, followed by deliberately wrong variants (*flaws*) that a scenario can enable.

use sim_protocol_parts::prelude::*;

use super::breaker::{CallPermit, CircuitBreaker};
use super::flaw::Flaw;
use super::wire::{PaymentOutcome, Record};
use super::{Config, PaymentNode, PaymentService};

impl CircuitBreaker {
    /// Returns whether a half-open circuit lets other calls through while its probe call is in progress. A correct
    /// breaker does not, because the extra calls could overload the service again.
    pub(super) fn admits_calls_while_probing(&self) -> bool {
        self.config.flaw == Some(Flaw::UnlimitedHalfOpenProbes)
    }

    /// Returns the failure count after a successful call. The count is reset to zero, so that the occasional failures
    /// of a healthy service do not add up and open the circuit.
    pub(super) fn failures_after_success(&self, failures: u32) -> u32 {
        if self.config.flaw != Some(Flaw::FailureCountNeverResets) { 0 } else { failures }
    }

    /// Returns whether the circuit reopens when a probe call fails. If it stayed half-open, no further probe would ever
    /// be sent.
    pub(super) fn reopens_after_failed_probe(&self) -> bool {
        self.config.flaw != Some(Flaw::ProbeNotRetried)
    }

    /// Returns whether a call's result should affect the circuit. The result is ignored if the circuit has changed
    /// state since the call was made.
    pub(super) fn is_current(&self, permit: CallPermit) -> bool {
        permit == self.permit() || self.config.flaw == Some(Flaw::LateReplyClosesCircuit)
    }

    /// Handles a request that was rejected as invalid. This must not count as a failure, because the mistake was made
    /// by the caller or its client and does not mean that the service is unhealthy.
    #[track_caller]
    pub(super) fn on_invalid_request(&mut self, cx: &mut Context<PaymentNode>) {
        if self.config.flaw == Some(Flaw::ClientErrorsOpenCircuit) {
            self.failed(cx, self.permit());
        }
    }

    /// Returns the outcome of a request whose calls all timed out. The payment may or may not have been made.
    pub(super) fn unanswered(&self) -> PaymentOutcome {
        if self.config.flaw != Some(Flaw::TimeoutReportedAsSuccess) {
            PaymentOutcome::Unanswered
        } else {
            PaymentOutcome::Paid
        }
    }

    /// Returns how long to wait before retrying, given the number of calls that have failed. Retrying immediately would
    /// prevent an overloaded service from recovering.
    pub(super) fn retry_delay(&self, config: &Config, failed: u32) -> DelayDistribution {
        if self.config.flaw != Some(Flaw::NoBackoff) {
            return config.back_off(failed);
        }
        Duration::ZERO.into()
    }

    /// Reads the clock that times the cool-down period. This must be the monotonic clock, because the wall clock can
    /// jump.
    pub(super) fn clock(&self, cx: &Context<PaymentNode>) -> Time {
        if self.config.flaw != Some(Flaw::CooldownByWallClock) { cx.now() } else { cx.wall() }
    }
}

impl PaymentService {
    /// Makes a payment and flushes it to disk before it is confirmed. The payment is made at most once, no matter how
    /// often the request is retried.
    #[track_caller]
    pub(super) fn pay(&mut self, cx: &mut Context<PaymentNode>, id: RequestId) {
        let is_new = self.paid.insert(id);
        if !is_new {
            cx.reached("duplicate_payment_request");
        }
        if is_new || self.config.flaw == Some(Flaw::RetryNotDeduplicated) {
            cx.write(Record::Paid(id));
            if self.config.flaw != Some(Flaw::PaymentNotDurable) {
                cx.flush();
            }
        }
    }
}
