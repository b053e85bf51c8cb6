//! The flaws that sagas can be configured with.

use sim_protocol_parts::prelude::*;

/// A flaw: `config: { flaw: skips_who_is_silent }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Flaws)]
#[flaw(swarm = "saga/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A service that performed its step but whose reply was lost is never asked to compensate.
    #[breaks(all_or_nothing, last_first)]
    #[flaw(trigger = "gave_up", scenario = "saga/lossy")]
    SkipsWhoIsSilent,
    /// A service is asked only once to compensate its step, and keeps the seat if that message is
    /// lost.
    #[breaks(all_or_nothing, last_first)]
    #[flaw(trigger = "undo_unanswered", scenario = "saga/lossy")]
    GivesUpUndoing,
    /// All steps are compensated at once, so an earlier one may be undone before a later one.
    ///
    /// All services are told to undo their steps at the same time.
    #[breaks(last_first)]
    #[flaw(trigger = "went_back", scenario = "saga/busy")]
    UndoesAllAtOnce,
    /// A restarted coordinator does not know which trips it had started, and never finishes or
    /// compensates them.
    ///
    /// The coordinator begins a trip before that is on disk.
    #[breaks(settled, last_first)]
    #[flaw(trigger = "began_again", scenario = "saga/crashes")]
    BeginsUnwritten,
    /// A restarted coordinator resumes a trip that it was compensating, while a service is still
    /// undoing its step.
    ///
    /// The coordinator begins to compensate a trip before that is on disk.
    #[breaks(all_or_nothing, last_first)]
    #[flaw(trigger = "began_again", scenario = "saga/crashes")]
    FailsUnwritten,
    /// A client is told that its trip is booked, but after a crash the trip starts again and fails.
    ///
    /// The coordinator replies to the client before the outcome is on disk.
    #[breaks(all_or_nothing)]
    #[flaw(trigger = "began_again", scenario = "saga/crashes")]
    EndsUnwritten,
    /// A service confirms its step before it is on disk, and loses it in a crash.
    #[breaks(all_or_nothing)]
    #[flaw(trigger = "service_back", scenario = "saga/crashes")]
    DoneUnwritten,
    /// A service that receives a repeated request charges again.
    ///
    /// A service performs its step again when a request is repeated.
    #[breaks(done_once)]
    #[flaw(trigger = "done_before", scenario = "saga/lossy")]
    DoesItTwice,
    /// A delayed request makes a service perform a step that was already compensated.
    ///
    /// A service performs a step that it was told to undo before the request arrived.
    #[breaks(all_or_nothing, last_first, settled)]
    #[flaw(trigger = "came_too_late", scenario = "saga/lossy")]
    ForgetsWhatItUndid,
    /// A trip in progress switches to the steps of a new definition instead of keeping those it
    /// started with.
    #[breaks(all_or_nothing, last_first, settled)]
    #[flaw(trigger = "went_back", scenario = "saga/redefined")]
    FollowsNewDefinitions,
}
