//! The flaws that a node can be configured with.

use sim_protocol_parts::prelude::*;

/// A flaw: `config: { flaw: repeats_nodes }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "dynamo/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// The places of a light node are rounded down to none: it is a member without keys.
    #[breaks(places_by_weight)]
    #[flaw(trigger = "Ring", scenario = "dynamo/weights", no_swarm)]
    RoundsPlacesDown,
    /// Of two nodes with the same place on a ring of 16 bits, the later one takes it from the other.
    #[breaks(places_by_weight)]
    #[flaw(trigger = "Ring", scenario = "dynamo/weights")]
    SharesPlaces,
    /// Each process hashes in its own way, so each sends a key to other nodes.
    #[breaks(same_ring, up_to_date)]
    #[flaw(trigger = "Ring", scenario = "dynamo/lossy")]
    HashesByProcess,
    /// The next places on the ring may be those of one node: a quorum of copies is on one disk.
    ///
    /// A node that follows a key twice on the ring is two of its replicas.
    #[breaks(acknowledged_is_held, up_to_date, nothing_is_forgotten)]
    #[flaw(trigger = "Written", scenario = "dynamo/lossy")]
    RepeatsNodes,
    /// A coordinator acknowledges a write at quorum that it alone has, and reads its own copy.
    ///
    /// A coordinator replies at any level when it alone has the write.
    #[breaks(acknowledged_is_held, up_to_date)]
    #[flaw(trigger = "Write", scenario = "dynamo/lossy")]
    AnswersAlone,
    /// A node that is no replica of a key replies that there is nothing.
    ///
    /// A node replies to reads of keys that it does not have.
    #[breaks(up_to_date)]
    #[flaw(trigger = "Read", scenario = "dynamo/lossy")]
    AnswersForOthers,
    /// Versions are numbers alone: two nodes give one version to two writes.
    ///
    /// Versions are numbers without the name of the node that gave them.
    #[breaks(one_version_per_write, up_to_date, nothing_unseen_is_lost, replicated)]
    #[flaw(trigger = "Write", scenario = "dynamo/lossy")]
    VersionsWithoutNode,
    /// The ring is fixed: a dead node remains a member, and its keys have one replica less for ever.
    #[breaks(members_are_up)]
    #[flaw(trigger = "failed_over", scenario = "dynamo/failover", no_swarm)]
    NeverFailsOver,
    /// A write without a quorum is reported as failed, but some replicas keep it, and clients read it.
    ///
    /// A write that too few replicas acknowledged in time is refused, and stays where it is.
    #[breaks(refused_has_no_effect)]
    #[flaw(trigger = "Write", scenario = "dynamo/lossy")]
    RefusesAfterWriting,
    /// A write without a quorum is undone by deleting the key, and with it the value that was there before.
    #[breaks(acknowledged_is_held, refused_has_no_effect, up_to_date)]
    #[flaw(trigger = "Write", scenario = "dynamo/lossy")]
    RollsBack,
    /// Writes carry no context: a replaced value stays beside the new one.
    ///
    /// A write does not replace the values that its client had seen.
    #[breaks(up_to_date)]
    #[flaw(trigger = "Write", scenario = "dynamo/lossy")]
    IgnoresContext,
    /// Of two concurrent writes the one with the higher version wins, and the other is lost silently.
    ///
    /// Of concurrent values a node keeps the one with the highest version.
    #[breaks(nothing_unseen_is_lost, up_to_date, replicated)]
    #[flaw(trigger = "side_by_side", scenario = "dynamo/lossy")]
    LastWriteWins,
    /// A read returns a value that only one replica has, and the next read misses it.
    ///
    /// A read at quorum returns a value that few replicas have.
    #[breaks(up_to_date)]
    #[flaw(trigger = "repaired", scenario = "dynamo/half_written")]
    NoReadRepair,
    /// Nodes that stand in for replicas count for the quorum, and later reads do not ask them.
    #[breaks(acknowledged_is_held, up_to_date)]
    #[flaw(trigger = "hinted", scenario = "dynamo/half_written")]
    CountsSubstitutes,
    /// A hint is dropped when it is sent, not when it has arrived.
    ///
    /// A node drops the keys of others as soon as it has sent them.
    #[breaks(acknowledged_is_held, up_to_date, replicated)]
    #[flaw(trigger = "Copies", scenario = "dynamo/joins_and_leaves")]
    DropsUnacknowledged,
    /// A new ring holds at once: new replicas reply before they have their keys.
    #[breaks(up_to_date, acknowledged_is_held)]
    #[flaw(trigger = "moved", scenario = "dynamo/joins_and_leaves")]
    SwitchesAtOnce,
    /// Replicas serve coordinators with an old ring, whose quorums miss those of the new one.
    ///
    /// Replicas serve coordinators that know only an older ring.
    #[breaks(up_to_date, acknowledged_is_held)]
    #[flaw(trigger = "behind", scenario = "dynamo/old_ring")]
    ServesOldRings,
    /// A new replica takes its keys from a single old one, which had missed some writes.
    #[breaks(up_to_date, acknowledged_is_held)]
    #[flaw(trigger = "Keys", scenario = "dynamo/one_source")]
    FetchesFromOne,
    /// A replica acknowledges a write that is not on its disk yet.
    #[breaks(acknowledged_is_held, one_version_per_write, up_to_date, nothing_unseen_is_lost)]
    #[flaw(trigger = "Written", scenario = "dynamo/lossy")]
    AcknowledgesBeforeSync,
    /// A replica forgets deleted keys, and an outdated one brings their values back.
    ///
    /// A replica forgets a deleted key, together with the writes that it knew.
    #[breaks(
        nothing_is_forgotten,
        up_to_date,
        replicated,
        acknowledged_is_held,
        nothing_unseen_is_lost
    )]
    #[flaw(trigger = "Write", scenario = "dynamo/lossy")]
    ForgetsTheDeleted,
    /// A retried write is executed again, and brings back a value that was replaced.
    #[breaks(one_version_per_write)]
    #[flaw(trigger = "asked_again", scenario = "dynamo/lossy")]
    WritesAgain,
    /// A node that has handed over a key numbers its next writes of it from one again.
    #[breaks(
        one_version_per_write,
        up_to_date,
        nothing_unseen_is_lost,
        replicated,
        acknowledged_is_held
    )]
    #[flaw(trigger = "handed_over", scenario = "dynamo/joins_and_leaves")]
    CountsFromOne,
    /// The nodes that stand in for silent replicas may be down too, and no further ones are asked.
    #[breaks(reply)]
    #[flaw(trigger = "hinted", scenario = "dynamo/few_are_up", no_swarm)]
    AsksTheNextOnly,
}
