//! The configuration of a node.

use sim_protocol_parts::prelude::*;

use super::Flaw;

/// The configuration of a node. Every node knows the roles of all nodes.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    /// The roles of the node.
    pub roles: BTreeSet<Role>,
    /// How long a proposer waits for its ballot to succeed before it starts a higher one.
    pub timeout: DelayDistribution,
    /// How long a proposer pauses after being preempted by a higher ballot. A new delay is drawn each time, so that two
    /// proposers do not preempt each other forever.
    pub back_off: DelayDistribution,
    /// How often a learner asks for the chosen value until it knows it.
    pub learner_timeout: DelayDistribution,
    /// The highest round that a proposer may start. By default a proposer never gives up; a limit makes the state space
    /// finite.
    pub max_round: Option<u32>,
    /// The flaw (known bug) to enable on this node, if any.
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
    /// Learns the chosen value.
    Learner,
}

impl Default for Config {
    fn default() -> Self {
        let between = |from, to| DelayDistribution::Uniform {
            from: Duration::from_millis(from),
            to: Duration::from_millis(to),
        };
        Self {
            roles: BTreeSet::from([Role::Proposer, Role::Acceptor, Role::Learner]),
            timeout: between(200, 400),
            back_off: between(10, 200),
            learner_timeout: between(500, 1_000),
            max_round: None,
            flaw: None,
        }
    }
}
