//! The mistakes that a replica can be configured to make.

use sim_protocol_parts::prelude::*;

/// A mistake to make: `config: { flaw: counts_retries }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "crdt/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A decrement lowers the replica's own number, and replicas that know the higher one keep that.
    #[breaks(counts_what_it_knows, same_updates_same_state, same_state)]
    #[flaw(trigger = "Delta", scenario = "crdt/lossy")]
    DecrementsInPlace,
    /// Of two tallies the one with the higher balance is kept, so decrements do not spread.
    #[breaks(counts_what_it_knows, same_updates_same_state, same_state)]
    #[flaw(trigger = "Delta", scenario = "crdt/lossy")]
    MergesBalances,
    /// Tallies are added up when replicas meet, so what is sent twice counts twice.
    #[breaks(counts_what_it_knows, within_what_was_asked, same_updates_same_state, same_state)]
    #[flaw(trigger = "Delta", scenario = "crdt/lossy")]
    AddsUpTallies,
    /// A client is told that an update is done, and a crash takes it.
    ///
    /// A client is told of an update that is not on disk.
    #[breaks(nothing_is_forgotten, one_update_per_dot, same_updates_same_state, same_state)]
    #[flaw(trigger = "Delta", scenario = "crdt/offline")]
    AnswersBeforeSync,
    /// Two replicas count under one name, and of 4 and 3 the 4 remains.
    #[breaks(one_update_per_dot, counts_what_it_knows)]
    #[flaw(trigger = "State", scenario = "crdt/eleven")]
    SharesAnIdentity,
    /// A request whose reply was lost is done again when its client sends it again.
    ///
    /// A request that is sent again updates the data again.
    #[breaks(counted_once)]
    #[flaw(trigger = "asked_again", scenario = "crdt/lossy")]
    CountsRetries,
    /// An element that was removed comes back from a replica that has not heard of the removal.
    ///
    /// An element that was removed here is taken for an unknown one.
    #[breaks(additions_win, same_updates_same_state, same_state)]
    #[flaw(trigger = "State", scenario = "crdt/by_state")]
    RemovedComesBack,
    /// To add an element that is there does nothing, and a removal elsewhere takes it away.
    #[breaks(additions_win, same_updates_same_state)]
    #[flaw(trigger = "added_again", scenario = "crdt/offline")]
    IgnoresAddingAgain,
    /// Of two writes of one millisecond each replica keeps the first that it heard of.
    #[breaks(last_write_wins, same_updates_same_state, same_state)]
    #[flaw(trigger = "same_time", scenario = "crdt/one_instant")]
    TieByArrival,
    /// A write at a node with a slow clock loses to the value that it was to replace.
    ///
    /// A write has the time of the wall clock, whatever its node has heard of.
    #[breaks(writes_take_effect)]
    #[flaw(trigger = "clock_behind", scenario = "crdt/slow_clock")]
    StampsByClock,
    /// A crash takes a delta that was acknowledged, and its sender does not send it again.
    ///
    /// A replica acknowledges a delta that is not on disk.
    #[breaks(nothing_is_forgotten, same_state)]
    #[flaw(trigger = "Acknowledged", scenario = "crdt/offline")]
    AcknowledgesBeforeSync,
    /// A delta that is lost on its way is not sent again.
    #[breaks(same_state, counts_what_it_knows, additions_win, last_write_wins)]
    #[flaw(trigger = "Delta", scenario = "crdt/away")]
    CountsSentAsReceived,
    /// A replica that restarts sends only its new changes, and what was changed before is never heard of.
    #[breaks(same_state, counts_what_it_knows, additions_win, last_write_wins)]
    #[flaw(trigger = "sent_everything", scenario = "crdt/away")]
    TellsOnlyTheLatest,
    /// The first element of a set is missing from its list.
    #[breaks(reply_fits)]
    #[flaw(trigger = "added_again", scenario = "crdt/swarm")]
    SkipsTheFirst,
}
