//! Deliberate bugs that a scenario can enable. They are known mistakes in proof-of-work implementations.

use sim_protocol_parts::prelude::*;

use super::names;

/// A known bug that a scenario can enable, as in `config: { flaw: counts_blocks }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "nakamoto/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A node prefers the longest chain to the chain with the most total work.
    #[breaks(most_work, first_seen_kept)]
    #[flaw(trigger = names::LONGER_CHAIN_NOT_HEAVIER, scenario = "nakamoto/partition")]
    CountsBlocks,
    /// When two chains have the same total work, a node prefers the one that arrived last.
    #[breaks(first_seen_kept)]
    #[flaw(trigger = names::EQUAL_WORK_FORK, scenario = "nakamoto/slow_network")]
    LeavesFirstSeen,
    /// Confirmations are counted even if the payment's block is on an abandoned chain.
    #[breaks(ships_when_confirmed)]
    #[flaw(trigger = "reorganised", scenario = "nakamoto/slow_network")]
    CountsOnAnyChain,
    /// Payments from abandoned blocks are mined again, even if the new chain already includes them.
    #[breaks(spent_once)]
    #[flaw(trigger = "reorganised", scenario = "nakamoto/slow_network")]
    ReturnsUnchecked,
    /// A node that receives an orphan block does not request its missing parent.
    #[breaks(one_chain, reply)]
    #[flaw(trigger = "Ask", scenario = "nakamoto/partition")]
    NeverAsks,
}
