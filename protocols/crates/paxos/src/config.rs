//! The config of a node.

use sim_protocol_parts::prelude::*;

use super::Flaw;

/// The config of a node. All nodes know the roles of all.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    /// The roles of the node.
    pub roles: BTreeSet<Role>,
    /// The time that a proposer gives its ballot to succeed, before it begins a higher one.
    pub patience: Delay,
    /// The pause after a refusal by a higher ballot. It is drawn anew each time, so that two
    /// proposers do not outbid each other for ever.
    pub back_off: Delay,
    /// The interval at which a learner that does not know the chosen value asks for it.
    pub ask: Delay,
    /// The highest round that a proposer begins. Without it a proposer never gives up; with it the
    /// number of possible runs is finite.
    pub last_round: Option<u32>,
    /// The flaw to run with.
    pub flaw: Option<Flaw>,
}

/// A role of a node (Paxos Made Simple §2.1).
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Role {
    /// Serves clients: proposes their values, and replies with the chosen one.
    Proposer,
    /// Votes on proposals.
    Acceptor,
    /// Finds out the chosen value.
    Learner,
}

impl Default for Config {
    fn default() -> Self {
        let between = |from, to| Delay::Uniform {
            from: Duration::from_millis(from),
            to: Duration::from_millis(to),
        };
        Self {
            roles: BTreeSet::from([Role::Proposer, Role::Acceptor, Role::Learner]),
            patience: between(200, 400),
            back_off: between(10, 200),
            ask: between(500, 1_000),
            last_round: None,
            flaw: None,
        }
    }
}
