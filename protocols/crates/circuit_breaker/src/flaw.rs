//! The flaws that circuit breakers can be configured with.

use sim_protocol_parts::prelude::*;

/// A flaw: `config: { flaw: tries_once }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Flaws)]
#[flaw(swarm = "circuit_breaker/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// Failed calls add up though others succeed, so the circuit to a healthy service opens.
    ///
    /// An answered call does not reset the count of failures.
    #[breaks(opens_for_a_reason)]
    #[flaw(trigger = "paid_before", scenario = "circuit_breaker/lossy")]
    NeverForgives,
    /// The answer to an earlier call closes the circuit, though no call has probed the service.
    ///
    /// The result of a call counts even if the circuit has changed since.
    #[breaks(closes_when_answered, left_alone)]
    #[flaw(trigger = "opened", scenario = "circuit_breaker/pauses")]
    CountsStragglers,
    /// When the rest is over all waiting calls are made at once, not just one.
    ///
    /// A half-open circuit lets all calls through.
    #[breaks(left_alone)]
    #[flaw(trigger = "tried_again", scenario = "circuit_breaker/pauses")]
    FloodsHalfOpen,
    /// If the call that probes the service is lost, the caller never calls again.
    ///
    /// A half-open circuit waits for ever for the one call that it let through.
    #[breaks(recovers)]
    #[flaw(trigger = "tried_again", scenario = "circuit_breaker/pauses")]
    TriesOnce,
    /// The rest is measured by the wall clock, and ends early when that is set forward.
    #[breaks(left_alone, recovers)]
    #[flaw(trigger = "opened", scenario = "circuit_breaker/wrong_clocks", no_swarm)]
    RestsByWallClock,
    /// A call that is retried because its answer was lost pays twice.
    ///
    /// The service makes a payment again for each retried call.
    #[breaks(paid_once)]
    #[flaw(trigger = "paid_before", scenario = "circuit_breaker/lossy")]
    PaysAgain,
    /// A confirmed payment is not on disk, so the service may make it again after a crash.
    #[breaks(paid_once)]
    #[flaw(trigger = "paid_before", scenario = "circuit_breaker/crashes")]
    PaidUnwritten,
    /// A failed call is repeated at once, so that an overloaded service gets more calls than before.
    #[breaks(backs_off)]
    #[flaw(trigger = "late", scenario = "circuit_breaker/lossy")]
    NeverPauses,
    /// After its last attempt a caller confirms the payment, although the service has not answered.
    #[breaks(outcome_is_true, opens_for_a_reason)]
    #[flaw(trigger = "opened", scenario = "circuit_breaker/five_failures")]
    ConfirmsTheUnanswered,
    /// A caller's own errors count as failures, so invalid requests open the circuit to a healthy service.
    #[breaks(opens_for_a_reason)]
    #[flaw(trigger = "invalid", scenario = "circuit_breaker/invalid_requests", no_swarm)]
    CountsOwnErrors,
}
