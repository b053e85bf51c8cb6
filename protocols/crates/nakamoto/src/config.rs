//! The configuration of a node.

use sim_protocol_parts::prelude::*;

use super::released::Flaw;

/// The configuration of a node.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    /// Its share of the hash power. A node without any does not mine.
    pub hash_power: Chance,
    /// The average time to find a block, with all the hash power.
    pub interval: Duration,
    /// The difficulty is adjusted after so many blocks, by the time that they took. Never, if not
    /// given or 0.
    pub retarget: Option<u32>,
    /// The confirmations that a payment needs, its own block included.
    pub confirmations: u32,
    /// The most payments that it accepts in one block.
    pub most_payments: Option<usize>,
    /// Which of two chains with the same work it works on.
    pub ties: Ties,
    /// The nodes that it is connected to, by their places in the cluster, from 0; all, if not
    /// given. It is enough that one of two nodes names the other.
    pub peers: Option<BTreeSet<u32>>,
    /// Its strategy.
    pub strategy: Strategy,
    /// How many blocks behind the public chain an attacker gives up.
    pub gives_up: u32,
    /// How long an attacker gives the payee to ship, before it reverses the payment.
    pub withdrawal: Duration,
    /// The flaw of this node, if any.
    pub flaw: Option<Flaw>,
}

/// Which of two chains with the same work a node works on.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Ties {
    /// The chain that it received first (Nakamoto 2008, §5).
    FirstSeen,
    /// Either, at random: against selfish miners that are well connected (Eyal and Sirer 2014, §6).
    Random,
}

/// The strategy of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Strategy {
    /// It follows the protocol.
    Honest,
    /// It reverses the payments of its clients, once the goods are shipped.
    DoubleSpend,
    /// It withholds blocks, so that others waste their work (selfish mining).
    Selfish,
}

impl Default for Config {
    fn default() -> Self {
        Self {
            hash_power: Chance::from_percent(10),
            interval: Duration::from_secs(600),
            retarget: None,
            confirmations: 6,
            most_payments: None,
            ties: Ties::FirstSeen,
            peers: None,
            strategy: Strategy::Honest,
            gives_up: 20,
            withdrawal: Duration::from_secs(60),
            flaw: None,
        }
    }
}
