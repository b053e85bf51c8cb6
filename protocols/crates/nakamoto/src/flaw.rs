//! Deliberate bugs that a scenario can enable. They are known mistakes in proof-of-work implementations.

use sim_protocol_parts::prelude::*;

/// A known bug that a scenario can enable, as in `config: { flaw: prefers_length_to_work }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "nakamoto/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A node prefers the longest chain to the chain with the most total work.
    #[breaks(mines_on_heaviest_chain, first_seen_wins_ties)]
    #[flaw(trigger = "longer_chain_not_heavier", scenario = "nakamoto/partition")]
    PrefersLengthToWork,
    /// When two chains have the same total work, a node prefers the one that arrived last.
    #[breaks(first_seen_wins_ties)]
    #[flaw(trigger = "equal_work_fork", scenario = "nakamoto/slow_network")]
    LastSeenWinsTies,
    /// Confirmations are counted even if the payment's block is on an abandoned chain.
    #[breaks(ships_when_confirmed)]
    #[flaw(trigger = "reorganised", scenario = "nakamoto/slow_network")]
    CountsStaleConfirmations,
    /// Payments from abandoned blocks are mined again, even if the new chain already includes them.
    #[breaks(no_double_spend_in_chain)]
    #[flaw(trigger = "reorganised", scenario = "nakamoto/slow_network")]
    ReorgDuplicatesPayments,
    /// A node that receives an orphan block does not request its missing parent.
    #[breaks(chains_converge, reply)]
    #[flaw(trigger = "Ask", scenario = "nakamoto/partition")]
    NeverFetchesMissingParent,
}
