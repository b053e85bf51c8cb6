//! The flaws of consensus that a scenario can configure.

use sim_protocol_parts::prelude::*;

/// A flaw: `config: { flaw: believes_the_poll }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Flaws)]
#[flaw(swarm = "ben_or/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// Each phase waits for all nodes, so that one crash prevents all decisions.
    #[breaks(decides)]
    #[flaw(trigger = "Vote", scenario = "ben_or/one_crash")]
    WaitsForAll,
    /// A value is decided as soon as a majority reports it, though others may see none.
    #[breaks(agreement)]
    #[flaw(trigger = "Vote", scenario = "ben_or/poll")]
    BelievesThePoll,
    /// One vote is enough to decide, though other nodes may count none.
    #[breaks(agreement)]
    #[flaw(trigger = "took_up", scenario = "ben_or/poll")]
    DecidesByOneVote,
    /// A majority of the received reports counts as a majority of all nodes.
    #[breaks(one_vote)]
    #[flaw(trigger = "no_majority", scenario = "ben_or/poll")]
    MostOfThoseHeard,
    /// A duplicated message counts as if another node had sent it too.
    #[breaks(one_vote, agreement)]
    #[flaw(trigger = "copied", scenario = "ben_or/poll")]
    CopiesCounted,
    /// A delayed message counts for the current phase, whichever it belongs to.
    #[breaks(one_vote, agreement)]
    #[flaw(trigger = "came_late", scenario = "ben_or/poll")]
    LateOnesCounted,
    /// A node without a proposal reports 1, though no client may have proposed that.
    #[breaks(validity)]
    #[flaw(trigger = "joined", scenario = "ben_or/one_opinion")]
    SpeaksUnasked,
    /// The result of the coin toss is ignored, and all nodes always guess 1.
    #[breaks(decides)]
    #[flaw(trigger = "tossed", scenario = "ben_or/coin", no_swarm)]
    CoinIgnored,
    /// Two of four reports count as a majority, and two values may have them.
    ///
    /// Half of an even number of nodes counts as a majority.
    #[breaks(one_vote, agreement)]
    #[flaw(trigger = "Report", scenario = "ben_or/even_cluster")]
    HalfQuorumOfEven,
}
