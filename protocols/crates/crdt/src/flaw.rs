//! Known bugs (*flaws*) that a scenario can deliberately enable in this protocol.

use sim_protocol_parts::prelude::*;

/// A known bug that a scenario can enable, as in `config: { flaw: counts_retries }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "crdt/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A decrement lowers the replica's own count, so other replicas keep the higher count when
    /// they merge.
    #[breaks(counts_what_it_knows, same_updates_same_state, same_state)]
    #[flaw(trigger = "Delta", scenario = "crdt/lossy")]
    DecrementsInPlace,
    /// Merging two counters keeps the higher net value for each replica, so decrements do not
    /// propagate.
    #[breaks(counts_what_it_knows, same_updates_same_state, same_state)]
    #[flaw(trigger = "Delta", scenario = "crdt/lossy")]
    MergesBalances,
    /// A merge adds counts instead of taking their maximum, so anything sent twice is counted
    /// twice.
    #[breaks(counts_what_it_knows, within_what_was_asked, same_updates_same_state, same_state)]
    #[flaw(trigger = "Delta", scenario = "crdt/lossy")]
    AddsUpTallies,
    /// An update is acknowledged before it is durable, so a crash can lose it.
    #[breaks(nothing_is_forgotten, one_update_per_dot, same_updates_same_state, same_state)]
    #[flaw(trigger = "Delta", scenario = "crdt/offline")]
    AnswersBeforeSync,
    /// Two replicas use the same counter entry, so concurrent increments of 4 and 3 yield 4 instead
    /// of 7.
    #[breaks(one_update_per_dot, counts_what_it_knows)]
    #[flaw(trigger = "State", scenario = "crdt/eleven")]
    SharesAnIdentity,
    /// A request whose reply was lost is applied again when the client retries it.
    #[breaks(counted_once)]
    #[flaw(trigger = "asked_again", scenario = "crdt/lossy")]
    CountsRetries,
    /// A removed element is restored by a replica that has not received the removal.
    #[breaks(additions_win, same_updates_same_state, same_state)]
    #[flaw(trigger = "State", scenario = "crdt/by_state")]
    RemovedComesBack,
    /// Adding an element that is already present does nothing, so a concurrent removal wins.
    #[breaks(additions_win, same_updates_same_state)]
    #[flaw(trigger = "added_again", scenario = "crdt/offline")]
    IgnoresAddingAgain,
    /// When two writes have the same timestamp, each replica keeps the one that it received first.
    #[breaks(last_write_wins, same_updates_same_state, same_state)]
    #[flaw(trigger = "same_time", scenario = "crdt/one_instant")]
    TieByArrival,
    /// A write on a node with a slow clock loses to the value that it was meant to replace.
    #[breaks(writes_take_effect)]
    #[flaw(trigger = "clock_behind", scenario = "crdt/slow_clock")]
    StampsByClock,
    /// A delta is acknowledged before it is durable, so a crash loses it and it is never resent.
    #[breaks(nothing_is_forgotten, same_state)]
    #[flaw(trigger = "Acknowledged", scenario = "crdt/offline")]
    AcknowledgesBeforeSync,
    /// A delta that is lost in transit is never resent.
    #[breaks(same_state, counts_what_it_knows, additions_win, last_write_wins)]
    #[flaw(trigger = "Delta", scenario = "crdt/away")]
    CountsSentAsReceived,
    /// A restarted replica sends only its new changes, so its earlier changes never propagate.
    #[breaks(same_state, counts_what_it_knows, additions_win, last_write_wins)]
    #[flaw(trigger = "sent_everything", scenario = "crdt/away")]
    TellsOnlyTheLatest,
    /// Listing the members of a set omits the first element.
    #[breaks(reply_fits)]
    #[flaw(trigger = "added_again", scenario = "crdt/swarm")]
    SkipsTheFirst,
}
