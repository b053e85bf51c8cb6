//! The mistakes that a node can be configured to make.

use sim_protocol_parts::prelude::*;

/// A mistake to make: `config: { flaw: no_tombstone }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "gossip/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// Versions do not say which node counted: of two concurrent writes neither replaces the other, and nodes differ
    /// for ever.
    #[breaks(same_copies, one_value_per_version)]
    #[flaw(trigger = "Delta", scenario = "gossip/exercise")]
    CounterOnly,
    /// A restarted node counts from one again, and its old value overwrites its new one.
    #[breaks(versions_never_regress, one_value_per_version, same_copies)]
    #[flaw(trigger = "Delta", scenario = "gossip/crashes")]
    CounterNotDurable,
    /// A deleted key leaves nothing behind, and comes back from a node that has not heard of the deletion.
    #[breaks(versions_never_regress, same_copies, one_value_per_version, answered_is_kept)]
    #[flaw(trigger = "buried", scenario = "gossip/deletions")]
    NoTombstone,
    /// The last message to arrive is taken for the newest, so a delayed one brings back an old value.
    #[breaks(versions_never_regress, same_copies)]
    #[flaw(trigger = "outdated", scenario = "gossip/lossy")]
    TakesTheLatest,
    /// A write is answered before it is durable, and a crash undoes it.
    #[breaks(answered_is_kept, one_value_per_version, versions_never_regress, written_once)]
    #[flaw(trigger = "Delta", scenario = "gossip/crashes")]
    AnswersBeforeItStores,
    /// A client that asks again gets a second write, over what others wrote since.
    #[breaks(written_once)]
    #[flaw(trigger = "asked_again", scenario = "gossip/lossy")]
    WritesAgain,
    /// A node gossips with the same other node in each round, and no news leaves the pair.
    #[breaks(same_copies)]
    #[flaw(trigger = "Digest", scenario = "gossip/exercise")]
    SamePartner,
    /// A node draws from all nodes, and wastes rounds on itself.
    #[breaks(gossips_with_others)]
    #[flaw(trigger = "Digest", scenario = "gossip/exercise")]
    PicksItself,
    /// The next round waits for an answer to the last, so a node that is down silences others.
    ///
    /// The next round waits until another node has answered.
    #[breaks(same_copies)]
    #[flaw(trigger = "Digest", scenario = "gossip/one_down")]
    AwaitsAnswers,
    /// A rumour is told for ever, though all nodes know it.
    #[breaks(rumours_end)]
    #[flaw(trigger = "lost_interest", scenario = "gossip/rumours")]
    NeverStops,
    /// A node looks only at the keys that it has written itself, and says that all others are absent.
    #[breaks(reply_fits)]
    #[flaw(trigger = "Delta", scenario = "gossip/partition")]
    ReadsItsOwnWrites,
    /// When the time of a tombstone is over, the one of a later deletion is dropped in its place.
    #[breaks(versions_never_regress)]
    #[flaw(trigger = "buried", scenario = "gossip/deletions", no_swarm)]
    DropsLaterTombstones,
}
