//! The known bugs that a scenario can switch on.

use sim_protocol_parts::prelude::*;

/// A known bug, switched on by a setting such as `config: { flaw: answers_alone }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "primary_backup/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A primary replies without waiting for its backup, which causes split brain once it is
    /// deposed.
    #[breaks(answered_is_kept, linearizable)]
    #[flaw(trigger = "old_primary_refused", scenario = "primary_backup/deposed_unawares")]
    AnswersAlone,
    /// A primary serves reads from its own state, although it may have been deposed.
    #[breaks(linearizable)]
    #[flaw(trigger = "old_primary_refused", scenario = "primary_backup/deposed_unawares")]
    ReadsAlone,
    /// A server acknowledges operations from the primary of an earlier view.
    #[breaks(linearizable, answered_is_kept)]
    #[flaw(trigger = "old_primary_refused", scenario = "primary_backup/deposed_unawares")]
    ObeysOldPrimary,
    /// A backup that stops hearing from the primary takes over without consulting the view service.
    #[breaks(one_primary_per_view)]
    #[flaw(trigger = "View", scenario = "primary_backup/hunted_primaries")]
    PromotesItself,
    /// The primary acknowledges a new view before it has finished transferring its state to the
    /// backup.
    #[breaks(answered_is_kept, linearizable)]
    #[flaw(trigger = "waits_for_the_primary", scenario = "primary_backup/hunted_primaries")]
    ReadyAtOnce,
    /// The view service promotes a backup that may not have received the primary's state yet.
    #[breaks(answered_is_kept, linearizable)]
    #[flaw(trigger = "waits_for_the_primary", scenario = "primary_backup/hunted_primaries")]
    MovesOnUnacknowledged,
    /// A delayed state transfer overwrites newer operations on the backup.
    #[breaks(in_step, answered_is_kept, linearizable)]
    #[flaw(trigger = "late_state", scenario = "primary_backup/hunted_primaries")]
    LateStateInstalled,
    /// The backup acknowledges an operation before syncing it, loses it in a crash, and then
    /// becomes primary.
    #[breaks(answered_is_kept, linearizable, in_step, reply)]
    #[flaw(trigger = "Acknowledge", scenario = "primary_backup/reborn_backup")]
    AcknowledgesBeforeSync,
    /// A server that receives no messages keeps sending pings, so the view service never replaces
    /// it.
    #[breaks(reply)]
    #[flaw(trigger = "Ping", scenario = "primary_backup/deaf_primary", no_swarm)]
    DeafServerStays,
}
