//! The known bugs that a scenario can switch on.

use sim_protocol_parts::prelude::*;

/// A known bug, switched on by a setting such as `config: { flaw: tries_once }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "circuit_breaker/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A successful call does not reset the failure count, so occasional failures eventually open
    /// the circuit.
    #[breaks(opens_for_a_reason)]
    #[flaw(trigger = "paid_before", scenario = "circuit_breaker/lossy")]
    NeverForgives,
    /// A late answer to an earlier call closes the circuit, although no probe has succeeded.
    ///
    /// A call's result is counted even if the circuit has changed state since the call was made.
    #[breaks(closes_when_answered, left_alone)]
    #[flaw(trigger = "opened", scenario = "circuit_breaker/pauses")]
    CountsStragglers,
    /// When the cool-down ends, all waiting calls are sent at once instead of a single probe.
    ///
    /// A half-open circuit lets all calls through.
    #[breaks(left_alone)]
    #[flaw(trigger = "tried_again", scenario = "circuit_breaker/pauses")]
    FloodsHalfOpen,
    /// If the probe call is lost, the caller never calls the service again.
    ///
    /// The circuit stays half-open forever, waiting for the probe's reply.
    #[breaks(recovers)]
    #[flaw(trigger = "tried_again", scenario = "circuit_breaker/pauses")]
    TriesOnce,
    /// The cool-down is measured with the wall clock, so it ends early when that clock jumps
    /// forward.
    #[breaks(left_alone, recovers)]
    #[flaw(trigger = "opened", scenario = "circuit_breaker/wrong_clocks", no_swarm)]
    RestsByWallClock,
    /// If a reply is lost and the call is retried, the service makes the payment twice.
    #[breaks(paid_once)]
    #[flaw(trigger = "paid_before", scenario = "circuit_breaker/lossy")]
    PaysAgain,
    /// A payment is confirmed without being written to disk, so the service may repeat it after a
    /// crash.
    #[breaks(paid_once)]
    #[flaw(trigger = "paid_before", scenario = "circuit_breaker/crashes")]
    PaidUnwritten,
    /// A failed call is retried immediately, which puts even more load on an overloaded service.
    #[breaks(backs_off)]
    #[flaw(trigger = "late", scenario = "circuit_breaker/lossy")]
    NeverPauses,
    /// After its last attempt, a caller confirms the payment even though the service has not
    /// answered.
    #[breaks(outcome_is_true, opens_for_a_reason)]
    #[flaw(trigger = "opened", scenario = "circuit_breaker/five_failures")]
    ConfirmsTheUnanswered,
    /// A caller's own errors count as failures, so invalid requests open the circuit to a healthy service.
    #[breaks(opens_for_a_reason)]
    #[flaw(trigger = "invalid", scenario = "circuit_breaker/invalid_requests", no_swarm)]
    CountsOwnErrors,
}
