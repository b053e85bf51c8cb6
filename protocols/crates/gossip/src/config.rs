//! The configuration of a node, including how updates spread.

use std::num::NonZeroU32;

use sim_protocol_parts::prelude::*;

use super::Flaw;

/// The configuration of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Config {
    /// Whether this node is an initial member, which peers gossip with from the start.
    pub member: bool,
    /// The strategy by which updates spread between nodes.
    pub spread: GossipStrategy,
    /// The maximum number of peers that a node contacts in a round.
    pub fanout: NonZeroU32,
    /// The interval between a node's gossip rounds. With a fixed interval, nodes that start together gossip in lockstep
    /// (the synchronous model). An exponential distribution gives the asynchronous model.
    pub round: DelayDistribution,
    /// The rule that decides when a node stops spreading a rumour.
    pub stop_rule: StoppingRule,
    /// The parameter `k` of the stopping rule: a node stops spreading a rumour after this many unnecessary contacts,
    /// exactly or on average.
    pub contacts: NonZeroU32,
    /// How often nodes that spread rumours also run anti-entropy.
    pub anti_entropy: DelayDistribution,
    /// How long a node keeps the tombstone of a deleted key.
    pub tombstone_ttl: Duration,
    /// The flaw (known bug) to enable on this node, if any.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        Self {
            member: true,
            spread: GossipStrategy::PushPull,
            fanout: NonZeroU32::new(3).expect("3 is not zero"),
            round: Duration::from_millis(100).into(),
            stop_rule: StoppingRule::Counter,
            contacts: NonZeroU32::new(2).expect("2 is not zero"),
            anti_entropy: Duration::from_secs(1).into(),
            tombstone_ttl: Duration::from_secs(3_600),
            flaw: None,
        }
    }
}

/// A strategy for spreading updates between nodes (Demers et al. 1987, §1.3 and §1.4).
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum GossipStrategy {
    /// A node sends its peers the updates that they lack.
    Push,
    /// A node fetches the updates that it lacks from its peers.
    Pull,
    /// Updates are exchanged in both directions.
    PushPull,
    /// A node forwards new updates until most peers already know them. Anti-entropy repairs the nodes that were missed.
    Rumours,
}

/// A rule that decides when a node stops spreading a rumour (Demers et al. 1987, §1.4). Below, `k` is
/// [`Config::contacts`].
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum StoppingRule {
    /// Stop after contacting `k` peers that already knew the rumour.
    Counter,
    /// Stop with probability `1 / k` after each peer that already knew the rumour.
    Coin,
    /// Stop after contacting `k` peers, whether or not they knew the rumour.
    BlindCounter,
    /// Stop with probability `1 / k` after each peer, whether or not it knew the rumour.
    BlindCoin,
}

impl GossipStrategy {
    /// Returns the directions in which updates are exchanged, as `[push, pull]`. Returns `None` for rumour mongering,
    /// which does not exchange digests.
    pub(super) const fn directions(self) -> Option<[bool; 2]> {
        match self {
            Self::Push => Some([true, false]),
            Self::Pull => Some([false, true]),
            Self::PushPull => Some([true, true]),
            Self::Rumours => None,
        }
    }
}

impl StoppingRule {
    /// Returns whether this rule is *blind*, meaning that it ignores whether the contacted peer already knew the
    /// rumour.
    #[must_use]
    pub const fn is_blind(self) -> bool {
        matches!(self, Self::BlindCounter | Self::BlindCoin)
    }
}
