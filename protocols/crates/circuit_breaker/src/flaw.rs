//! The known bugs that a scenario can switch on.

use sim_protocol_parts::prelude::*;

/// A known bug, switched on by a setting such as `config: { flaw: probe_not_retried }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "circuit_breaker/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A successful call does not reset the failure count, so occasional failures eventually open
    /// the circuit.
    #[breaks(opens_only_at_threshold)]
    #[flaw(trigger = "duplicate_payment_request", scenario = "circuit_breaker/lossy")]
    FailureCountNeverResets,
    /// A late answer to an earlier call closes the circuit, although no probe has succeeded.
    ///
    /// A call's result is counted even if the circuit has changed state since the call was made.
    #[breaks(closes_only_after_probe, no_calls_during_cooldown)]
    #[flaw(trigger = "opened", scenario = "circuit_breaker/pauses")]
    LateReplyClosesCircuit,
    /// When the cool-down ends, all waiting calls are sent at once instead of a single probe.
    ///
    /// A half-open circuit lets all calls through.
    #[breaks(no_calls_during_cooldown)]
    #[flaw(trigger = "half_open_probe", scenario = "circuit_breaker/pauses")]
    UnlimitedHalfOpenProbes,
    /// If the probe call is lost, the caller never calls the service again.
    ///
    /// The circuit stays half-open forever, waiting for the probe's reply.
    #[breaks(circuits_eventually_close)]
    #[flaw(trigger = "half_open_probe", scenario = "circuit_breaker/pauses")]
    ProbeNotRetried,
    /// The cool-down is measured with the wall clock, so it ends early when that clock jumps
    /// forward.
    #[breaks(no_calls_during_cooldown, circuits_eventually_close)]
    #[flaw(trigger = "opened", scenario = "circuit_breaker/clock_jumps", no_swarm)]
    CooldownByWallClock,
    /// If a reply is lost and the call is retried, the service makes the payment twice.
    #[breaks(no_duplicate_payments)]
    #[flaw(trigger = "duplicate_payment_request", scenario = "circuit_breaker/lossy")]
    RetryNotDeduplicated,
    /// A payment is confirmed without being written to disk, so the service may repeat it after a
    /// crash.
    #[breaks(no_duplicate_payments)]
    #[flaw(trigger = "duplicate_payment_request", scenario = "circuit_breaker/crashes")]
    PaymentNotDurable,
    /// A failed call is retried immediately, which puts even more load on an overloaded service.
    #[breaks(exponential_backoff)]
    #[flaw(trigger = "late_reply", scenario = "circuit_breaker/lossy")]
    NoBackoff,
    /// After its last attempt, a caller confirms the payment even though the service has not
    /// answered.
    #[breaks(reply_matches_outcome, opens_only_at_threshold)]
    #[flaw(trigger = "opened", scenario = "circuit_breaker/failure_threshold")]
    TimeoutReportedAsSuccess,
    /// A caller's own errors count as failures, so invalid requests open the circuit to a healthy service.
    #[breaks(opens_only_at_threshold)]
    #[flaw(
        trigger = "invalid_request_rejected",
        scenario = "circuit_breaker/invalid_requests",
        no_swarm
    )]
    ClientErrorsOpenCircuit,
}
