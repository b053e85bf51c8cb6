//! The known bugs that a scenario can switch on.

use sim_protocol_parts::prelude::*;

/// A known bug, switched on by a setting such as `config: { flaw: timed_out_step_not_compensated }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "saga/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// If a service performs its step but its reply is lost, the step is never compensated.
    #[breaks(all_or_nothing, reverse_compensation_order)]
    #[flaw(trigger = "step_timed_out", scenario = "saga/lossy")]
    TimedOutStepNotCompensated,
    /// A compensation request is sent only once, so the reservation is never cancelled if that
    /// message is lost.
    #[breaks(all_or_nothing, reverse_compensation_order)]
    #[flaw(trigger = "compensation_timed_out", scenario = "saga/lossy")]
    CompensationNotRetried,
    /// All steps are compensated at once, so an earlier one may be undone before a later one.
    #[breaks(reverse_compensation_order)]
    #[flaw(trigger = "compensation_started", scenario = "saga/contention_without_faults")]
    CompensatesInParallel,
    /// A restarted coordinator forgets the trips that were in progress, and never completes or
    /// rolls back their bookings.
    ///
    /// The coordinator starts booking a trip before its record of the trip has been synced to disk.
    #[breaks(sagas_terminate, reverse_compensation_order)]
    #[flaw(trigger = "saga_resumed", scenario = "saga/crashes")]
    StartNotDurable,
    /// A restarted coordinator resumes a trip that it was compensating, while a service is still
    /// undoing its step.
    ///
    /// The coordinator starts undoing the completed steps before its record of the failed step has been synced to disk.
    #[breaks(all_or_nothing, reverse_compensation_order)]
    #[flaw(trigger = "saga_resumed", scenario = "saga/crashes")]
    AbortNotDurable,
    /// The coordinator confirms a booking to the client, but after a crash it runs the saga again
    /// and the booking fails.
    ///
    /// The coordinator replies to the client before the outcome is on disk.
    #[breaks(all_or_nothing)]
    #[flaw(trigger = "saga_resumed", scenario = "saga/crashes")]
    OutcomeNotDurable,
    /// A service confirms its step before it is on disk, and loses it in a crash.
    #[breaks(all_or_nothing)]
    #[flaw(trigger = "service_restarted", scenario = "saga/crashes")]
    StepNotDurable,
    /// A service performs its step again when it receives a duplicate request.
    #[breaks(at_most_once_steps)]
    #[flaw(trigger = "duplicate_request", scenario = "saga/lossy")]
    RetryNotDeduplicated,
    /// A delayed request makes a service perform a step that was already compensated.
    #[breaks(all_or_nothing, reverse_compensation_order, sagas_terminate)]
    #[flaw(trigger = "step_after_compensation", scenario = "saga/lossy")]
    RunsStepAfterCompensation,
    /// When a saga is redefined, bookings in progress switch to the new steps instead of keeping
    /// their original ones.
    #[breaks(all_or_nothing, reverse_compensation_order, sagas_terminate)]
    #[flaw(trigger = "compensation_started", scenario = "saga/redefined_while_running")]
    DefinitionChangesMidSaga,
}
