//! Known bugs (*flaws*) that a scenario can deliberately enable in this protocol.

use sim_protocol_parts::prelude::*;

/// A known bug that a scenario can enable, as in `config: { flaw: retry_not_deduplicated }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "crdt/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A decrement lowers the replica's own count, so other replicas keep the higher count when
    /// they merge.
    #[breaks(counter_matches_updates, strong_convergence, replicas_converge)]
    #[flaw(trigger = "Delta", scenario = "crdt/lossy")]
    NonMonotonicDecrement,
    /// Merging two counters keeps the higher net value for each replica, so decrements do not
    /// propagate.
    #[breaks(counter_matches_updates, strong_convergence, replicas_converge)]
    #[flaw(trigger = "Delta", scenario = "crdt/lossy")]
    MergeLosesDecrements,
    /// A merge adds counts instead of taking their maximum, so anything sent twice is counted
    /// twice.
    #[breaks(counter_matches_updates, counter_within_bounds, strong_convergence, replicas_converge)]
    #[flaw(trigger = "Delta", scenario = "crdt/lossy")]
    MergeNotIdempotent,
    /// An update is acknowledged before it is durable, so a crash can lose it.
    #[breaks(updates_durable, unique_update_ids, strong_convergence, replicas_converge)]
    #[flaw(trigger = "Delta", scenario = "crdt/offline_replicas")]
    AnswersBeforeSync,
    /// Two replicas use the same counter entry, so concurrent increments of 4 and 3 yield 4 instead
    /// of 7.
    #[breaks(unique_update_ids, counter_matches_updates)]
    #[flaw(trigger = "State", scenario = "crdt/partitioned_counter")]
    DuplicateReplicaId,
    /// A request whose reply was lost is applied again when the client retries it.
    #[breaks(at_most_once_updates)]
    #[flaw(trigger = "duplicate_request", scenario = "crdt/lossy")]
    RetryNotDeduplicated,
    /// A removed element is restored by a replica that has not received the removal.
    #[breaks(add_wins, strong_convergence, replicas_converge)]
    #[flaw(trigger = "State", scenario = "crdt/state_based_sync")]
    ResurrectsRemovedElements,
    /// Adding an element that is already present does nothing, so a concurrent removal wins.
    #[breaks(add_wins, strong_convergence)]
    #[flaw(trigger = "added_again", scenario = "crdt/offline_replicas")]
    IgnoresRepeatedAdd,
    /// When two writes have the same timestamp, each replica keeps the one that it received first.
    #[breaks(last_write_wins, strong_convergence, replicas_converge)]
    #[flaw(trigger = "timestamp_tie", scenario = "crdt/timestamp_tie")]
    TiesBrokenByArrival,
    /// A write on a node with a slow clock loses to the value that it was meant to replace.
    #[breaks(writes_take_effect)]
    #[flaw(trigger = "clock_behind", scenario = "crdt/slow_clock")]
    TrustsWallClocks,
    /// A delta is acknowledged before it is durable, so a crash loses it and it is never resent.
    #[breaks(updates_durable, replicas_converge)]
    #[flaw(trigger = "Acknowledged", scenario = "crdt/offline_replicas")]
    AcknowledgesBeforeSync,
    /// A delta that is lost in transit is never resent.
    #[breaks(replicas_converge, counter_matches_updates, add_wins, last_write_wins)]
    #[flaw(trigger = "Delta", scenario = "crdt/offline_shopping_list")]
    NoRetransmission,
    /// A restarted replica sends only its new changes, so its earlier changes never propagate.
    #[breaks(replicas_converge, counter_matches_updates, add_wins, last_write_wins)]
    #[flaw(trigger = "full_state_sent", scenario = "crdt/offline_shopping_list")]
    RestartDropsUnsentDeltas,
    /// Listing the members of a set omits the first element.
    #[breaks(reply_matches_state)]
    #[flaw(trigger = "added_again", scenario = "crdt/swarm")]
    ReadOmitsFirstElement,
}
