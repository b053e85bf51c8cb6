//! The configuration of a node, above all how news spreads.

use std::num::NonZeroU32;

use sim_protocol_parts::prelude::*;

use super::Flaw;

/// A node's constants.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Config {
    /// Whether others gossip with this node from the beginning.
    pub member: bool,
    /// How news spreads.
    pub spread: Spread,
    /// With how many others a node gossips in a round.
    pub fanout: NonZeroU32,
    /// From one round of a node to its next. Nodes that start together and have rounds of a fixed length gossip at the
    /// same instants, as in the papers' synchronous model; rounds of exponential length are its asynchronous one.
    pub round: Delay,
    /// When a node stops to tell a rumour.
    pub stop: Stop,
    /// After how many contacts that were no use, for certain or on average: `k` in the paper.
    pub contacts: NonZeroU32,
    /// How often nodes that spread rumours also compare what they have.
    pub anti_entropy: Delay,
    /// How long a node keeps the tombstone of a deleted key.
    pub grace: Duration,
    /// A mistake to make.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        Self {
            member: true,
            spread: Spread::PushPull,
            fanout: NonZeroU32::new(3).expect("three"),
            round: Duration::from_millis(100).into(),
            stop: Stop::Counter,
            contacts: NonZeroU32::new(2).expect("two"),
            anti_entropy: Duration::from_secs(1).into(),
            grace: Duration::from_secs(3_600),
            flaw: None,
        }
    }
}

/// How news spreads (Demers et al. 1987, §1.3 and §1.4).
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Spread {
    /// A node compares with others what they have, and gives them what they lack.
    Push,
    /// It takes what it lacks.
    Pull,
    /// Both.
    PushPull,
    /// It tells others what is new to itself, until most of them know it. Comparisons find who was missed.
    Rumours,
}

/// When a node stops to tell a rumour (Demers et al. 1987, §1.4: blind or feedback, counter or coin).
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Stop {
    /// After so many others that knew it already.
    Counter,
    /// With a probability of one in so many after each other that knew it already.
    Coin,
    /// After so many others, whether they knew it or not.
    BlindCounter,
    /// With a probability of one in so many after each other, whether they knew it or not.
    BlindCoin,
}

impl Spread {
    /// Whether digests push and pull, if news spreads by digests.
    pub(super) const fn ways(self) -> Option<[bool; 2]> {
        match self {
            Self::Push => Some([true, false]),
            Self::Pull => Some([false, true]),
            Self::PushPull => Some([true, true]),
            Self::Rumours => None,
        }
    }
}

impl Stop {
    /// Whether a node wants to be told that its rumour was no news.
    #[must_use]
    pub const fn is_blind(self) -> bool {
        matches!(self, Self::BlindCounter | Self::BlindCoin)
    }
}
