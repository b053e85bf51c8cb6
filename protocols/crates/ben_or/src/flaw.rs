//! Known bugs in implementations of Ben-Or's protocol that a scenario can switch on.

use sim_protocol_parts::prelude::*;

/// A known bug that a scenario can enable, as in `config: { flaw: believes_the_poll }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "ben_or/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// Each phase waits for all nodes, so a single crash prevents any decision.
    #[breaks(decides)]
    #[flaw(trigger = "Vote", scenario = "ben_or/one_crash")]
    WaitsForAll,
    /// A node decides a value as soon as a majority reports it, although other nodes may not see
    /// that majority.
    #[breaks(agreement)]
    #[flaw(trigger = "Vote", scenario = "ben_or/poll")]
    BelievesThePoll,
    /// A node decides on a single vote, although other nodes may not receive that vote.
    #[breaks(agreement)]
    #[flaw(trigger = "took_up", scenario = "ben_or/poll")]
    DecidesByOneVote,
    /// A node counts a majority of the reports that it has received as a majority of all nodes.
    #[breaks(one_vote)]
    #[flaw(trigger = "no_majority", scenario = "ben_or/poll")]
    MostOfThoseHeard,
    /// A duplicated message is counted twice, as if two nodes had sent it.
    #[breaks(one_vote, agreement)]
    #[flaw(trigger = "copied", scenario = "ben_or/poll")]
    CopiesCounted,
    /// A delayed message from an earlier phase is counted in the current phase.
    #[breaks(one_vote, agreement)]
    #[flaw(trigger = "came_late", scenario = "ben_or/poll")]
    LateOnesCounted,
    /// A node that has no proposal reports the value 1, even if no client proposed it.
    #[breaks(validity)]
    #[flaw(trigger = "joined", scenario = "ben_or/one_opinion")]
    SpeaksUnasked,
    /// The result of the coin toss is ignored, and every node always picks 1.
    #[breaks(decides)]
    #[flaw(trigger = "tossed", scenario = "ben_or/coin", no_swarm)]
    CoinIgnored,
    /// Two reports out of four count as a majority, which lets both values win the same round.
    #[breaks(one_vote, agreement)]
    #[flaw(trigger = "Report", scenario = "ben_or/even_cluster")]
    HalfQuorumOfEven,
}
