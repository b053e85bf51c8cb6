//! Known controller bugs that a scenario can enable.

use sim_protocol_parts::prelude::*;

/// A known bug that a scenario can enable, as in `config: { flaw: reassigns_before_catch_up }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "kraft/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A controller announces changes before they are committed, so an isolated controller can
    /// appoint a second leader.
    #[breaks(
        acknowledged_records_durable,
        one_leader_per_epoch,
        consumed_records_durable,
        logs_match_to_high_watermark
    )]
    #[flaw(trigger = "Partition", scenario = "kraft/isolated_controller")]
    AnnouncesUncommitted,
    /// A reassignment removes the old replicas before the new ones have copied the records.
    #[breaks(acknowledged_records_durable, consumed_records_durable, logs_match_to_high_watermark)]
    #[flaw(trigger = "reassigned", scenario = "kraft/partition_reassignment")]
    ReassignsBeforeCatchUp,
    /// A reassignment waits for the dead broker that it is meant to replace.
    #[breaks(all_in_sync, reply)]
    #[flaw(trigger = "reassigned", scenario = "kraft/dead_replica", no_swarm)]
    ReassignmentAwaitsDeadBroker,
    /// A replica that is missing committed records remains eligible for election as leader.
    #[breaks(acknowledged_records_durable, consumed_records_durable, logs_match_to_high_watermark)]
    #[flaw(trigger = "eligible_elected", scenario = "kraft/eligible_leader")]
    StaleReplicaStaysEligible,
    /// The partition becomes unavailable when its last in-sync replica dies, although another
    /// replica has all committed records.
    #[breaks(stable_leader, reply, same_log)]
    #[flaw(trigger = "eligible_elected", scenario = "kraft/last_in_sync_dies", no_swarm)]
    ElectsOnlyInSync,
}
