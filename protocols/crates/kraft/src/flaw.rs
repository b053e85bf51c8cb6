//! The flaws of the controllers that a scenario can configure.

use sim_protocol_parts::prelude::*;

/// A flaw: `config: { flaw: moves_at_once }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "kraft/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A controller that is cut off from the quorum names a leader of its own.
    #[breaks(acknowledged_is_kept, one_leader_per_epoch, read_is_kept, same_below_high_watermark)]
    #[flaw(trigger = "Partition", scenario = "kraft/isolated_controller")]
    AnnouncesUncommitted,
    /// The old replicas are removed before the new ones have the records.
    #[breaks(acknowledged_is_kept, read_is_kept, same_below_high_watermark)]
    #[flaw(trigger = "reassigned", scenario = "kraft/moves")]
    MovesAtOnce,
    /// A reassignment waits for the dead broker that it is to replace.
    #[breaks(in_sync, reply)]
    #[flaw(trigger = "reassigned", scenario = "kraft/dead_replica", no_swarm)]
    WaitsForOldReplicas,
    /// A replica stays eligible while records are committed without it, and then leads.
    #[breaks(acknowledged_is_kept, read_is_kept, same_below_high_watermark)]
    #[flaw(trigger = "eligible_elected", scenario = "kraft/eligible_leader")]
    StaysEligible,
    /// The partition dies with its last in-sync replica, though another has all committed records.
    #[breaks(stable_leader, reply, same_log)]
    #[flaw(trigger = "eligible_elected", scenario = "kraft/last_in_sync_dies", no_swarm)]
    ElectsOnlyInSync,
}
