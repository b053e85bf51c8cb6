//! The known bugs that a scenario can switch on.

use sim_protocol_parts::prelude::*;

/// A known bug, switched on by a setting such as `config: { flaw: replies_without_replicating }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "primary_backup/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A primary replies without waiting for its backup, which causes split brain once it is
    /// deposed.
    #[breaks(acknowledged_writes_durable, linearizable)]
    #[flaw(trigger = "old_primary_refused", scenario = "primary_backup/view_service_unreachable")]
    RepliesWithoutReplicating,
    /// A primary serves reads from its own state, although it may have been deposed.
    #[breaks(linearizable)]
    #[flaw(trigger = "old_primary_refused", scenario = "primary_backup/view_service_unreachable")]
    ReadsWithoutBackup,
    /// A server acknowledges operations from the primary of an earlier view.
    #[breaks(linearizable, acknowledged_writes_durable)]
    #[flaw(trigger = "old_primary_refused", scenario = "primary_backup/view_service_unreachable")]
    ObeysOldPrimary,
    /// A backup that stops hearing from the primary takes over without consulting the view service.
    #[breaks(one_primary_per_view)]
    #[flaw(trigger = "View", scenario = "primary_backup/new_primaries_crash")]
    BackupPromotesItself,
    /// The primary acknowledges a new view before it has finished transferring its state to the
    /// backup.
    #[breaks(acknowledged_writes_durable, linearizable)]
    #[flaw(trigger = "no_eligible_backup", scenario = "primary_backup/new_primaries_crash")]
    AcksViewBeforeTransfer,
    /// The view service promotes a backup that may not have received the primary's state yet.
    #[breaks(acknowledged_writes_durable, linearizable)]
    #[flaw(trigger = "no_eligible_backup", scenario = "primary_backup/new_primaries_crash")]
    PromotesUninitialisedBackup,
    /// A delayed state transfer overwrites newer operations on the backup.
    #[breaks(backup_in_sync, acknowledged_writes_durable, linearizable)]
    #[flaw(trigger = "stale_state_transfer", scenario = "primary_backup/new_primaries_crash")]
    LateStateInstalled,
    /// The backup acknowledges an operation before syncing it, loses it in a crash, and then
    /// becomes primary.
    #[breaks(acknowledged_writes_durable, linearizable, backup_in_sync, reply)]
    #[flaw(trigger = "Acknowledge", scenario = "primary_backup/backup_restarts")]
    AcknowledgesBeforeSync,
    /// A server that receives no messages keeps sending pings, so the view service never replaces
    /// it.
    #[breaks(reply)]
    #[flaw(trigger = "Ping", scenario = "primary_backup/primary_cannot_receive", no_swarm)]
    UnreachableServerNotReplaced,
}
