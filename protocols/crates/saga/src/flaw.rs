//! The known bugs that a scenario can switch on.

use sim_protocol_parts::prelude::*;

/// A known bug, switched on by a setting such as `config: { flaw: skips_who_is_silent }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "saga/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// If a service performs its step but its reply is lost, the step is never compensated.
    #[breaks(all_or_nothing, last_first)]
    #[flaw(trigger = "gave_up", scenario = "saga/lossy")]
    SkipsWhoIsSilent,
    /// A compensation request is sent only once, so the reservation is never cancelled if that
    /// message is lost.
    #[breaks(all_or_nothing, last_first)]
    #[flaw(trigger = "undo_unanswered", scenario = "saga/lossy")]
    GivesUpUndoing,
    /// All steps are compensated at once, so an earlier one may be undone before a later one.
    #[breaks(last_first)]
    #[flaw(trigger = "went_back", scenario = "saga/busy")]
    UndoesAllAtOnce,
    /// A restarted coordinator forgets the trips that were in progress, and never completes or
    /// rolls back their bookings.
    ///
    /// The coordinator starts booking a trip before its record of the trip has been synced to disk.
    #[breaks(settled, last_first)]
    #[flaw(trigger = "began_again", scenario = "saga/crashes")]
    BeginsUnwritten,
    /// A restarted coordinator resumes a trip that it was compensating, while a service is still
    /// undoing its step.
    ///
    /// The coordinator starts undoing the completed steps before its record of the failed step has been synced to disk.
    #[breaks(all_or_nothing, last_first)]
    #[flaw(trigger = "began_again", scenario = "saga/crashes")]
    FailsUnwritten,
    /// The coordinator confirms a booking to the client, but after a crash it runs the saga again
    /// and the booking fails.
    ///
    /// The coordinator replies to the client before the outcome is on disk.
    #[breaks(all_or_nothing)]
    #[flaw(trigger = "began_again", scenario = "saga/crashes")]
    EndsUnwritten,
    /// A service confirms its step before it is on disk, and loses it in a crash.
    #[breaks(all_or_nothing)]
    #[flaw(trigger = "service_back", scenario = "saga/crashes")]
    DoneUnwritten,
    /// A service performs its step again when it receives a duplicate request.
    #[breaks(done_once)]
    #[flaw(trigger = "done_before", scenario = "saga/lossy")]
    DoesItTwice,
    /// A delayed request makes a service perform a step that was already compensated.
    #[breaks(all_or_nothing, last_first, settled)]
    #[flaw(trigger = "came_too_late", scenario = "saga/lossy")]
    ForgetsWhatItUndid,
    /// When a saga is redefined, bookings in progress switch to the new steps instead of keeping
    /// their original ones.
    #[breaks(all_or_nothing, last_first, settled)]
    #[flaw(trigger = "went_back", scenario = "saga/redefined")]
    FollowsNewDefinitions,
}
