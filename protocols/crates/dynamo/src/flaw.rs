//! Known bugs (*flaws*) that a scenario can deliberately enable in this protocol.

use sim_protocol_parts::prelude::*;

/// A known bug that a scenario can enable, as in `config: { flaw: repeats_nodes }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "dynamo/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// The virtual node count of a low-weight node is rounded down to zero, so the node owns no
    /// keys.
    #[breaks(places_by_weight)]
    #[flaw(trigger = "Ring", scenario = "dynamo/weights", no_swarm)]
    RoundsPlacesDown,
    /// Ring positions have only 16 bits, and a node that hashes to an occupied position displaces
    /// its owner.
    #[breaks(places_by_weight)]
    #[flaw(trigger = "Ring", scenario = "dynamo/weights")]
    SharesPlaces,
    /// Each process uses a different hash seed, so nodes disagree about the replicas of a key.
    #[breaks(same_ring, up_to_date)]
    #[flaw(trigger = "Ring", scenario = "dynamo/lossy")]
    HashesByProcess,
    /// A key's replicas may be virtual nodes of the same physical node, which can put a whole
    /// quorum on one disk.
    #[breaks(acknowledged_is_held, up_to_date, nothing_is_forgotten)]
    #[flaw(trigger = "Written", scenario = "dynamo/lossy")]
    RepeatsNodes,
    /// A coordinator acknowledges a quorum write that only it has stored, and serves reads from its
    /// own copy.
    #[breaks(acknowledged_is_held, up_to_date)]
    #[flaw(trigger = "Write", scenario = "dynamo/lossy")]
    AnswersAlone,
    /// A node that is not a replica of a key replies that the key has no value.
    #[breaks(up_to_date)]
    #[flaw(trigger = "Read", scenario = "dynamo/lossy")]
    AnswersForOthers,
    /// Versions do not include a node ID, so two nodes can give the same version to different
    /// writes.
    #[breaks(one_version_per_write, up_to_date, nothing_unseen_is_lost, replicated)]
    #[flaw(trigger = "Write", scenario = "dynamo/lossy")]
    VersionsWithoutNode,
    /// A dead node is never removed from the ring, so its keys are permanently one replica short.
    #[breaks(members_are_up)]
    #[flaw(trigger = "failed_over", scenario = "dynamo/failover", no_swarm)]
    NeverFailsOver,
    /// A write that fails to reach a quorum is reported as failed, but some replicas keep it and
    /// clients
    /// can read it.
    #[breaks(refused_has_no_effect)]
    #[flaw(trigger = "Write", scenario = "dynamo/lossy")]
    RefusesAfterWriting,
    /// A write that fails to reach a quorum is undone by deleting the key, which also destroys the
    /// previous value.
    #[breaks(acknowledged_is_held, refused_has_no_effect, up_to_date)]
    #[flaw(trigger = "Write", scenario = "dynamo/lossy")]
    RollsBack,
    /// Writes carry no causal context, so an overwritten value is kept alongside the new one.
    #[breaks(up_to_date)]
    #[flaw(trigger = "Write", scenario = "dynamo/lossy")]
    IgnoresContext,
    /// When two writes are concurrent, the one with the lower version is silently discarded.
    #[breaks(nothing_unseen_is_lost, up_to_date, replicated)]
    #[flaw(trigger = "side_by_side", scenario = "dynamo/lossy")]
    LastWriteWins,
    /// Read repair is disabled, so a value that one read returns can be missing from the next read.
    #[breaks(up_to_date)]
    #[flaw(trigger = "repaired", scenario = "dynamo/half_written")]
    NoReadRepair,
    /// Fallback nodes count towards the write quorum, although later reads do not query them.
    #[breaks(acknowledged_is_held, up_to_date)]
    #[flaw(trigger = "hinted", scenario = "dynamo/half_written")]
    CountsSubstitutes,
    /// A hinted write is deleted as soon as it is handed off, without waiting for an
    /// acknowledgement.
    #[breaks(acknowledged_is_held, up_to_date, replicated)]
    #[flaw(trigger = "Copies", scenario = "dynamo/joins_and_leaves")]
    DropsUnacknowledged,
    /// A new ring takes effect immediately, so new replicas reply before they have received their
    /// keys.
    #[breaks(up_to_date, acknowledged_is_held)]
    #[flaw(trigger = "moved", scenario = "dynamo/one_source")]
    SwitchesAtOnce,
    /// Replicas serve coordinators that use an old ring, whose quorums may not overlap those of the
    /// new ring.
    #[breaks(up_to_date, acknowledged_is_held)]
    #[flaw(trigger = "behind", scenario = "dynamo/old_ring")]
    ServesOldRings,
    /// A new replica fetches its keys from a single old replica, which may have missed some writes.
    #[breaks(up_to_date, acknowledged_is_held)]
    #[flaw(trigger = "Keys", scenario = "dynamo/one_source")]
    FetchesFromOne,
    /// A replica acknowledges a write that is not on its disk yet.
    #[breaks(acknowledged_is_held, one_version_per_write, up_to_date, nothing_unseen_is_lost)]
    #[flaw(trigger = "Written", scenario = "dynamo/lossy")]
    AcknowledgesBeforeSync,
    /// A replica keeps no record of deleted keys, so a stale replica brings their values back.
    #[breaks(
        nothing_is_forgotten,
        up_to_date,
        replicated,
        acknowledged_is_held,
        nothing_unseen_is_lost
    )]
    #[flaw(trigger = "Write", scenario = "dynamo/lossy")]
    ForgetsTheDeleted,
    /// A retried write is executed again, and restores a value that had been overwritten.
    #[breaks(one_version_per_write)]
    #[flaw(trigger = "asked_again", scenario = "dynamo/lossy")]
    WritesAgain,
    /// After handing over a key, a node restarts its version counter for that key and reuses
    /// versions.
    #[breaks(
        one_version_per_write,
        up_to_date,
        nothing_unseen_is_lost,
        replicated,
        acknowledged_is_held
    )]
    #[flaw(trigger = "handed_over", scenario = "dynamo/joins_and_leaves")]
    CountsFromOne,
    /// Only the first fallback nodes are tried, so a request gets no reply if they are down too.
    #[breaks(reply)]
    #[flaw(trigger = "hinted", scenario = "dynamo/few_are_up", no_swarm)]
    AsksTheNextOnly,
}
