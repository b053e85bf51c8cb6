//! The configuration of a node.

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;

/// The configuration of a node.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    /// The node's share of the total hash power. A node with a share of zero does not mine.
    pub hash_power: Probability,
    /// The mean time to mine a block with 100% of the hash power.
    pub interval: Duration,
    /// The number of blocks between difficulty adjustments. If it is unset or 0, the difficulty never changes.
    pub retarget: Option<u32>,
    /// The number of confirmations that a payment needs, including its own block.
    pub confirmations: u32,
    /// The maximum number of payments that the node accepts in one block.
    pub max_payments: Option<usize>,
    /// How the node chooses between two chains with the same total work.
    pub ties: TieBreakRule,
    /// The zero-based indices of the node's peers. The default is all nodes. Two nodes are connected if either lists
    /// the other.
    pub peers: Option<BTreeSet<u32>>,
    /// The node's mining strategy.
    pub strategy: MiningStrategy,
    /// An attacker gives up once it is this many blocks behind the public chain.
    pub max_deficit: u32,
    /// How long an attacker waits for the payee to ship the goods before it reverses the payment.
    pub publish_delay: Duration,
    /// The flaw (known bug) to enable on this node, if any.
    pub flaw: Option<Flaw>,
}

/// How a node chooses between two chains with the same total work.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum TieBreakRule {
    /// Keep the chain that arrived first (Nakamoto 2008, §5).
    FirstSeen,
    /// Choose at random, as a defence against well-connected selfish miners (Eyal and Sirer 2014, §6).
    Random,
}

/// How a node mines: honestly, or as one of two kinds of attacker.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum MiningStrategy {
    /// The node follows the protocol.
    Honest,
    /// The node tries to reverse its clients' payments once the goods are shipped.
    DoubleSpend,
    /// The node withholds blocks, so that other miners waste their work (selfish mining).
    Selfish,
}

impl Default for Config {
    fn default() -> Self {
        Self {
            hash_power: Probability::from_percent(10),
            interval: Duration::from_secs(600),
            retarget: None,
            confirmations: 6,
            max_payments: None,
            ties: TieBreakRule::FirstSeen,
            peers: None,
            strategy: MiningStrategy::Honest,
            max_deficit: 20,
            publish_delay: Duration::from_secs(60),
            flaw: None,
        }
    }
}
