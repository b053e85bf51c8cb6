//! Known bugs in implementations of Ben-Or's protocol that a scenario can switch on.

use sim_protocol_parts::prelude::*;

/// A known bug that a scenario can enable, as in `config: { flaw: decides_in_first_phase }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "ben_or/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// Each phase waits for all nodes, so a single crash prevents any decision.
    #[breaks(termination)]
    #[flaw(trigger = "Vote", scenario = "ben_or/one_crash")]
    WaitsForAll,
    /// A node decides a value as soon as a majority reports it, although other nodes may not see
    /// that majority.
    #[breaks(agreement)]
    #[flaw(trigger = "Vote", scenario = "ben_or/first_phase_majority")]
    DecidesInFirstPhase,
    /// A node decides on a single vote, although other nodes may not receive that vote.
    #[breaks(agreement)]
    #[flaw(trigger = "value_adopted", scenario = "ben_or/first_phase_majority")]
    DecidesByOneVote,
    /// A node counts a majority of the reports that it has received as a majority of all nodes.
    #[breaks(one_value_per_round)]
    #[flaw(trigger = "no_majority", scenario = "ben_or/first_phase_majority")]
    MajorityOfRespondersOnly,
    /// A duplicated message is counted twice, as if two nodes had sent it.
    #[breaks(one_value_per_round, agreement)]
    #[flaw(trigger = "duplicate_message", scenario = "ben_or/first_phase_majority")]
    DuplicatesCounted,
    /// A delayed message from an earlier phase is counted in the current phase.
    #[breaks(one_value_per_round, agreement)]
    #[flaw(trigger = "stale_message", scenario = "ben_or/first_phase_majority")]
    StaleMessagesCounted,
    /// A node that has no proposal reports the value 1, even if no client proposed it.
    #[breaks(validity)]
    #[flaw(trigger = "joined_without_proposal", scenario = "ben_or/single_proposal")]
    ReportsUnproposedValue,
    /// The result of the coin toss is ignored, and every node always picks 1.
    #[breaks(termination)]
    #[flaw(trigger = "coin_tossed", scenario = "ben_or/random_coin", no_swarm)]
    CoinIgnored,
    /// Two reports out of four count as a majority, which lets both values win the same round.
    #[breaks(one_value_per_round, agreement)]
    #[flaw(trigger = "Report", scenario = "ben_or/even_cluster")]
    HalfCountsAsMajority,
}
